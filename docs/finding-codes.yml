# The codes of findings, each with examples of its parameters and its text. See "Finding codes" in reference/reports.md.
# `npm run docs` generates this file.

access-lost:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      aspect: mode
      change: mode changed from 0755 to 0644
    text: volume uploads lost the owner or permissions of 2026/rose.jpg, 2026/tulip.jpg (mode changed from 0755 to 0644)
    advice: "Make the backup preserve both, as tar and `rsync -a --numeric-ids` do. If the application does not depend on this, declare `loses: ['mode']` in the drill"
  - params:
      mount: volume uploads
      names:
        - the top-level directory
      total: 1
      aspect: root directory
      change: owner changed from 33:33 to 0:0
    text: volume uploads lost the owner or permissions of the top-level directory (owner changed from 33:33 to 0:0)
    advice: "Back up the directory itself, not only what is in it: `tar -C <directory> .` in place of `*`. If the application does not depend on this, declare `loses: ['root directory']` in the drill"
account-missing:
  - params:
      database: database shop
      account: web
      advice: Back up the roles
    text: the account web, which a service uses, is missing from the server of database shop
    advice: "Back up the roles. If the application does not depend on this, declare `loses: ['roles and grants']` in the drill"
acknowledged-write-missing:
  - params:
      id: order-17
    text: "order-17: was acknowledged and is missing"
anonymous-volume-lost:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      path: /var/lib/postgresql/data
    text: db keeps its data in /var/lib/postgresql/data without a named volume, so its new task started empty (deploy/shop.yml, line 3)
    advice: Mount a named volume at /var/lib/postgresql/data in the service db
archive-possibly-nested:
  - subject: uploads
    params:
      archive: uploads-*.tar.gz
      directory: uploads
      isBindMount: false
    text: the restored files of uploads may be one directory too deep. Everything in the archive uploads-*.tar.gz is inside one directory, so the files were restored to <volume>/uploads/
    advice: "In production, run `ls` at the top of this volume, and then edit the restore target in the drill file: (a) If `ls` shows only the directory `uploads/`, the restore is correct. Silence this message with a trailing slash: `{ files: uploads-*.tar.gz/ }`. (b) If `ls` shows the data itself, the restore is too deep. Fix it with `{ files: uploads-*.tar.gz/uploads }`"
  - subject: /srv/photos
    params:
      archive: photos-*.tar.gz
      directory: photos
      isBindMount: true
    text: the restored files of /srv/photos may be one directory too deep. Everything in the archive photos-*.tar.gz is inside one directory, so the files were restored to <bind mount>/photos/
    advice: "In production, run `ls` at the top of this bind mount, and then edit the restore target in the drill file: (a) If `ls` shows only the directory `photos/`, the restore is correct. Silence this message with a trailing slash: `{ files: photos-*.tar.gz/ }`. (b) If `ls` shows the data itself, the restore is too deep. Fix it with `{ files: photos-*.tar.gz/photos }`"
attempt-failed-differently:
  - params:
      expected: /wrong password/
      error: repository does not exist
    text: "expected it to fail with /wrong password/, got: repository does not exist"
attributes-lost:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      aspect: extended attributes
    text: volume uploads lost the extended attributes of 2026/rose.jpg, 2026/tulip.jpg
    advice: "Make the backup preserve them: tar needs `--xattrs`, rsync `-X`, and cp `-a`. If the application does not depend on this, declare `loses: ['extended attributes']` in the drill"
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      aspect: file capabilities
    text: volume uploads lost the file capabilities of 2026/rose.jpg, 2026/tulip.jpg
    advice: "Make the backup preserve them: tar needs `--xattrs` (and `--xattrs-include='*'` to unpack), rsync `-X`, and cp `-a`. If the application does not depend on this, declare `loses: ['file capabilities']` in the drill"
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      aspect: ACLs
    text: volume uploads lost the ACLs of 2026/rose.jpg, 2026/tulip.jpg
    advice: "Make the backup preserve them: tar needs `--acls`, rsync `-A`, and cp `-a`. If the application does not depend on this, declare `loses: ['ACLs']` in the drill"
autolock-off:
  - text: expected autolock on, got off
backup-data-unused:
  - params:
      unused:
        - pattern: /shop-*.sql.zst
          newerThan: /shop-2026-12-01.sql.gz
      more: 0
      fix: change the pattern of db so that it matches the newer name
    text: no restore target covers a newer backup than /shop-2026-12-01.sql.gz (/shop-*.sql.zst)
    advice: "In the drill file, change the pattern of db so that it matches the newer name. If this data is not needed, add `unused: { /shop-*.sql.zst: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /shop-*.tar.zst
          newerThan: /shop-2026-12-01.tar.gz
      more: 0
      fix: change the pattern in `from` so that it matches the newer name
    text: no restore target covers a newer backup than /shop-2026-12-01.tar.gz (/shop-*.tar.zst)
    advice: "In the drill file, change the pattern in `from` so that it matches the newer name. If this data is not needed, add `unused: { /shop-*.tar.zst: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /globals-*.sql
          isRoles: true
      more: 0
      fix: "add `roles: /globals-*.sql` to the restore target db if the roles belong to that database server"
    text: no restore target covers a file with roles (/globals-*.sql)
    advice: "In the drill file, add `roles: /globals-*.sql` to the restore target db if the roles belong to that database server. If this data is not needed, add `unused: { /globals-*.sql: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /wiki-*.sql
          isDump: true
          database: wiki
      more: 0
      fix: "change the `postgres` entry under `restore.db` to `postgres: { shop: shop-*.sql, wiki: /wiki-*.sql }`, which has one dump for each database"
    text: no restore target covers the dump of the database wiki (/wiki-*.sql)
    advice: "In the drill file, change the `postgres` entry under `restore.db` to `postgres: { shop: shop-*.sql, wiki: /wiki-*.sql }`, which has one dump for each database. If this data is not needed, add `unused: { /wiki-*.sql: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /wiki-*.sql
          isDump: true
      more: 0
      fix: "change the `postgres` entry under `restore.db` to `postgres: { <database>: all-*.sql, <its database>: /wiki-*.sql }`, which has one dump for each database"
    text: no restore target covers another dump (/wiki-*.sql)
    advice: "In the drill file, change the `postgres` entry under `restore.db` to `postgres: { <database>: all-*.sql, <its database>: /wiki-*.sql }`, which has one dump for each database. If this data is not needed, add `unused: { /wiki-*.sql: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /volumes/shop_mail
          emptyVolume: mail
      more: 0
      fix: "write `mail: { files: /volumes/shop_mail }`"
    text: no restore target covers files of mail, which the drill leaves empty (/volumes/shop_mail)
    advice: "In the drill file, write `mail: { files: /volumes/shop_mail }`. If this data is not needed, add `unused: { /volumes/shop_mail: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /gitea/git
          nextTo: gitea
      more: 0
      fix: "restore their common parent directory: `files: /gitea`"
    text: no restore target covers a directory next to gitea (/gitea/git)
    advice: "In the drill file, restore their common parent directory: `files: /gitea`. If this data is not needed, add `unused: { /gitea/git: <why> }` at the top level of the drill file"
  - params:
      unused:
        - pattern: /volumes/shop_old
          unknownVolume: shop_old
      more: 2
      fix: add its compose file to `stack`
    text: no restore target covers a volume shop_old, which no compose file defines (/volumes/shop_old) and 2 more
    advice: "In the drill file, add its compose file to `stack`. If this data is not needed, add `unused: { /volumes/shop_old: <why> }` at the top level of the drill file"
backup-has-no-files:
  - subject: uploads
    text: "uploads: the backup has no files for this restore target"
backup-inconsistent:
  - params:
      database: shop
      tools: "`pg_dump` or `pg_basebackup`"
    text: "the backup of database shop has its tables from different moments: a transaction that was committed during the job was restored in one table and not in the other"
    advice: Back up all tables of the database with one call of `pg_dump` or `pg_basebackup`
backup-lacks-commit:
  - params:
      database: shop
    text: the backup of database shop lacks a transaction that was committed before the job began
    advice: If the job reads from a replica, let it wait until the replica has caught up. If it copies an archive of logs, let it switch to a new log first
backup-on-lost-node:
  - params:
      address: backups
      place: a local volume
    text: "the failure destroys the backup too: the job writes to backups, which is a local volume"
    advice: "Let the job write to another machine. If something else copies the backup away, name it in the drill file: `copied-away: <what, and where to>`"
backup-overdue:
  - subject: db
    params:
      path: /dumps/shop.sql.gz
      ageSeconds: 259200
      isDatedByNewestFile: false
      limitSeconds: 172800
    text: "db: /dumps/shop.sql.gz is 3 d old, and a drill without an RPO allows it 2 d"
    cause: the backup job has stopped
    advice: "Check the log of the backup job. If the job runs less often, add the age that you accept to the drill file, such as `rpo: 8d` for a weekly job."
backup-too-old:
  - subject: db
    params:
      path: /dumps/shop.sql.gz
      ageSeconds: 259200
      isDatedByNewestFile: false
      rpoSeconds: 93600
    text: "db: /dumps/shop.sql.gz is 3 d old, but the RPO is 26 h"
  - subject: uploads
    params:
      path: /srv/uploads
      ageSeconds: 259200
      isDatedByNewestFile: true
      rpoSeconds: 93600
    text: "uploads: /srv/uploads is 3 d old (judging by its newest file), but the RPO is 26 h"
baseline-lacks-mounted-files:
  - params:
      files:
        - file: /run/secrets/key in web
          reason: no task runs
    text: "the baseline has no file's bytes: /run/secrets/key in web (no task runs)"
baseline-unreadable:
  - params:
      error: it changed during every attempt to copy it
    text: "the baseline could not be read: it changed during every attempt to copy it"
changes-not-backed-up:
  - subject: uploads
    params:
      lacks: changed
    text: "the backup job skips changed files: the second night's backup of uploads lacks a changed marker"
    advice: Remove options such as `--ignore-existing`, `--existing` or `cp -n` from the job
check-could-not-ask:
  - params:
      error: "the drill could not make this check: permission denied"
    text: "the drill could not make this check: permission denied"
check-could-not-read:
  - params:
      error: "db: invalid page in block 0 of relation base/16384/16385"
    text: "db: invalid page in block 0 of relation base/16384/16385"
check-could-not-run:
  - params:
      error: "db: permission denied for table attachment"
    text: "the check could not run: db: permission denied for table attachment"
check-crashed:
  - params:
      error: rows is not iterable
      isTimeout: false
    text: "the check itself failed: rows is not iterable"
  - params:
      error: waited 60 s for the engine of m1
      isTimeout: true
    text: "the check itself failed: waited 60 s for the engine of m1"
    advice: If the machine is slow or busy, set SWARM_DRILL_TIMEOUT_SCALE=5, which multiplies all of swarm-drill's own timeouts.
comments-changed:
  - params:
      database: database shop
      names:
        - the comment on table public.orders
      total: 1
    text: "database shop differs in 1 comment: the comment on table public.orders"
commits-kept-by-chance:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      settings:
        - name: fsync
          value: off
          safe: on
    text: db lost no commit in this power cut, but may in the next, because it runs with `fsync=off` (deploy/shop.yml, line 3)
    advice: Run db with `fsync=on`. To accept the loss of the last commits, set `rpo` on the entry `power-cut` in `disaster`
commits-lost:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      settings:
        - name: fsync
          value: off
          safe: on
      lost: 20
      seconds: 1.5
    text: db lost 20 acknowledged commits in the power cut, because it runs with `fsync=off` (deploy/shop.yml, line 3)
    advice: Run db with `fsync=on`. To accept the loss of the last commits, set `rpo` on the entry `power-cut` in `disaster`
  - params:
      service: db
      at: deploy/shop.yml, line 3
      settings: []
      lost: 20
      seconds: 1.5
    text: db lost 20 acknowledged commits in the power cut (deploy/shop.yml, line 3)
    advice: Remove whatever keeps db from syncing its log to disk, such as a setting or eatmydata. To accept the loss of the last commits, set `rpo` on the entry `power-cut` in `disaster`
commits-lost-beyond-rpo:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      settings:
        - name: fsync
          value: off
          safe: on
      lost: 20
      seconds: 1.5
      rpo: 1
    text: "db lost 20 acknowledged commits in the power cut, because it runs with `fsync=off`: those of the last 1.5 s, which is more than the RPO of 1.0 s (deploy/shop.yml, line 3)"
    advice: Run db with `fsync=on`
commits-lost-within-rpo:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      settings:
        - name: fsync
          value: off
          safe: on
      lost: 20
      seconds: 1.5
    text: db lost 20 acknowledged commits in the power cut, because it runs with `fsync=off`, which the RPO of this failure allows (deploy/shop.yml, line 3)
    advice: Run db with `fsync=on`
commits-not-comparable:
  - params:
      service: db
    text: db also lacks data that was on disk before the power cut, so its last commits can't be judged
commits-refused:
  - params:
      service: replica
      error: cannot execute CREATE SCHEMA in a read-only transaction
    text: replica did not accept the drill's commits before the power cut (cannot execute CREATE SCHEMA in a read-only transaction)
counter-lower:
  - params:
      database: database shop
      name: sequence orders_id_seq
    text: sequence orders_id_seq in database shop is lower than before the backup
    advice: "Check that the backup includes it. If the application does not depend on this, declare `loses: ['sequences']` in the drill"
counts-file-unusable:
  - params:
      error: "dumps/shop.sql.counts, line 3: expected a number without spaces in it"
    text: "not compared with production: dumps/shop.sql.counts, line 3: expected a number without spaces in it"
counts-file-without-tables:
  - params:
      path: dumps/shop.sql.counts
    text: "not compared with production: dumps/shop.sql.counts lists no tables: the backup job failed to write the row counts to it"
data-destroyed:
  - subject: volume uploads
    params:
      names:
        - tmp/1.txt
        - tmp/2.txt
      total: 2
      paths:
        - uploads/tmp
    text: "volume uploads lost data when the application started again (missing or emptied: tmp/1.txt, tmp/2.txt)"
    advice: "If the application is meant to do that, add `rewrites: [ uploads/tmp ]` to the drill"
data-in-anonymous-volume:
  - subject: shop_db.1
    params:
      path: /var/lib/mysql
      entries: 212
    text: "shop_db.1: /var/lib/mysql is an anonymous volume, with 212 files and directories: it is removed with the task"
  - subject: shop_cache.1
    params:
      path: /data
      entries: 1
    text: "shop_cache.1: /data is an anonymous volume, with 1 file or directory: it is removed with the task"
data-not-restored:
  - subject: uploads
    params:
      target:
        name: uploads
        services:
          - web
    text: "uploads was not restored: the drill has no restore target for uploads (used by service web)"
data-not-survived:
  - subject: database shop
    params:
      names:
        - orders
      total: 1
    text: "database shop was damaged, and the recovery did not restore it (lost or changed: orders)"
    advice: If the failure damages this data, add its restore target to those that the recovery restores. Otherwise, check that its service uses the same volume as before
  - subject: volume uploads
    params:
      names: []
      total: 0
    text: volume uploads was damaged, and the recovery did not restore it
    advice: If the failure damages this data, add its restore target to those that the recovery restores. Otherwise, check that its service uses the same volume as before
data-outside-volumes:
  - subject: shop_web.1
    params:
      paths:
        - /srv/a.pdf
      more: 0
    text: "shop_web.1: /srv/a.pdf: written outside of every volume, and gone when the task is replaced"
  - subject: shop_web.1
    params:
      paths:
        - /srv/a.pdf
        - /srv/b.pdf
        - /srv/c.pdf
      more: 9
    text: "shop_web.1: /srv/a.pdf, /srv/b.pdf, /srv/c.pdf and 9 more: written outside of every volume, and gone when the task is replaced"
data-rewritten:
  - subject: database shop
    params:
      names:
        - orders
      total: 1
      paths:
        - db/orders
    text: "database shop may have lost data when the application started again (changed or removed: orders)"
    advice: "If the application is meant to do that, add `rewrites: [ db/orders ]` to the drill"
data-rolled-back:
  - subject: volume uploads
    text: volume uploads has lost the writes from after the backup, although the recovery did not restore it
    advice: Check that nothing overwrites it with an older copy, such as an entrypoint that restores at each start
data-store-empty:
  - subject: cache
    params:
      server: Redis
      unit: keys
    text: "cache: Redis has no keys"
data-store-not-counted:
  - subject: search
    params:
      error: connection refused
    text: 'the data that was restored to "search" could not be counted: connection refused'
database-created-after-restore:
  - subject: db
    params:
      database: cache
    text: "db: the application set up the database cache after the restore, so none of its data is from the backup"
    advice: "If the dump was made from cache, add `database: cache` to the restore target db, so that the dump is loaded into that database. Otherwise, make the backup job dump cache. If cache needs no backup, accept this as expected"
database-has-flaw:
  - subject: db
    params:
      flaw: sequence orders_id_seq is behind orders.id
    text: sequence orders_id_seq is behind orders.id (db)
database-logins-not-tested:
  - params:
      error: "the drill cannot sign in: permission denied. This error says nothing about the backup."
    text: "the drill cannot sign in: permission denied. This error says nothing about the backup."
database-not-counted-after-restore:
  - subject: db
    params:
      reason: only a part of its files was restored
    text: "db is not fully compared with production: not counted after the restore: only a part of its files was restored"
database-not-counted-in-production:
  - subject: search
    params:
      reason: its command was never tested
    text: "search is not fully compared with production: not counted in production: its command was never tested"
database-not-restored:
  - params:
      database: database shop
      names:
        - orders
        - tags
      total: 7
      advice: Add it to the backup job
    text: "database shop was not restored (tables: orders, tags and 5 more)"
    advice: Add it to the backup job
  - params:
      database: database shop
      names: []
      total: 0
    text: database shop was not restored
    advice: Check that the backup includes it
database-password-refused:
  - subject: web
    params:
      server: db
      user: shop
      passwordIn: DATABASE_URL
    text: service web cannot sign in to db as shop, because DATABASE_URL does not have the password of that account
    advice: "If the drill file sets the password under `env` or `secrets`, correct it there: an account that the backup restores has the password that it had in production. If the service gets its password in another way, run the suggested `accept` command"
  - subject: web
    params:
      server: db
      user: shop
    text: service web cannot sign in to db as shop, because none of its variables and secrets has the password of that account
    advice: "If the drill file sets the password under `env` or `secrets`, correct it there: an account that the backup restores has the password that it had in production. If the service gets its password in another way, run the suggested `accept` command"
database-unreadable:
  - params:
      database: database data/app.db
      error: database disk image is malformed
    text: the restored database data/app.db is unreadable (database disk image is malformed)
    advice: Back it up with its own tool, or stop the application while it is copied
database-without-rows:
  - subject: db
    text: "db: the database has no rows"
defaults-changed:
  - params:
      database: database shop
      name: the default character set or collation
    text: the default character set or collation of database shop has changed, which affects only new tables
definition-added:
  - params:
      database: database shop
      name: index open_orders
    text: index open_orders in database shop was not there before
    advice: "Check that the restore starts from an empty database. If the application does not depend on this, declare `loses: ['schema']` in the drill"
definition-changed:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      definition: view open_orders
    text: view open_orders (db) has changed between 2026-12-20 and 2026-12-21
definition-differs:
  - params:
      database: database shop
      name: PRAGMA user_version
      difference: was "7", is "0"
    text: the definition of PRAGMA user_version in database shop has changed (was "7", is "0")
    advice: "Check the options of the dump command. If the application does not depend on this, declare `loses: ['schema']` in the drill"
definition-gone:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      definition: trigger audit of orders
      because: production still has it
    text: "trigger audit of orders (db) is gone: it was there on 2026-12-20, but not on 2026-12-21 (production still has it)"
definition-missing:
  - params:
      database: database shop
      name: procedure tidy
      advice: Add `--routines --events` to the dump command
    text: procedure tidy in database shop was not restored
    advice: "Add `--routines --events` to the dump command. If the application does not depend on this, declare `loses: ['schema']` in the drill"
directory-gets-no-new-files:
  - subject: data
    params:
      directory: data/media
      quietDays: 60
      lastDay: 2026-10-21
      activeDays: 26
      periodDays: 28
    text: the directory data/media has had no new files for 60 days. Until 2026-10-21, it got new files on 26 of 28 days. The backup job might be copying a directory that is no longer used
directory-missing:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 40
      directory: "2026"
      ifUnneeded: "If it needs no backup, add `uploads/2026: { empty: <reason> }` to `restore`"
    text: "directory 2026 of volume uploads was not restored (40 files: 2026/rose.jpg, 2026/tulip.jpg and 38 more)"
    advice: "Check the paths and exclude patterns of the backup. If it needs no backup, add `uploads/2026: { empty: <reason> }` to `restore`"
drill-has-no-expectation:
  - params:
      proposal:
        line: '- { sql: "select count(*) from TODO-table", in: db, at-least: 1 }'
        service: db
    text: the drill has no expectation that tests the restored application
    advice: 'Add this line under `expect:` in the drill file, and replace TODO-table with a table that always has rows: - { sql: "select count(*) from TODO-table", in: db, at-least: 1 }'
  - params:
      proposal:
        line: '- { count: "*", in: cache, at-least: 1 }'
        service: cache
    text: the drill has no expectation that tests the restored application
    advice: 'Add this line under `expect:` in the drill file, to query the running service "cache" for the number of its records: - { count: "*", in: cache, at-least: 1 }'
  - params: {}
    text: the drill has no expectation that tests the restored application
    advice: Add an expectation under `expect:` in the drill file
dump-became-smaller:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      before: 52000000
      now: 4100
    text: "the dump (db): 4,100 bytes on 2026-12-21, down from 52,000,000 on 2026-12-20"
dump-full-text-index-stale:
  - text: "a full-text index differs from its table: rebuild the index if searches miss rows"
dump-has-log-messages:
  - text: "the dump contains log messages, as happens with `docker exec -t`: remove -t, or messages may end up between rows"
dump-has-no-end:
  - subject: db
    text: "db: the format of the dump marks no end, so a cut between statements cannot be seen"
dump-has-no-rows:
  - subject: db
    params:
      tables: 14
    text: "db: the dump has 14 tables, but no rows"
dump-load-warning:
  - params:
      warning: 'ERROR: unrecognized configuration parameter "transaction_timeout"'
    text: 'ERROR: unrecognized configuration parameter "transaction_timeout"'
dump-loaded-into-other-version:
  - params:
      image: postgres:17
    text: the start of the dump states no version, so the drill used postgres:17
    advice: To test production's version, pass its image with --image, or set `image` in the restore target
  - params:
      image: mysql:5.5
      stated: mysql:5.1
    text: the image mysql:5.1 was never published, so the drill used mysql:5.5
    advice: To test production's version, pass its image with --image, or set `image` in the restore target
dump-loaded-into-substitute:
  - params:
      image: postgres:15-alpine
      software: PostgreSQL 17
    text: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:15-alpine could not be pulled
dump-loaded-into-unused-database:
  - subject: db
    params:
      database: shop
      loadedInto: postgres
    text: "db: the dump was loaded into the database postgres, but during the drill the application created similar tables in the database shop, so it seems to use shop instead"
    advice: "If the dump was made from shop, add `database: shop` to the restore target db, so that the dump is loaded into that database. Otherwise, make the backup job dump shop. If shop needs no backup, accept this as expected"
dump-locales-created:
  - params:
      locales:
        - de_DE.UTF-8
    text: "the dump names locales that the image lacks, so the drill generated them: de_DE.UTF-8"
    advice: Install these locales on the server before a real restore
dump-lost-emoji:
  - params:
      table: shop.posts
      moreTables: 0
      characterSet: utf8
    text: "emoji in shop.posts have probably become question marks: the dump was written in utf8, which cannot store emoji (use --default-character-set=utf8mb4)"
  - params:
      table: shop.posts
      moreTables: 2
      characterSet: utf8mb3
    text: "emoji in shop.posts and 2 more tables have probably become question marks: the dump was written in utf8mb3, which cannot store emoji (use --default-character-set=utf8mb4)"
dump-needs-extension:
  - params:
      image: postgres:17
      extensions:
        - pg_graphql
        - supabase_vault
    text: the dump needs the extensions pg_graphql, supabase_vault, which the image postgres:17 lacks
dump-needs-force-option:
  - params:
      client: mariadb
      error: "ERROR 1396 (HY000) at line 12: Operation CREATE USER failed for 'root'@'localhost'"
    text: "mariadb stops before the end of the dump unless you pass --force: ERROR 1396 (HY000) at line 12: Operation CREATE USER failed for 'root'@'localhost'"
dump-needs-other-server:
  - params:
      image: postgres:17
      error: 'invalid LC_COLLATE locale name: "German_Germany.1252"'
    text: 'the server of postgres:17 cannot load the dump: invalid LC_COLLATE locale name: "German_Germany.1252"'
dump-newer-than-image:
  - params:
      image: postgres:15-alpine
      software: PostgreSQL 17
      dumpVersion: "17.6"
    text: "the dump is from version 17.6, so postgres:15-alpine may be unable to load it: the lab used a locally built substitute (PostgreSQL 17), because the image postgres:15-alpine could not be pulled"
dump-not-counted:
  - params:
      error: "the drill cannot count the rows: permission denied. This error says nothing about the backup."
    text: "the drill cannot count the rows: permission denied. This error says nothing about the backup."
dump-roles-created:
  - params:
      roles:
        - anon
        - authenticated
    text: "the dump names roles that it does not create, so the drill created them without login: anon, authenticated"
    advice: Create these roles before a real restore, or back them up with the dump
dump-sets-sequence-behind:
  - params:
      sequence: statuses_id_seq
      column: statuses.id
    text: "the dump itself sets the sequence statuses_id_seq below the ids in statuses.id, so production has the same problem: new rows may be refused"
    advice: If the application adds rows to this table, raise the sequence in production with `setval`
dump-unchanged:
  - subject: db
    params:
      since: 2026-12-14
      date: 2026-12-21
    text: "db: the dump of 2026-12-21 has no date in it, and has been byte for byte the same since 2026-12-14 or earlier"
    cause: the dump job has stopped, and another job copies its last dump
    advice: Check the log of the job that writes the dump. If it runs, and nobody writes to this database, accept the dump as idle
earlier-backup-in-pieces:
  - subject: uploads
    params:
      path: /uploads
    text: the storage still has files of the last good backup of uploads, but swarm-drill cannot put /uploads together from them
    advice: "Test that restore by hand, and add `{ name: noticed-late, skip: <reason> }` to `disaster`"
earlier-backup-unusable:
  - subject: uploads
    params:
      error: repository is locked
    text: "uploads could not be compared with an older backup, because the drill could not use the older one: repository is locked"
empty-directories-missing:
  - params:
      mount: volume uploads
      names:
        - tmp
      total: 1
    text: "volume uploads lacks 1 empty directory: tmp"
empty-volume-unconfirmed:
  - subject: cache
    params:
      isTypeScript: false
    text: nothing was restored to cache, because `swarm-drill init` found no data for it in the backup. You have not yet confirmed that it should be empty
    advice: "If production has data there, fix the backup job or the restore target. If it is empty in production too, set `cache: { empty: <why> }` under `restore` in the drill file, and replace <why> with the reason."
engine-version-wrong:
  - subject: m1
    params:
      expected: "28"
      version: 27.5.1
    text: "m1: expected engine 28, got 27.5.1"
entry-added:
  - params:
      entry: app.pid
      within: 0
    text: 'unexpected file or directory: "app.pid"'
entry-changed:
  - params:
      entry: rose.jpg
      changes:
        - owner changed from 33:33 to 0:0
        - mode changed from 0644 to 0600
    text: "rose.jpg: owner changed from 33:33 to 0:0; mode changed from 0644 to 0600"
entry-missing:
  - params:
      entry: "2026"
      within: 40
    text: 2026 is missing, with 40 entries in it
equal-but-must-differ:
  - params:
      compared: 12
    text: 12 compared, all equal, and they have to differ
expectation-may-need-compose:
  - params:
      isServiceDown: false
      result: status 500
      swarmDifference: "service web: Swarm ignores tmpfs"
    text: status 500
    cause: "service web: Swarm ignores tmpfs"
    advice: If production starts these services with `docker compose`, write `compose:` instead of `stack:` in the drill.
expectation-may-need-image:
  - subject: db
    params:
      isServiceDown: true
      result: "FATAL: database files are incompatible"
      image: postgres:15-alpine
    text: 'service "db" is not ready: FATAL: database files are incompatible'
    cause: the service ran a substitute image, because postgres:15-alpine could not be pulled
    advice: Make the image postgres:15-alpine available on this machine, and run the drill again. If the error remains with that image, look for missing or damaged data in the backup
expectation-may-need-other-part:
  - params:
      isServiceDown: false
      result: status 404
      targets:
        - uploads
    text: status 404; this run restored only a part of uploads, and the expectation may need a file outside that part. To restore that file in every run, list it under `always` in its restore target
expectation-may-need-password:
  - subject: db
    params:
      isServiceDown: true
      result: "FATAL: database files are incompatible"
      cause: service web cannot sign in to db as shop, because DB_PASSWORD does not have the password of that account
    text: 'service "db" is not ready: FATAL: database files are incompatible'
    cause: service web cannot sign in to db as shop, because DB_PASSWORD does not have the password of that account
expectation-may-need-restore-target:
  - params:
      isServiceDown: false
      result: status 404
      missing: there is no restore target for uploads (used by service web)
    text: status 404; there is no restore target for uploads (used by service web)
expectation-not-answered:
  - params:
      claim: the result of `select count(*) from orders` in the service `db` should be at least 1
      error: relation "orders" does not exist
    text: 'failed expectation: the result of `select count(*) from orders` in the service `db` should be at least 1; relation "orders" does not exist'
expectation-not-asked:
  - params:
      isServiceDown: false
      result: "the drill cannot count the files: permission denied"
      hint: This error says nothing about the backup. Run the drill again.
    text: "the drill cannot count the files: permission denied; This error says nothing about the backup. Run the drill again."
expectation-not-met:
  - params:
      claim: the result of `select count(*) from orders` in the service `db` should be at least 1
      result: "0"
    text: "failed expectation: the result of `select count(*) from orders` in the service `db` should be at least 1; got 0"
expectation-service-not-ready:
  - subject: web
    params:
      error: "KeyError: SHOP_KEY"
    text: 'service "web" is not ready: KeyError: SHOP_KEY'
  - params:
      error: the runbook has not started web
    text: "a service is not ready: the runbook has not started web"
expectations-check-only-files:
  - params:
      expectations:
        - claim: the number of files that match uploads/** should be at least 1
          passesWithoutData: false
        - claim: the response to GET :8080/ should have status 200
          passesWithoutData: true
      proposal:
        line: '- { http: ":8080/TODO-page", contains: TODO-text }'
    text: nothing shows that the application can use the restored data, because expectation "the number of files that match uploads/** should be at least 1" checks only that files exist, and expectation "the response to GET :8080/ should have status 200" also passes without any data
    advice: 'Add this line under `expect:` in the drill file, and replace TODO-page with a page that shows some of the data, and TODO-text with a text on that page: - { http: ":8080/TODO-page", contains: TODO-text }'
expectations-pass-without-data:
  - params:
      expectations: 1
      proposal:
        line: '- { http: ":8080/TODO-page", contains: TODO-text }'
    text: the only expectation of the drill also passes without any data, so nothing shows that the application can use the restored data
    advice: 'Add this line under `expect:` in the drill file, and replace TODO-page with a page that shows some of the data, and TODO-text with a text on that page: - { http: ":8080/TODO-page", contains: TODO-text }'
  - params:
      expectations: 3
      proposal:
        line: '- { http: ":8080/TODO-page", contains: TODO-text }'
    text: all 3 expectations also pass without any data, so nothing shows that the application can use the restored data
    advice: 'Add this line under `expect:` in the drill file, and replace TODO-page with a page that shows some of the data, and TODO-text with a text on that page: - { http: ":8080/TODO-page", contains: TODO-text }'
failed-job-lost-backup:
  - subject: db
    params:
      path: /shop.sql.gz
    text: the failed backup job overwrote or deleted the last good backup of db (/shop.sql.gz)
    advice: Stop the job at the first error (`set -eu -o pipefail`), write each backup under a new name, and delete old backups only after the new one is complete
failure-hidden:
  - params:
      servers:
        - db
      error: "db: /shop.sql.gz: the dump is empty"
    text: "the backup job exited with code 0 although db refused its connections, so nobody would notice the bad backup: db: /shop.sql.gz: the dump is empty"
    advice: Stop the job at the first error (`set -eu -o pipefail`), write each backup under a new name, and delete old backups only after the new one is complete
fewer-files-of-owner:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      owner: 33:33
      before: 420
      now: null
    text: "files of user and group 33:33 (uploads): missing from the backup of 2026-12-21, but it had 420 files in the backup of 2026-12-20"
fewer-files-than-production:
  - subject: uploads
    params:
      folder: avatars
      before: 420
      now: 4
    text: "folder avatars (uploads): 4 files, production had 420"
  - subject: uploads
    params:
      folder: avatars
      before: 420
      now: null
    text: "folder avatars (uploads): gone, production had 420 files"
fewer-files-with-permissions:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      permissions: "640"
      before: 420
      now: 3
    text: "files with permissions 640 (uploads): 3 files on 2026-12-21, down from 420 on 2026-12-20"
fewer-objects-than-before:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      name: large objects
      before: 310
      now: 0
    text: "large objects (db): 0 objects on 2026-12-21, down from 310 on 2026-12-20"
fewer-objects-than-production:
  - subject: db
    params:
      name: triggers
      before: 4
      now: 0
    text: "triggers (db): 0 objects, production had 4"
fewer-rows-than-production:
  - subject: db
    params:
      table: order_items
      before: 59850
      now: 0
    text: "table order_items (db): 0 rows, production had 59,850"
  - subject: db
    params:
      table: jobs
      before: 12
      now: 1
      because: it drains like a queue or a cache
    text: "table jobs (db): 1 row, production had 12 (it drains like a queue or a cache)"
file-access-no-service-started:
  - text: no service that mounts the restored files has started
file-access-nothing-to-test:
  - text: the restored volumes are empty, or only root reads them
file-access-services-are-root:
  - text: the services run as root, so file permissions do not restrict them
file-copies-unverifiable:
  - params:
      files:
        - name: ../.env
          ciSecret: SWARM_DRILL_FILE_ENV
        - name: ../tls.key
    text: ../.env is expected in the CI secret SWARM_DRILL_FILE_ENV, but the drill cannot verify that copy; ../tls.key is stored elsewhere according to `copies` in the drill file, but the drill cannot verify that copy
file-copy-differs:
  - subject: ../stack.yml
    params:
      hasSecrets: false
      isInGit: true
      variables: []
      more: 0
    text: ../stack.yml differs from its copy in git
    advice: "Keep a current copy of ../stack.yml in git or in the backup. If you already keep a copy elsewhere, add `copies: { ../stack.yml: <where a copy is> }` to the drill file"
  - subject: ../.env
    params:
      hasSecrets: true
      backupPath: /srv/shop/.env
      variables:
        - TZ
        - APP_KEY
      more: 3
    text: "../.env differs from its copy in the backup as /srv/shop/.env: TZ, APP_KEY and 3 more"
    advice: "Keep a current copy of ../.env in the backup. If you already keep a copy elsewhere, add `copies: { ../.env: <where a copy is> }` to the drill file"
  - subject: ../.env
    params:
      hasSecrets: true
      variables:
        - TZ
      more: 0
    text: "../.env differs from its copy at the location that the drill file lists under `copies`: TZ"
    advice: "Keep a current copy of ../.env in the backup. If you already keep a copy elsewhere, add `copies: { ../.env: <where a copy is> }` to the drill file"
file-copy-is-directory:
  - subject: ../.env
    params:
      hasSecrets: true
      backupPath: /srv/shop
    text: "../.env has secrets that a restore needs, but no current copy of it was found: `copies` names a directory instead of a file (/srv/shop in the backup)"
    advice: Under `copies` in the drill file, set `backup` to the full path of the backed-up copy of ../.env
file-copy-lacks-secrets:
  - subject: ../.env
    params:
      hasSecrets: true
      variables:
        - APP_KEY
        - DB_PASSWORD
    text: "../.env has secrets that a restore needs, but no current copy of it was found: git does not have the current value of APP_KEY, DB_PASSWORD"
    advice: "Keep a current copy of ../.env in the backup. If you already keep a copy elsewhere, add `copies: { ../.env: <where a copy is> }` to the drill file"
  - subject: ../tls.key
    params:
      hasSecrets: true
      variables: []
    text: "../tls.key has secrets that a restore needs, but no current copy of it was found: the version in git is different"
    advice: "Keep a current copy of ../tls.key in the backup. If you already keep a copy elsewhere, add `copies: { ../tls.key: <where a copy is> }` to the drill file"
file-copy-missing:
  - subject: ../.env
    params:
      hasSecrets: true
    text: ../.env has secrets that a restore needs, but no current copy of it was found in git or the backup
    advice: "Keep a current copy of ../.env in the backup. If you already keep a copy elsewhere, add `copies: { ../.env: <where a copy is> }` to the drill file"
  - subject: ../stack.yml
    params:
      hasSecrets: false
    text: ../stack.yml is needed for a restore, but no current copy of it was found in git or the backup
    advice: "Keep a current copy of ../stack.yml in git or in the backup. If you already keep a copy elsewhere, add `copies: { ../stack.yml: <where a copy is> }` to the drill file"
file-copy-too-large:
  - subject: ../.env
    params:
      hasSecrets: true
      backupPath: /shop.tar
      limitBytes: 16777216
    text: "../.env has secrets that a restore needs, but no current copy of it was found: `copies` names a file that is larger than the limit of 16 MiB (/shop.tar in the backup)"
    advice: Under `copies` in the drill file, set `backup` to the full path of the backed-up copy of ../.env
file-copy-unreadable:
  - subject: ../.env
    params:
      hasSecrets: true
      error: permission denied
    text: "../.env has secrets that a restore needs, but no current copy of it was found: permission denied"
    advice: "Keep a current copy of ../.env in the backup. If you already keep a copy elsewhere, add `copies: { ../.env: <where a copy is> }` to the drill file"
file-format-lost:
  - subject: uploads
    params:
      lostFiles: 40
      sampledFiles: 250
    text: "40 of 250 sampled files of uploads no longer have the format that an earlier drill recognised: encrypted or overwritten"
  - subject: uploads
    params:
      lostFiles: 1
      sampledFiles: 250
    text: "1 of 250 sampled files of uploads no longer has the format that an earlier drill recognised: encrypted or overwritten"
file-format-unrecognised:
  - subject: uploads
    params:
      kind: picture
      unrecognisedFiles: 900
      files: 950
      isSample: true
    text: 900 of 950 sampled pictures in "uploads" have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application
    advice: If the application encrypts these files, run the suggested `accept` command. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.
  - subject: uploads
    params:
      kind: document
      unrecognisedFiles: 1
      files: 1
      isSample: false
    text: the only document in "uploads" has no recognisable format. The drill cannot tell whether that is damage, or encryption by the application
    advice: If the application encrypts these files, run the suggested `accept` command. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.
file-hash-differs-from-production:
  - subject: uploads
    params:
      path: uploads/avatars/…
      files: 1
    text: "uploads/avatars/… is damaged: the hash differs from production's, and the modification time is the same"
file-size-differs-from-production:
  - subject: uploads
    params:
      path: uploads/avatars/…
      files: 1
    text: "uploads/avatars/… is damaged: the size differs from production's, and the modification time is the same"
file-times-not-kept:
  - text: this check needs the original modification times of the files, which the restore did not keep
files-added:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      ifUnneeded: "If the application creates it, leave it out with `contents({ uploads: ['2026'] })`"
    text: "volume uploads has 2 files that the baseline does not have: 2026/rose.jpg, 2026/tulip.jpg"
    advice: "Check that the restore empties the mount first. If the application creates it, leave it out with `contents({ uploads: ['2026'] })`"
files-assumed-deleted:
  - subject: uploads
    params:
      files: 3
    text: "uploads: 3 missing files are assumed to have been deleted between the manifest and the backup; the next manifest decides"
  - subject: uploads
    params:
      files: 1
    text: "uploads: 1 missing file is assumed to have been deleted between the manifest and the backup; the next manifest decides"
files-assumed-edited:
  - subject: uploads
    params:
      files: 2
    text: "uploads: 2 smaller files are assumed to have been edited between the manifest and the backup; the next manifest decides"
files-became-smaller:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      before: 0
      now: 17
    text: "files that became smaller (uploads): 17 on 2026-12-21, up from 0 on 2026-12-20"
files-changed:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
    text: volume uploads has different content in 2026/rose.jpg, 2026/tulip.jpg
    advice: Check that the backup copies the current files unchanged
files-changed-after-manifest:
  - subject: uploads
    params:
      files: 3
    text: "uploads: 3 files were created or renamed between the manifest and the backup; that is not counted as a loss"
  - subject: uploads
    params:
      files: 1
    text: "uploads: 1 file was created or renamed between the manifest and the backup; that is not counted as a loss"
files-damaged:
  - subject: uploads
    params:
      damaged: 3
      read: 30
      filledWithNulls: 0
      isSample: false
      directories:
        - "2026"
      hasMoreDirectories: false
      kind: picture
    text: 3 of 30 pictures in "uploads" are truncated or damaged (in the subdirectory "2026")
  - subject: uploads
    params:
      damaged: 20
      read: 1000
      filledWithNulls: 4
      isSample: true
      directories:
        - "2026"
        - "2025"
        - "2024"
      hasMoreDirectories: true
      kind: document
      earlier:
        damaged: 4
        read: 2000
    text: 20 of 1000 documents in "uploads" that were read are truncated or damaged, 4 of them filled with null bytes (in the subdirectories "2026", "2025", "2024" and more); 4 of 2000 were in earlier drills
  - subject: uploads
    params:
      damaged: 50
      read: 50
      filledWithNulls: 50
      isSample: false
      directories: []
      hasMoreDirectories: false
      kind: file
    text: 50 of 50 files in "uploads" are filled with null bytes
  - subject: uploads
    params:
      damaged: 1
      read: 1
      filledWithNulls: 0
      isSample: true
      directories: []
      hasMoreDirectories: false
      kind: file
    text: the only file in "uploads" that was read is damaged
files-may-be-chunks:
  - subject: data
    params:
      files: 12
    text: data has 12 files that may look truncated, but the application probably splits large files into chunks. If it does, nothing is wrong
files-missing:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
    text: "volume uploads lacks 2 files: 2026/rose.jpg, 2026/tulip.jpg"
    advice: Check the paths and exclude patterns of the backup
files-older-than-production:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: "420 files (8.4 MB) in uploads/avatars are missing or outdated: the backup has an older state than production had"
files-replaced-by-random-bytes:
  - subject: uploads
    params:
      replacedFiles: 380
      earlierFiles: 400
    text: about 380 of 400 files of uploads whose format an earlier drill recognised were replaced by random bytes, as after encryption
files-smaller-than-production:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: 420 files (8.4 MB) in uploads/avatars are smaller than in production
first-night-only:
  - subject: db
    text: "the backup job works only once: after its second night, the newest backup of db still has the data of the first night"
    advice: "Check that the job replaces an existing file (`gzip -f`), that it stops at an error (`set -e`), and that its retention rule keeps the newest backup of each part. If it is meant to skip most days, add `nights: 1` to the drill file"
folder-gone:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      folder: avatars
      before: 420
      now: null
    text: "folder avatars (uploads): missing from the backup of 2026-12-21, but it had 420 files in the backup of 2026-12-20"
folder-grew:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      folder: avatars
      before: 420
      now: 431
    text: "folder avatars (uploads): 431 files on 2026-12-21, up from 420 on 2026-12-20"
folder-lost-bytes:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      folder: avatars
      before: 8400000
      now: 12000
    text: "folder avatars (uploads): 12,000 bytes on 2026-12-21, down from 8,400,000 on 2026-12-20"
folder-lost-files:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      folder: avatars
      before: 420
      now: 4
    text: "folder avatars (uploads): 4 files on 2026-12-21, down from 420 on 2026-12-20"
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      isTopLevel: true
      before: 42
      now: 1
    text: "uploads (not counting its subdirectories): 1 file on 2026-12-21, down from 42 on 2026-12-20"
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      before: 81000
      now: 950
    text: "all folders (uploads): 950 files on 2026-12-21, down from 81,000 on 2026-12-20"
front-page-failing:
  - subject: web
    params:
      port: 80
      error: "ERROR: unknown column"
      status: 500
      workedBefore: false
      worksOnEmptyVolumes: true
    text: "the application fails with the restored data, although it works with empty volumes: web:80 returns status 500 for the page / (the service logged: ERROR: unknown column)"
  - subject: web
    params:
      port: 80
      status: 502
      workedBefore: false
      worksOnEmptyVolumes: false
    text: web:80 returns status 502 for the page /; it fails on empty volumes too
front-page-not-answering:
  - subject: web
    params:
      port: 80
      workedBefore: true
    text: "web:80 answered in an earlier drill: web:80 does not answer"
full-recovery-may-miss-rto:
  - params:
      estimateSeconds: 3900
      isLowerBound: false
      rtoSeconds: 3600
    text: "a full recovery would take about 1 h 5 min, but the RTO is 1 h: the estimate is not exact enough to decide"
full-recovery-time-unknown:
  - params:
      estimateSeconds: 1200
      isLowerBound: true
      rtoSeconds: 3600
    text: "a full recovery would take at least 20 min, and the RTO is 1 h: only a full restore of the tar archive shows how much longer"
full-recovery-would-miss-rto:
  - params:
      estimateSeconds: 9000
      isLowerBound: false
      rtoSeconds: 3600
    text: a full recovery would take about 2 h 30 min, but the RTO is 1 h
generated-folders-changed:
  - subject: data
    params:
      folders: 3
      added: 1
      gone: 2
      earlierDate: 2026-12-20
    text: "3 folders with a generated name (data) changed since 2026-12-20: 1 new, 2 gone"
git-repositories-damaged:
  - subject: data
    params:
      damaged: 1
      read: 7
      filledWithNulls: 0
      isSample: false
      directories:
        - git
      hasMoreDirectories: false
    text: 1 of 7 git repositories in "data" is damaged, according to git fsck (in the subdirectory "git")
grants-changed:
  - params:
      database: database shop
      names:
        - role reports
        - the owner of table orders
      total: 9
    text: "database shop differs in 9 roles, owners or grants: role reports, the owner of table orders and 7 more"
    advice: "If the application does not depend on this, declare `loses: ['roles and grants']` in the drill"
health-not-back:
  - subject: web
    params:
      output: no connection to the database
    text: 'the health check of service "web" passed before the failure, but fails now (it printed: no connection to the database)'
  - subject: web
    params: {}
    text: the health check of service "web" passed before the failure, but fails now
hidden-entries-differ:
  - params:
      how: missing
      folder: "2026"
      entries: 2
    text: 2 files or directories in folder 2026 are missing (file names are hidden, because a stored backup may contain personal data)
  - params:
      how: content
      entries: 1
    text: 1 file or directory at the top level has different contents (file names are hidden, because a stored backup may contain personal data)
hidden-root-differs:
  - params:
      how: metadata
    text: the top-level directory differs only in metadata, such as its owner, permissions or modification time
identity-changed:
  - subject: cluster
    params:
      difference: was "k3v9x1c7qz0m", is "p8d2h5n4wy6t"
    text: 'identity: cluster: was "k3v9x1c7qz0m", is "p8d2h5n4wy6t"'
identity-missing:
  - subject: node w1
    text: "identity: node w1 is missing"
identity-unexpected:
  - subject: node w2
    text: "identity: node w2 was not there before"
increment-not-applied:
  - params:
      error: archive 2027-01-06.tar is incremental
    text: "the second night's backup is an increment, which swarm-drill cannot apply: archive 2027-01-06.tar is incremental"
    advice: "Restore it with a `runbook`, or add `nights: 1` to the drill file to test only the full backup"
integrity-amcheck-unavailable:
  - params:
      tables:
        - orders
      more: 0
    text: orders (amcheck is not available; it needs Postgres 14 with the contrib modules, a superuser, and a server that is not a standby)
integrity-check-incomplete:
  - subject: db
    params:
      checker: amcheck
      checkedTables: 11
      tables: 12
      budgetSeconds: 600
      unchecked:
        - orders (the time budget ran out)
    text: "db: amcheck checked 11 of 12 tables within a budget of 10 min; not fully checked: orders (the time budget ran out)"
integrity-checker-failed:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the checker returned no result)
  - params:
      tables:
        - orders
      more: 0
      sqlState: "53200"
    text: orders (the checker failed with SQLSTATE 53200)
integrity-checker-interrupted:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the server has interrupted the checker)
integrity-database-inaccessible:
  - params:
      tables:
        - archive.*
      more: 0
    text: archive.* (the database cannot be opened)
integrity-engine-unsupported:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the storage engine has no checker)
integrity-index-out-of-order:
  - params:
      tables:
        - orders
      more: 0
    text: orders (a text index is out of order, perhaps because this image has another collation version)
integrity-no-tables:
  - text: the database has no tables
  - params:
      account: shop
    text: the database has no tables that account shop can see
integrity-out-of-time:
  - params:
      tables:
        - orders
        - pages
        - letters
      more: 4
    text: orders, pages, letters and 4 more (the time budget ran out)
  - params:
      tables: []
      more: 0
    text: system catalogs (the time budget ran out)
integrity-plugin-missing:
  - params:
      tables:
        - orders
      more: 0
    text: orders (this image lacks a plugin or collation)
integrity-privilege-missing:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the account lacks a privilege)
integrity-session-ended:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the session of the checker ended early)
integrity-table-dropped:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the application has dropped or renamed the table)
integrity-table-locked:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the application has locked the table)
integrity-table-needs-upgrade:
  - params:
      tables:
        - orders
      more: 0
    text: orders (the table needs an upgrade to this server version)
inventory-object-changed:
  - subject: web
    params:
      kind: services
      field: .Mode.Replicated.Replicas
      difference: was 3, is 1
    text: "services: web.Mode.Replicated.Replicas: was 3, is 1"
inventory-object-missing:
  - subject: db_password
    params:
      kind: secrets
    text: "secrets: db_password is missing"
inventory-object-unexpected:
  - subject: restore_net
    params:
      kind: networks
    text: "networks: restore_net was not there before"
job-fails-beside-writes:
  - params:
      failure: the backup job in the service "db" exited with code 1
    text: 'the backup job failed while the drill wrote to the database, and succeeded in a second try without writes: the backup job in the service "db" exited with code 1'
    advice: Make the job work while the application writes, or let it stop the application first
job-needs-no-connection:
  - params:
      servers:
        - db
    text: "this failure does not apply: the job made a complete backup although db refused connections"
job-on-other-node:
  - params:
      mount: volume uploads
      node: worker-1
      jobNode: manager-1
      service: backup
      at: deploy/shop.yml, line 12
    text: "volume uploads on worker-1 was not restored: the backup job runs on manager-1, and sees only the data of that node (deploy/shop.yml, line 12)"
    advice: Give the service backup the placement constraint of the one that uses volume uploads, or run a job on each node that has data
  - params:
      mount: volume uploads
      node: worker-1
      jobNode: manager-1
    text: "volume uploads on worker-1 was not restored: the backup job runs on manager-1, and sees only the data of that node"
    advice: Run the job on every node that has data, for example in a service with the placement constraint of the one that uses volume uploads
kernel-lacks-ipvs:
  - text: "the kernel has no IPVS (ip_vs): virtual IPs and the routing mesh carry no traffic here"
leader-count-wrong:
  - params:
      leaders: 0
    text: expected one leader, got 0
left-out-data-not-restored:
  - subject: music
    params:
      service: radio
      pattern: /volumes/shop_music
    text: "music was not restored: service radio is excluded by `leave-out` in the drill file, and the backup has this service's data at /volumes/shop_music"
left-out-data-search-failed:
  - subject: music
    params:
      service: radio
      error: "restic: repository is already locked"
    text: "music was not restored: service radio is excluded by `leave-out` in the drill file, and swarm-drill could not check whether the backup has data for this service: restic: repository is already locked"
line-endings-changed:
  - params:
      database: database shop
      name: function total()
    text: the line endings in function total() in database shop have become CR LF
    advice: "The dump has passed through a terminal: remove `-t` from `docker exec -t`, or add `-T` to `docker compose exec`"
live-copy:
  - params:
      service: db
      server: Postgres
      tools: "`pg_dump` or `pg_basebackup`"
    text: the backup of db is a copy of the files of a running Postgres server, so a restore works only by luck
    advice: Back it up with `pg_dump` or `pg_basebackup`, or stop the server while the job copies its files
loop-has-no-exit-code:
  - params:
      services:
        - backup
    text: the loop in backup has no exit code, so the drill did not test whether anybody learns of a failed backup
manager-count-wrong:
  - params:
      expected: 3
      reachable:
        - m1
        - m2
    text: expected 3 reachable managers, got 2 (m1, m2)
manager-key-not-encrypted:
  - subject: m2
    text: "m2: its key is not encrypted"
manager-not-active:
  - subject: m1
    params:
      state: locked
    text: "m1: expected its swarm to be active, it is locked"
manager-not-locked:
  - subject: m2
    params:
      state: active
    text: "m2: expected it to be locked after a restart, it is active"
manifest-not-found:
  - params:
      pattern: /backups/swarm-drill-manifest.json.gz
    text: this backup has no manifest at /backups/swarm-drill-manifest.json.gz. Correct `manifest` in the drill file. Or run `swarm-drill manifest --output <file>` in production before each backup, so that the backup has the file at that path.
manifest-of-other-projects:
  - text: the manifest has none of them
manifest-search-failed:
  - params:
      error: "restic: repository is already locked"
    text: "the search for the manifest failed: restic: repository is already locked. Check the backup. Or set `manifest: false` in the drill file, to skip the comparison with production."
manifest-too-old:
  - params:
      path: /backups/swarm-drill-manifest.json.gz
      recoveryPoint: snapshot 4f2a91c0
      secondsBeforeBackup: 259200
    text: "the manifest /backups/swarm-drill-manifest.json.gz in snapshot 4f2a91c0 is 3 d older than the backup. Run `swarm-drill manifest` in production right before each backup, and include its output file (the list of production data) in the backup. Or set `manifest: false` in the drill file, to skip the comparison with production."
manifest-unreadable:
  - params:
      path: /backups/swarm-drill-manifest.json.gz
      error: the manifest /backups/swarm-drill-manifest.json.gz in snapshot 4f2a91c0 has the newer format 2, and this version reads format 1
      hint: Update swarm-drill on the machine that runs the drill.
    text: the manifest /backups/swarm-drill-manifest.json.gz in snapshot 4f2a91c0 has the newer format 2, and this version reads format 1. Update swarm-drill on the machine that runs the drill.
marker-not-restored:
  - text: the drill's marker was not restored, so the application may have created this data again
    advice: Let the job and the runbook cover all of it, including hidden files, or declare it `empty` in `restore`
materialized-view-not-refreshed:
  - params:
      view: public.near_tools
      error: could not connect to server "hq"
    text: 'the materialized view public.near_tools could not be refreshed: could not connect to server "hq"'
may-start-on-empty-volume:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      volume: data
      home: manager-1
      node: worker-1
      isBackup: false
    text: "db has no placement constraint that keeps it with its data: Swarm may start it on worker-1, where it gets an empty volume data (deploy/shop.yml, line 3)"
    advice: "Add a placement constraint that only one node meets to the service db (deploy/shop.yml, line 3), such as `deploy: { placement: { constraints: [node.labels.data == true] } }`, and give that label to the node that has the data (here manager-1)"
  - params:
      service: backup
      at: deploy/shop.yml, line 3
      volume: data
      home: manager-1
      node: worker-1
      isBackup: true
    text: "backup has no placement constraint that keeps it with its data: Swarm may start it on worker-1, where it backs up an empty volume data (deploy/shop.yml, line 3)"
    advice: "Add a placement constraint that only one node meets to the service backup (deploy/shop.yml, line 3), such as `deploy: { placement: { constraints: [node.labels.data == true] } }`, and give that label to the node that has the data (here manager-1)"
metadata-changed:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      aspect: hard links
    text: volume uploads differs in "hard links" for 2026/rose.jpg, 2026/tulip.jpg
    advice: "If the application does not depend on this, declare `loses: ['hard links']` in the drill"
more-flawed-files:
  - subject: uploads
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      flaw: empty files
      before: 2
      now: 420
    text: "empty files (uploads): 420 on 2026-12-21, up from 2 on 2026-12-20"
more-objects-than-before:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      name: large objects
      before: 310
      now: 312
    text: "large objects (db): 312 objects on 2026-12-21, up from 310 on 2026-12-20"
mount-not-restored:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
      advice: Add it to the backup job and to `restore`
    text: "volume uploads was not restored (files: 2026/rose.jpg, 2026/tulip.jpg)"
    advice: Add it to the backup job and to `restore`
mounted-file-changed:
  - subject: /run/secrets/db_password in web
    text: "mounted file: /run/secrets/db_password in web: its content has changed"
mounted-file-missing:
  - subject: /run/secrets/db_password in web
    text: "mounted file: /run/secrets/db_password in web is missing"
mounted-file-unexpected:
  - subject: /run/secrets/db_password in web
    text: "mounted file: /run/secrets/db_password in web was not there before"
mounted-file-unreadable:
  - subject: /run/secrets/db_password in web
    params:
      difference: was "9f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d081", is "no task runs"
    text: 'mounted file: /run/secrets/db_password in web: was "9f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d0819f86d081", is "no task runs"'
mounted-volume-driver-changed:
  - subject: "shop_web.1: /srv/files"
    params:
      before: nfs
      now: local
    text: "shop_web.1: /srv/files: driver: expected nfs, got local"
mounted-volume-empty:
  - subject: "shop_web.1: /srv/files"
    params:
      entriesBefore: 12
    text: "shop_web.1: /srv/files: is empty (12 entries before)"
mounted-volume-entries-unreadable:
  - subject: "shop_web.1: /srv/files"
    params:
      entries: 12
      denied: 1
      deniedBefore: 0
    text: "shop_web.1: /srv/files: the service's user can't read 1 of 12 entries (0 before)"
mounted-volume-entries-unwritable:
  - subject: "shop_web.1: /srv/files"
    params:
      entries: 12
      denied: 12
      deniedBefore: 2
    text: "shop_web.1: /srv/files: the service's user can't write 12 of 12 entries (2 before)"
mounted-volume-missing:
  - subject: "shop_web.1: /srv/files"
    text: "shop_web.1: /srv/files: no running task mounts a volume there"
mounted-volume-mode-changed:
  - subject: "shop_web.1: /srv/files"
    params:
      before: "0750"
      now: "0755"
    text: "shop_web.1: /srv/files: mode of its root directory: expected 0750, got 0755"
mounted-volume-on-more-nodes:
  - subject: "shop_web.1: /srv/files"
    params:
      volume: shop_files
      nodes: 2
      nodesBefore: 1
    text: "shop_web.1: /srv/files: volume shop_files exists on 2 nodes (1 before): one of them has data that the service does not see"
mounted-volume-owner-changed:
  - subject: "shop_web.1: /srv/files"
    params:
      before: 1000:1000
      now: 0:0
    text: "shop_web.1: /srv/files: owner of its root directory: expected 1000:1000, got 0:0"
mounted-volume-replaced:
  - subject: "shop_web.1: /srv/files"
    params:
      before: shop_files
      now: anonymous
    text: "shop_web.1: /srv/files: volume: expected shop_files, got anonymous"
mounted-volume-root-unwritable:
  - subject: "shop_web.1: /srv/files"
    text: "shop_web.1: /srv/files: the service's user can't create files in its root directory"
mounts-not-compared:
  - params:
      mounts: the mount "cache" is disposable (rebuilt at start)
    text: 'some mounts were not compared: the mount "cache" is disposable (rebuilt at start)'
mounts-not-inspected:
  - text: volumes and bind mounts were not inspected
mounts-unproven:
  - params:
      mounts: the mount "invoices" was empty before the backup, so its restore was not tested
      advice: Write test data to it in `seed`
    text: the mount "invoices" was empty before the backup, so its restore was not tested
    advice: Write test data to it in `seed`
never-saves:
  - params:
      service: sessions
      at: deploy/shop.yml, line 20
    text: sessions has no setting that saves a single change to disk, so a crash may lose all its data (deploy/shop.yml, line 20)
    advice: "Start the server with `--appendonly yes`. If it is a cache, add `sessions: { empty: <reason> }` to `restore`"
new-task-not-running:
  - subject: web
    params:
      error: "waited 60 s for a new task of web: the old one runs"
    text: "waited 60 s for a new task of web: the old one runs"
newest-backup-gone:
  - subject: db
    params:
      backup: snapshot 1a2b3c4d of 2026-12-21 02:00 UTC
    text: "the newest backup is missing: an earlier run restored snapshot 1a2b3c4d of 2026-12-21 02:00 UTC, but this run found only older backups (db)"
newest-referenced-files-missing:
  - params:
      column: attachment.uuid
      missingFiles: 30
      referencedFiles: 120
      filesUntil: 2026-11-20
      rowsUntil: 2026-12-20
    text: "the newest 30 of 120 files referenced by column attachment.uuid are missing: the backup has the referenced files only up to 2026-11-20, although rows were added until 2026-12-20"
  - params:
      column: attachment.uuid
      missingFiles: 30
      referencedFiles: 120
      filesUntil: 2026-11-20
    text: "the newest 30 of 120 files referenced by column attachment.uuid are missing: the backup has the referenced files only up to 2026-11-20"
  - params:
      column: attachment.uuid
      missingFiles: 120
      referencedFiles: 120
    text: all 120 files referenced by column attachment.uuid are missing
no-accounts-to-compare:
  - text: the server has no accounts other than those of its image, or the drill may not read them
no-application-files:
  - params:
      skipped: []
    text: there are no application files to check
  - params:
      skipped:
        - volume: db-data
          service: db
    text: there are no application files to check; "db-data" was skipped, because the database service "db" mounts it, so the drill treats it as the storage of that database
no-comparable-counts:
  - text: no count of an earlier backup or of production is comparable with this backup
no-data-to-compare:
  - text: "there is no file or row to compare: add a `seed`, and check what `restore` declares `empty`"
no-database-has-tables:
  - text: no database has tables
no-database-password-to-test:
  - text: no service has a password in its variables or secrets for an account whose hash the drill can read
no-directory-with-daily-files:
  - text: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup
no-earlier-backup:
  - subject: db
    params:
      path: /shop.sql.gz
    text: "the backup job keeps no earlier backup of db: each run overwrites or deletes the one before (/shop.sql.gz), so damage that is noticed late can't be repaired"
    advice: "Keep several backups: put the date in their names, or use `rsync --link-dest`, restic or borg. If the storage keeps versions itself, add `{ name: noticed-late, skip: <reason> }` to `disaster`"
no-earlier-counts:
  - text: the drill has no row or file counts from earlier backups of this data, so there is nothing to compare with yet
no-earlier-dump:
  - text: there is no dump of an earlier day to compare with
no-file-read-in-time:
  - text: no file could be read within the time budget
no-file-references:
  - params:
      minimumFiles: 5
      searchedColumns: 42
    text: "the database does not seem to refer to files: no column contains the names of 5 or more restored files (42 text columns searched)"
no-http-port:
  - text: no service has a port that speaks HTTP
no-known-file-format:
  - params:
      readFiles: 14
    text: no known format among the 14 files read
no-manager-reachable:
  - params:
      expected: 3
      error: the swarm does not have a leader
    text: "expected 3 reachable managers, got 0: the swarm does not have a leader"
no-node-meets-constraints:
  - subject: shop_db
    params:
      volumes:
        - shop_data
    text: "shop_db: no active node meets its constraints, so it does not start (its data is in shop_data)"
no-referenced-file-due:
  - text: no row names a file that this backup should contain
no-restored-table-in-manifest:
  - text: the manifest has no table that this drill restores
no-secret-files:
  - text: no secrets were found in the local files that the services need
no-service-started:
  - params:
      isRestore: false
    text: the drill starts no service
  - params:
      isRestore: true
    text: the restore has started no service
no-sql-database:
  - text: the application has no SQL database
no-stable-data:
  - text: it has no data that stayed the same during the backup job
no-tables-to-compare:
  - text: "the database had no tables before the backup: add test data in `seed`"
no-text-values:
  - text: the database has no text values that could be file names
no-volumes-or-bind-mounts:
  - text: no service of the drill has a volume or bind mount
no-write-after-leader-loss:
  - subject: m1
    params:
      error: the swarm does not have a leader
    text: "without m1 no write was accepted: the swarm does not have a leader"
node-certificate-expired:
  - subject: w1
    params:
      expiredAt: 2026-12-19T03:00:00.000Z
    text: "w1: its certificate has expired on 2026-12-19T03:00:00.000Z"
node-has-wrong-manager-address:
  - subject: w1
    params:
      address: 172.30.0.2
    text: "w1: looks for a manager at 172.30.0.2, but no manager has that address"
node-knows-no-manager:
  - subject: w1
    text: "w1: knows no manager"
node-manifest-missing:
  - params:
      nodes:
        - node-2
        - node-3
    text: "this backup has no manifest of node-2, node-3, although an earlier backup had one. Run `swarm-drill manifest` in production right before each backup, and include its output file (the list of production data) in the backup. Or set `manifest: false` in the drill file, to skip the comparison with production."
node-not-active:
  - subject: w1
    params:
      state: inactive
      error: ""
    text: "w1: expected active, got inactive"
  - subject: m1
    params:
      state: error
      error: certificate has expired
    text: "m1: expected active, got error certificate has expired"
nodes-not-recovered:
  - params:
      nodes:
        - manager-2
        - manager-3
    text: the recovery neither started nor replaced manager-2, manager-3
    advice: In `recover`, call `app.replaceNodes()` for destroyed nodes, and `undo()` of the disaster for stopped ones
not-aged:
  - params:
      unaged:
        - the date in /mnt/backups/last-run
      error: the backup job backup.sh exited with code 1
    text: "the lab could not age the date in /mnt/backups/last-run, so the job may have taken two nights for one: the backup job backup.sh exited with code 1"
    advice: "If the job cannot run twice in the lab, add `nights: 1` to the drill file"
not-in-baseline:
  - text: it did not exist before the backup job
not-restarted:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      isProject: true
    text: db did not start again, because it has no restart policy that starts it (deploy/shop.yml, line 3)
    advice: "Add `restart: unless-stopped` to the service db, and to the other services that must run"
  - params:
      service: db
      at: deploy/shop.yml, line 3
      isProject: false
    text: db did not start again, because it has no restart policy that starts it (deploy/shop.yml, line 3)
    advice: In the service db, set `deploy.restart_policy.condition` to `any`, or remove it
not-written-again:
  - subject: db
    params:
      path: /shop.sql.gz
    text: the second run of the backup job did not write /shop.sql.gz again, and no marker shows whether db would get a new backup after a change
    advice: "Check that the job replaces an existing file. If it skips unchanged data on purpose, add `nights: 1` to the drill file"
nothing-to-compare:
  - text: there was nothing to compare
older-backups-gone:
  - subject: db
    params:
      before: 30
      now: 1
      because: 30 disappeared; the oldest backup is now from 2026-12-21
    text: "older backups (db): the repository went from 30 backups to 1 (30 disappeared; the oldest backup is now from 2026-12-21)"
one-night-only:
  - text: "the job ran only once (`nights: 1`), so the drill did not test that it works again"
only-older-backup:
  - subject: db
    params:
      path: /shop.sql.gz
    text: the backup job deleted the last good backup of db (/shop.sql.gz) after one day and kept only an older one, so damage that is noticed late loses all changes since that older backup
    advice: "Keep the backups of the last days too, as with `--keep-daily 7`. If you accept that loss, add `{ name: noticed-late, skip: <reason> }` to `disaster`"
only-one-manager:
  - subject: m1
    text: "m1: is the only manager"
only-size-compared:
  - text: "only the size was compared: this backup and the earlier ones have no comparable counts"
only-sql-data-restored:
  - text: does not apply, because all the restored files and dumps belong to SQL databases
open-file-copied:
  - subject: data/app.db
    text: the backup of data/app.db is a raw copy of a database file that the application had open, so a write during the job can damage it
    advice: Back up the copy that `sqlite3 <file> .backup` creates, or stop the application during the job
own-tables-left-out:
  - params:
      database: shop
    text: the backup of database shop leaves out both tables that the drill wrote to during the job
own-tests-failed:
  - params:
      exitCode: 1
      output:
        - FAILED test_orders
        - 1 failed, 12 passed
    text: |-
      your test suite (`tests` in the drill file) failed (exit code 1)
      FAILED test_orders
      1 failed, 12 passed
own-tests-not-started:
  - params:
      exitCode: 127
      lastLine: "sh: pytest: not found"
    text: "your test suite (`tests` in the drill file) could not start (exit code 127); last line of output: sh: pytest: not found"
  - params:
      exitCode: 126
    text: your test suite (`tests` in the drill file) could not start (exit code 126)
own-tests-timed-out:
  - params:
      timeoutSeconds: 600
      output: []
    text: your test suite (`tests` in the drill file) timed out after 10 min
owners-differ-from-production:
  - subject: uploads
    params:
      files: 420
    text: "uploads: 420 files and directories have another owner or mode than in production; production's owner has lost no access"
page-links-failing:
  - subject: web
    params:
      port: 80
      failingLinks: 3
      testedLinks: 40
      newlyFailingLinks: 2
      statuses:
        - 500
        - 502
    text: the site at web:80 has 3 links that fail with status 500 or 502 (40 links tested); 2 of the failing links worked in an earlier drill
  - subject: web
    params:
      port: 80
      error: "ERROR: unknown column"
      failingLinks: 1
      testedLinks: 40
      newlyFailingLinks: 1
      statuses:
        - 500
    text: "the site at web:80 has 1 link that fails with status 500 (40 links tested); the failing link worked in an earlier drill (the service logged: ERROR: unknown column)"
  - subject: web
    params:
      port: 80
      failingLinks: 1
      testedLinks: 2
      newlyFailingLinks: 0
      statuses:
        - 500
      mayLack: a possible cause is that there is no restore target for the volume uploads
    text: the site at web:80 has 1 link that fails with status 500 (2 links tested); a possible cause is that there is no restore target for the volume uploads
page-not-back:
  - subject: web
    params:
      port: 8080
      error: connection refused
      before: 200
      status: 500
    text: "web:8080 returned status 200 for the page / before the failure, but returns status 500 now (the service logged: connection refused)"
  - subject: web
    params:
      port: 8080
      before: 200
      status: null
    text: web:8080 returned status 200 for the page / before the failure, but does not answer now
part-not-measured:
  - text: a part was not measured
part-not-restored:
  - text: a part was not restored
partial-recovery-missed-rto:
  - params:
      estimateSeconds: 36000
      isLowerBound: false
      rtoSeconds: 3600
      isFullLonger: true
    text: even this partial recovery missed the RTO of 1 h, and a full one would take about 10 h
  - params:
      estimateSeconds: 5400
      isLowerBound: false
      rtoSeconds: 3600
      isFullLonger: false
    text: even this partial recovery missed the RTO of 1 h, and a full one would take at least as long
password-hash-changed:
  - params:
      names:
        - web
      total: 1
    text: the password hash of web has changed
password-rejected:
  - params:
      account: web
      origins:
        - DATABASE_URL of service web
    text: "the database account web no longer accepts the password that the services are configured with (that password is set in: DATABASE_URL of service web)"
    advice: "Back up the accounts with their passwords. If the application does not depend on this, declare `loses: ['roles and grants']` in the drill"
password-untested:
  - params:
      names:
        - web
      total: 1
    text: the password hash of web has changed, and no variable or secret of a service has the password to test it
    advice: "Restore the accounts with their hashes. If the application does not depend on this, declare `loses: ['roles and grants']` in the drill"
pinned-only-by-directory:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      volume: data
      home: manager-1
      node: worker-1
      isBackup: false
      directory: /srv/uploads
    text: "db has no placement constraint that keeps it with its data: if /srv/uploads exists on several nodes, Swarm may start it on worker-1, where it gets an empty volume data (deploy/shop.yml, line 3)"
    advice: "Add a placement constraint that only one node meets to the service db (deploy/shop.yml, line 3), such as `deploy: { placement: { constraints: [node.labels.data == true] } }`, and give that label to the node that has the data (here manager-1)"
placement-not-tested:
  - params:
      shared:
        - volume uploads
      pins: []
    text: the drill assumes that, in production, volume uploads is on shared storage
  - params:
      shared:
        - volume uploads
        - bind mount /srv/media
      pins:
        - constraints: node.labels.data == true
          services:
            - db
            - backup
    text: the drill assumes that, in production, volume uploads, bind mount /srv/media are on shared storage, and that only the node with the data meets `node.labels.data == true` (db, backup)
port-not-back:
  - subject: web
    params:
      port: 8080
    text: web:8080 was open before the failure, but nothing listens on it now
port-not-listening:
  - subject: web
    params:
      port: 80
      error: "ERROR: no such table: users"
      passedDeadline: the RTO of 10 min
      workedBefore: true
    text: "web:80 was open in an earlier drill: nothing listens on web:80, and the RTO of 10 min is over (the service logged: ERROR: no such table: users)"
  - subject: web
    params:
      port: 80
      workedBefore: false
      worksOnEmptyVolumes: true
    text: "the port web:80 stays closed after the restore, although it opens when the service starts with empty volumes: nothing listens on web:80"
  - subject: web
    params:
      port: 80
    text: nothing listens on web:80
possible-live-copy:
  - params:
      service: broker
      server: RabbitMQ
      tools: "`rabbitmqctl export_definitions`"
    text: the backup of broker is a copy of the files of a running RabbitMQ server, and the drill can't tell whether the job held its writes
    advice: Back it up with `rabbitmqctl export_definitions`, or stop the server while the job copies its files
privileges-lost:
  - params:
      database: database shop
      account: web
      advice: Back up the roles
      names:
        - the role writers
        - INSERT/SELECT on table orders
      total: 4
    text: "the account web, which a service uses, has lost privileges in database shop: the role writers, INSERT/SELECT on table orders and 2 more"
    advice: "Back up the roles. If the application does not depend on this, declare `loses: ['roles and grants']` in the drill"
production-access-lost:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
      original:
        - 33
        - 33
        - 420
      restored:
        - 0
        - 0
        - 420
    text: "420 files and directories in uploads/avatars have lost their owner: for example, production had owner 33:33, and the backup has 0:0"
    advice: "Make the backup job keep owners and permissions: run it as root, with `cp -a`, `rsync -a --numeric-ids` or `tar`. If the service corrects them when it starts, run the suggested `accept` command"
  - subject: uploads
    params:
      path: uploads/avatars/…
      files: 1
      original:
        - 33
        - 33
        - 493
      restored:
        - 33
        - 33
        - 420
    text: "uploads/avatars/… has lost its permissions: production had mode 755, and the backup has 644"
    advice: "Make the backup job keep owners and permissions: run it as root, with `cp -a`, `rsync -a --numeric-ids` or `tar`. If the service corrects them when it starts, run the suggested `accept` command"
production-data-not-restored:
  - subject: cache
    text: "the data of cache is missing: production had it, and the drill does not restore it"
production-database-missing:
  - subject: db
    params:
      database: billing
      tables: 12
      rows: 4310
    text: "the database billing (db) is missing: production had 12 tables with 4310 rows in it"
production-database-not-fully-counted:
  - subject: db
    params:
      reason: its container is not running
    text: "the manifest failed to count all of db: its container is not running"
    advice: Run `swarm-drill manifest --strict` in production, and fix what it warns of. After a timeout, raise its `--timeout` or `--count-timeout`
production-definition-missing:
  - subject: db
    params:
      definition: trigger audit of orders
    text: "trigger audit of orders (db) is missing: production had it"
production-directory-missing:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: "the directory uploads/avatars is missing: production had 420 files (8.4 MB) in it"
  - subject: uploads
    params:
      path: uploads/exports
      files: 0
    text: "the directory uploads/exports is missing: production had it, without files so far"
production-directory-mostly-missing:
  - subject: uploads
    params:
      path: uploads/spool
      files: 40
      bytes: 52000
    text: 40 files (52.0 kB) in uploads/spool are missing, which is over half of what production had there
    cause: production deleted or replaced them between the manifest and the backup
    advice: Look at the directory in production. If it still has the files, fix the backup job. If they were deleted on purpose, run the suggested `accept` command
production-files-emptied:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: "420 files (8.4 MB) in uploads/avatars are empty: production had data there"
production-files-missing:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: "420 files (8.4 MB) in uploads/avatars are missing: production had them"
  - subject: uploads
    params:
      path: uploads/avatars/…
      files: 1
    text: "uploads/avatars/… is missing: production had it"
production-files-zeroed:
  - subject: uploads
    params:
      path: uploads/credentials.json
      files: 1
    text: "uploads/credentials.json is filled with null bytes: production had data there"
    advice: Keep the older backups, and check the disk and the program that the backup job copies with
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: "420 files (8.4 MB) in uploads/avatars are filled with null bytes: production had data there"
    advice: Keep the older backups, and check the disk and the program that the backup job copies with
production-mount-empty:
  - text: production had no file in it
production-mount-not-defined:
  - subject: uploads
    params:
      files: 420
      bytes: 8400000
      isBindMount: false
    text: the volume uploads is not restored, because the compose files of the drill do not define it. Production had 420 files (8.4 MB) in it
    advice: Add it to the compose files, and add a target for it under `restore` in the drill file. If this data is not needed, run the suggested `accept` command
production-mount-not-fully-listed:
  - subject: uploads
    params:
      reason: permission denied
    text: "the manifest failed to record all of uploads: permission denied"
    advice: Run `swarm-drill manifest --strict` in production, and fix what it warns of. After a timeout, raise its `--timeout` or `--count-timeout`
production-mount-not-listed:
  - params:
      reason: permission denied
    text: permission denied
production-mount-not-restored:
  - subject: uploads
    params:
      files: 420
      bytes: 8400000
      isBindMount: false
    text: the volume uploads is not restored, but production had 420 files (8.4 MB) in it
  - subject: ./media
    params:
      files: 420
      bytes: 8400000
      isBindMount: true
    text: the bind mount ./media is not restored, but production had 420 files (8.4 MB) in it
production-secret-file-missing:
  - subject: uploads
    params:
      path: uploads/signing.key
    text: "the key or secret file uploads/signing.key is missing: production had it"
production-symlinks-missing:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: "420 symlinks in uploads/avatars are missing: production had them"
    advice: Make the backup job copy symlinks as symlinks, for example with `cp -a`, `rsync -a`, `zip -y`, or `tar` without `-h`
  - subject: uploads
    params:
      path: uploads/avatars/…
      files: 1
    text: "the symlink uploads/avatars/… is missing: production had it"
    advice: Make the backup job copy symlinks as symlinks, for example with `cp -a`, `rsync -a`, `zip -y`, or `tar` without `-h`
production-symlinks-replaced:
  - subject: uploads
    params:
      path: uploads/avatars
      files: 420
      bytes: 8400000
    text: 420 symlinks in uploads/avatars are replaced by files or directories in the backup
    advice: Make the backup job copy symlinks as symlinks, for example with `cp -a`, `rsync -a`, `zip -y`, or `tar` without `-h`
  - subject: uploads
    params:
      path: uploads/avatars/…
      files: 1
    text: the symlink uploads/avatars/… is replaced by a file or directory in the backup
    advice: Make the backup job copy symlinks as symlinks, for example with `cp -a`, `rsync -a`, `zip -y`, or `tar` without `-h`
production-table-missing:
  - subject: db
    params:
      table: order_items
      before: 59850
      now: null
    text: "table order_items (db): gone, production had 59,850 rows"
project-not-in-manifest:
  - params:
      project: shop
    text: the manifest has no project shop
    advice: "Write the manifest while the containers exist, and use production's project name in `swarm-drill manifest` and in the drill. If the manifest is meant for other projects, set `manifest: false` in the drill file"
quorum-not-restored:
  - params:
      running: 1
      managers: 3
    text: "the recovery did not restore the quorum: only 1 of 3 managers runs, so the swarm has no leader"
    advice: In `recover`, call `recoveries.forceNewCluster()` before you replace the lost managers
raft-has-wrong-address:
  - subject: m1
    params:
      expected: 172.30.0.5
      address: 172.30.0.2
    text: "raft: expected m1 at 172.30.0.5, got 172.30.0.2"
  - subject: m1
    params:
      expected: 172.30.0.5
      address: ""
    text: "raft: expected m1 at 172.30.0.5, got none"
raft-lists-lost-manager:
  - subject: m3
    params:
      address: 172.30.0.4
    text: "raft: expected m3 at no address, it is gone, got 172.30.0.4"
recovery-failed-already:
  - text: another check has shown that the application is not back
referenced-directory-empty:
  - subject: data
    params:
      column: attachment.uuid
      directory: data/attachments
      isBelow: false
    text: attachment.uuid names files that were not restored, and data/attachments is empty
  - subject: data
    params:
      column: attachment.uuid
      directory: data/gitea
      isBelow: true
    text: attachment.uuid names files that were not restored, and a folder for them in data/gitea is empty
referenced-files-missing:
  - params:
      column: attachment.uuid
      missingFiles: 14
      referencedFiles: 120
      earlier:
        missingFiles: 2
        referencedFiles: 118
    text: 14 of 120 files referenced by column attachment.uuid are missing, and 2 of 118 were missing in an earlier backup
  - params:
      column: attachment.uuid
      missingFiles: 1
      referencedFiles: 120
    text: "1 of 120 files referenced by column attachment.uuid is missing from the restored data: production may lack them, too"
removed-data-returns:
  - params:
      subjects:
        - uploads
    text: data that was deleted between the two nights is restored with uploads
    advice: If deleted data must stay deleted, let the job write each backup to a new directory
replaced-manager-in-quorum:
  - subject: m3
    params:
      nodeId: r4j7b2s9ue1a
    text: "m3: the manager that it replaced still counts for the quorum: docker node demote r4j7b2s9ue1a"
replica-volumes-not-restored:
  - subject: worker
    params:
      volume: data
      tasks: 3
    text: worker has a separate volume data for each of its 3 tasks, but the drill restored only one of them
    advice: Record a manifest on each node with `swarm-drill manifest`, so that the drill can compare every volume with the restored one. If one volume is enough to restore the service, run the suggested `accept` command
  - subject: agent
    params:
      volume: data
    text: agent has a separate volume data for each node, but the drill restored only one of them
    advice: Record a manifest on each node with `swarm-drill manifest`, so that the drill can compare every volume with the restored one. If one volume is enough to restore the service, run the suggested `accept` command
restore-target-missing:
  - subject: uploads
    params:
      targets:
        - name: uploads
          services:
            - web
          isBindMount: false
          proposal:
            files: TODO-path
    text: the drill has no restore target for uploads (used by service web)
    advice: "Add `uploads: { files: TODO-path }` under `restore` in the drill file, and replace TODO-path with the path in the backup. Or use the value `{ empty: <reason> }` to start without data."
  - subject: web:/tmp
    params:
      targets:
        - name: web:/tmp
          services: []
          isBindMount: false
          proposal:
            empty: rebuilt at start
    text: the drill has no restore target for web:/tmp
    advice: "Add `web:/tmp: { empty: rebuilt at start }` under `restore` in the drill file. The text after `empty:` is your reason for starting without data. Or use the value `{ files: <path in the backup> }` to restore the data."
  - subject: ./conf
    params:
      targets:
        - name: ./conf
          services:
            - web
            - worker
          isBindMount: true
          proposal:
            files: TODO-path
    text: the drill has no restore target for ./conf (used by services web and worker)
    advice: "Add `./conf: { files: TODO-path }` under `restore` in the drill file, and replace TODO-path with the path in the backup. Or use the value `{ project: <reason> }` to use the files in your project directory, or `{ empty: <reason> }` to start without data."
  - subject: ./conf
    params:
      targets:
        - name: ./conf
          services:
            - web
            - worker
          isBindMount: true
          why: it has changed since the last commit
          proposal:
            project: TODO-why
    text: the drill has no restore target for ./conf (used by services web and worker, but it has changed since the last commit)
    advice: "Add `./conf: { project: TODO-why }` under `restore` in the drill file, and replace TODO-why with a reason. Or use the value `{ files: <path in the backup> }` to restore the data, or `{ empty: <reason> }` to start without data."
  - subject: ./conf
    params:
      targets:
        - name: ./conf
          services:
            - web
            - worker
          isBindMount: true
          why: the path does not exist on this machine
          mend: Create the missing file or directory, with the contents that the service needs.
    text: the drill has no restore target for ./conf (used by services web and worker, but the path does not exist on this machine)
    advice: Create the missing file or directory, with the contents that the service needs.
  - params:
      targets:
        - name: uploads
          services:
            - web
          isBindMount: false
          proposal:
            files: TODO-path
          why: its restore target has only app.db, and no file beside it
        - name: ./conf
          services:
            - web
            - worker
          isBindMount: true
          why: the Git submodule is not checked out
          mend: Run `git submodule update --init --recursive` before the drill.
    text: the drill has no restore target for uploads (used by service web, but its restore target has only app.db, and no file beside it), ./conf (used by services web and worker, but the Git submodule is not checked out)
    advice: "Add `uploads: { files: TODO-path }` under `restore` in the drill file. Check the suggestion, and replace any TODO. Use `{ files: <path in the backup> }` to restore the data. If the data needs no backup, use `{ empty: <reason> }` to start without data, or `{ project: <reason> }` to use the files in your project directory. Run `git submodule update --init --recursive` before the drill."
restore-targets-left-to-runbook:
  - text: the runbook decides what is restored
restored-data-not-counted:
  - text: the restored data was not counted
restored-file-attributes-differ:
  - subject: uploads
    params:
      path: 2026/logo.png
      listed:
        bytes: 5120
        uid: 33
        gid: 33
        mode: "640"
      restored:
        bytes: 5120
        uid: 0
        gid: 33
        mode: "640"
    text: "uploads: 2026/logo.png: the backup lists 5120 bytes (owner 33:33, mode 640), but the restore has 5120 bytes (owner 0:33, mode 640)"
  - subject: uploads
    params:
      path: 2026/logo.png
      listed:
        type: symlink
        uid: 33
        gid: 33
      restored:
        bytes: 5120
        uid: 33
        gid: 33
        mode: "640"
    text: "uploads: 2026/logo.png: the backup lists symlink (owner 33:33), but the restore has 5120 bytes (owner 33:33, mode 640)"
restored-file-missing:
  - subject: uploads
    params:
      path: 2026/logo.png
    text: "uploads: 2026/logo.png: is missing"
restored-file-size-differs:
  - subject: uploads
    params:
      path: 2026/logo.png
      listedBytes: 5120
      restoredBytes: 4096
    text: 'uploads: the file "2026/logo.png" has 4096 bytes after the restore, but the backup lists 5120 bytes'
restored-files-all-empty:
  - subject: uploads
    params:
      isTypeScript: false
    text: all files in uploads are empty (0 bytes) after the restore
    advice: "If production has data there, fix the backup job or the restore target. If it is empty in production too, set `uploads: { empty: <why> }` under `restore` in the drill file, and replace <why> with the reason."
restored-files-differ:
  - subject: uploads
    params:
      differingFiles: 3
      files: 1200
    text: "uploads: 3 of 1200 files do not match the backup's listing"
restored-volume-empty:
  - subject: uploads
    params:
      isTypeScript: false
    text: uploads is empty after the restore
    advice: "If production has data there, fix the backup job or the restore target. If it is empty in production too, set `uploads: { empty: <why> }` under `restore` in the drill file, and replace <why> with the reason."
  - subject: uploads
    params:
      isTypeScript: true
    text: uploads is empty after the restore
    advice: 'If production has data there, fix the backup job or the restore target. If it is empty in production too, add `mounts: { "uploads": { empty: "<why>" } }` to the options of `stack()` or `composeProject()` in the code of the drill, and replace <why> with the reason.'
root-certificate-changed:
  - text: expected the same root certificate, got another one
root-certificate-rotating:
  - text: expected no rotation of the root certificate, one is in progress
routing-mesh-not-answering:
  - subject: w1
    params:
      error: "waited 45 s for an answer from w1: HTTP/1.1 502 Bad Gateway"
    text: "waited 45 s for an answer from w1: HTTP/1.1 502 Bad Gateway"
rows-added:
  - params:
      database: database shop
      table: tags
      rows: 1
    text: table tags in database shop has 1 row that the baseline does not have
    advice: Check that the restore starts from an empty database, and that nothing writes to it between the baseline and the backup
rows-changed:
  - params:
      database: database shop
      table: orders
      rows: 3
      of: 50
    text: the restore changed 3 of 50 rows of table orders in database shop
    advice: Check the character set of the dump, and any step that edits it. `docker exec -t` changes its line endings
rows-lost:
  - params:
      database: database shop
      table: orders
      rows: 30
      of: 50
    text: the restore lacks 30 of 50 rows of table orders in database shop
    advice: Check that the backup makes a new dump each time, and excludes no rows from it
  - params:
      database: the data of cache
      table: ""
      rows: 5
      of: 5
    text: the restore lacks all 5 keys in the data of cache
    advice: Check that the backup makes a new dump each time, and excludes no rows from it
runbook-changes-host:
  - subject: restore.sh
    params:
      line: 12
      command: systemctl restart docker
      exitCode: 1
      continued: true
    text: "restore.sh, line 12: `systemctl restart docker` exited with code 1: the lab does not allow changes to the host, such as its kernel or systemd. The runbook continued after this error"
    advice: If the restore works without the command, add the command to the list `runbook.may-fail` in the drill file.
runbook-command-failed:
  - subject: restore.sh
    params:
      line: 12
      command: docker exec db pg_restore /backup/db.dump
      exitCode: 1
      continued: true
    text: "restore.sh, line 12: `docker exec db pg_restore /backup/db.dump` exited with code 1. The runbook continued after this error"
  - subject: restore.sh
    params:
      line: 12
      command: docker volume rm db
      exitCode: 1
      continued: true
      error: "get db: no such volume"
      removes: docker volume rm
    text: "restore.sh, line 12: `docker volume rm db` exited with code 1: get db: no such volume. The runbook continued after this error. On a new machine, there is nothing to remove or stop. To ignore this error, add `may-fail: [ docker volume rm ]` to `runbook`"
  - subject: restore.sh
    params:
      line: 12
      command: ./load.sh
      exitCode: 2
      continued: true
      inside: load.sh, line 4
    text: "restore.sh, line 12: `./load.sh` exited with code 2 (load.sh, line 4). The runbook continued after this error"
  - subject: restore.sh
    params:
      line: 12
      command: …
      exitCode: 1
      continued: false
      innerCommand: docker start db
    text: "restore.sh, line 12: `…` exited with code 1 (`docker start db`)"
  - params:
      line: 3
      command: docker start db
      exitCode: 1
      continued: false
    text: "`docker start db` exited with code 1"
runbook-command-killed:
  - subject: restore.sh
    params:
      line: 12
      command: gzip -d db.sql.gz
      exitCode: 137
      continued: true
    text: "restore.sh, line 12: `gzip -d db.sql.gz` exited with code 137: the command was interrupted or killed. The runbook continued after this error"
    advice: If nobody interrupted the drill, check whether this machine ran out of memory.
runbook-hangs:
  - subject: restore.sh
    params:
      line: 12
      command: until pg_isready; do
      stoppedAfterSeconds: 600
    text: "restore.sh, line 12: `until pg_isready; do` did not end: it made no more progress, so the runbook was stopped after 10 min"
runbook-needs-docker-daemon:
  - subject: restore.sh
    params:
      line: 12
      command: docker -H tcp://prod:2375 ps
      exitCode: 1
      continued: true
    text: "restore.sh, line 12: `docker -H tcp://prod:2375 ps` exited with code 1: no Docker daemon is reachable at that address in the lab. The runbook continued after this error"
    advice: Check which Docker daemon the command connects to. If the restore works without the command, add the command to the list `runbook.may-fail` in the drill file.
runbook-needs-image:
  - subject: restore.sh
    params:
      line: 12
      command: docker run alpine:3.20 true
      exitCode: 125
      continued: true
      image: alpine:3.20
    text: "restore.sh, line 12: `docker run alpine:3.20 true` exited with code 125: the lab does not have the image alpine:3.20. The runbook continued after this error"
    advice: Add the image to the list `runbook.pulls` in the drill file.
runbook-needs-network:
  - subject: restore.sh
    params:
      line: 12
      command: scp nas:/backup/db.dump .
      exitCode: 255
      continued: true
      host: nas
    text: "restore.sh, line 12: `scp nas:/backup/db.dump .` exited with code 255: the lab is isolated from your network, so it cannot reach nas. The runbook continued after this error"
    advice: "If the command downloads the backup, tell the lab to serve your backup at that address: add a line under `restore` in the drill file. For example, `backup@nas:/volume1/nightly: { files: /srv/backups }` serves the directory /srv/backups of your backup as backup@nas:/volume1/nightly. If the restore works without the command, add the command to the list `runbook.may-fail` in the drill file."
  - subject: restore.sh
    params:
      line: 12
      command: ping -c 1 10.1.0.9
      exitCode: 2
      continued: true
    text: "restore.sh, line 12: `ping -c 1 10.1.0.9` exited with code 2: the lab is isolated from your network, so it cannot reach other hosts. The runbook continued after this error"
    advice: "If the command downloads the backup, tell the lab to serve your backup at that address: add a line under `restore` in the drill file. For example, `backup@nas:/volume1/nightly: { files: /srv/backups }` serves the directory /srv/backups of your backup as backup@nas:/volume1/nightly. If the restore works without the command, add the command to the list `runbook.may-fail` in the drill file."
runbook-needs-program:
  - subject: restore.sh
    params:
      line: 12
      command: zstd -d db.sql.zst
      exitCode: 127
      continued: true
      program: zstd
    text: "restore.sh, line 12: `zstd -d db.sql.zst` exited with code 127: the lab does not have the program zstd. The runbook continued after this error"
    advice: If the name of the program is spelled correctly, add its Debian package to the list `runbook.packages` in the drill file.
runbook-out-of-resources:
  - subject: restore.sh
    params:
      line: 12
      command: tar -xf files.tar
      exitCode: 2
      continued: true
    text: "restore.sh, line 12: `tar -xf files.tar` exited with code 2: the host of the lab is out of disk space, memory or another resource. The runbook continued after this error"
    advice: Check this machine with `swarm-drill doctor`, and free up what it lacks.
runbook-waits-for-input:
  - subject: restore.sh
    params:
      line: 12
      command: ./confirm.sh
    text: "restore.sh, line 12: `./confirm.sh` waits for input: add the answer to the list `runbook.answers` in the drill file"
runbook-works-on-second-run:
  - text: the drill ran the runbook a second time, and then no line failed, so the runbook probably has to wait for something before this line
saves-periodically:
  - params:
      service: sessions
      interval: 3600
    text: sessions saves a single change only after 1 h, so a crash may lose the writes of that time
    advice: Set `rpo` to have the drill judge that
saves-too-rarely:
  - params:
      service: sessions
      at: deploy/shop.yml, line 20
      interval: 3600
      rpo: 300
    text: sessions saves a single change only after 1 h, so a crash loses more than the RPO of 5 min (deploy/shop.yml, line 20)
    advice: Start the server with `--appendonly yes`, or shorten its `save` intervals
second-night-failed:
  - params:
      error: the backup job backup.sh exited with code 1
    text: "the backup job works only once: on its second night, the backup job backup.sh exited with code 1"
    advice: "Let the job cope with what its earlier runs have left: give each backup the date in its name, or replace the old file"
second-night-lost-backup:
  - params:
      error: "db: no /shop-*.sql in directory /mnt/backups"
    text: "the second run of the backup job left no usable backup, although the first one did: db: no /shop-*.sql in directory /mnt/backups"
    advice: Check the job's retention rule, and what it does if a backup already exists
second-night-not-seen:
  - params:
      subjects:
        - uploads
    text: the job leaves out the markers of uploads, so the drill cannot see whether its second night saved changed data
    advice: Let the job save the whole directory with its hidden files, or the whole database
secret-files-may-be-zeroed:
  - subject: uploads
    params:
      path: uploads/credentials.json
      files: 1
    text: uploads/credentials.json is filled with null bytes, and this older manifest does not say whether production had data there
    advice: Look at the file in production. If it has data, the backup is damaged. If not, update swarm-drill in production, or run the suggested `accept` command
server-read-only:
  - params:
      service: replica
    text: replica accepted no writes during the job
server-unreadable:
  - text: "swarm-drill cannot read the data of this server: query it in `expect`"
service-cannot-read-files:
  - subject: uploads
    params:
      service: web
      user: 1000:1000
      owner: 0:0
    text: service web runs as 1000:1000, and cannot read any file or folder of uploads, which was restored with the owner 0:0
  - subject: uploads
    params:
      service: web
      user: 1000:1000
    text: service web runs as 1000:1000, and cannot read any file or folder of uploads, because the restored owners or permissions forbid it
service-cannot-write-files:
  - subject: uploads
    params:
      service: web
      user: 1000:1000
      owner: 0:0
      mustWrite: true
    text: service web runs as 1000:1000, and cannot write to any file or folder of uploads, which was restored with the owner 0:0
  - subject: uploads
    params:
      service: web
      user: 1000:1000
      owner: 0:0
      mustWrite: false
    text: service web runs as 1000:1000, and cannot write to any file or folder of uploads, which was restored with the owner 0:0. The drill cannot tell whether the service needs to write there
    advice: "Make the backup job keep the owners and permissions of the files, for example with `cp -a` or `rsync -a`. If the service only reads the files, mount them with :ro, or add `read-only: true` to their restore target"
service-cannot-write-some-files:
  - subject: uploads
    params:
      service: web
      unwritableFiles: 3
      files: 120
    text: web can't write 3 of 120 files and directories of uploads
service-has-no-expectation:
  - params:
      services:
        - queue
      proposal:
        line: "- { command: TODO-command, in: queue, at-least: 1 }"
        service: queue
    text: no expectation checks that the service queue can read its data
    advice: "Add this line under `expect:` in the drill file, and replace TODO-command with a command that makes the application read its data and print one number, such as its number of users: - { command: TODO-command, in: queue, at-least: 1 }"
  - params:
      services:
        - web
        - queue
    text: no expectation checks that the services web, queue can read their data
service-lacks-containers:
  - subject: web
    params:
      difference: "web has ended: non-zero exit (1)"
    text: "web has ended: non-zero exit (1)"
service-lacks-tasks:
  - subject: web
    params:
      difference: "web runs 0 of 1 tasks (pending: no suitable node)"
    text: "web runs 0 of 1 tasks (pending: no suitable node)"
service-not-back:
  - subject: worker
    text: service "worker" ran before the failure, but does not run now
service-not-in-manifest:
  - subject: uploads
    params:
      services:
        - web
    text: "uploads is not compared with production: the manifest found no container of web"
    advice: Run `swarm-drill manifest` on the node of the service, before the backup job stops it
service-not-pinned:
  - subject: shop_db
    params:
      nodes:
        - m1
        - w1
      volumes:
        - shop_data
    text: "shop_db: may start on m1, w1, and finds an empty shop_data on all but one of them"
service-not-running:
  - subject: web
    params:
      error: the log of service "web" says "the database is newer"
      workedBefore: true
    text: 'service "web" ran in an earlier drill, but does not run now: the log of service "web" says "the database is newer"'
  - subject: web
    params:
      error: the log of service "web" says "the database is newer"
      workedBefore: false
      worksOnEmptyVolumes: true
    text: 'service "web" does not run with the restored data, although it runs with empty volumes: the log of service "web" says "the database is newer"'
  - subject: web
    params:
      error: the log of service "web" says "the database is newer"
      workedBefore: false
      worksOnEmptyVolumes: false
    text: 'service "web" does not run: the log of service "web" says "the database is newer"; it fails on empty volumes too'
  - subject: web
    params:
      error: the log of service "web" says "the database is newer"
      workedBefore: false
      mayLack: a possible cause is that there is no restore target for the volume uploads
    text: 'service "web" does not run: the log of service "web" says "the database is newer"; a possible cause is that there is no restore target for the volume uploads'
  - subject: web
    params:
      error: the log of service "web" says "the database is newer"
    text: the log of service "web" says "the database is newer"
service-not-started-by-runbook:
  - subject: worker
    params:
      workedBefore: false
    text: 'service "worker" does not run: the runbook has not started worker'
service-unhealthy:
  - subject: web
    params:
      error: "ERROR: no such table: users"
      workedBefore: true
    text: 'service "web" was healthy in an earlier drill: the healthcheck of service "web" fails (the service logged: ERROR: no such table: users)'
  - subject: web
    params:
      workedBefore: false
      worksOnEmptyVolumes: true
    text: 'service "web" is unhealthy with the restored data, although it is healthy with empty volumes: the healthcheck of service "web" fails'
  - subject: web
    params:
      workedBefore: false
      worksOnEmptyVolumes: false
    text: the healthcheck of service "web" fails; it fails on empty volumes too
smaller-file-examples:
  - subject: uploads
    params:
      paths:
        - avatars/1.png
        - avatars/2.png
    text: "files that became smaller (uploads): avatars/1.png, avatars/2.png"
sqlite-files-damaged:
  - subject: data
    params:
      damaged: 1
      read: 1
      filledWithNulls: 0
      isSample: false
      directories: []
      hasMoreDirectories: false
    text: the only SQLite database in "data" is damaged or incomplete
    advice: A copy of a database that is in use can be torn, or lack its -wal file. Make the backup job run `sqlite3 app.db ".backup backup.db"`, and restore that file with a `sqlite` target
sqlite-files-unchecked:
  - subject: data
    params:
      databases: 1
    text: the integrity check of 1 SQLite database in "data" did not finish in time, so a torn copy would go unnoticed
    advice: Make the backup job run `sqlite3 app.db ".backup backup.db"`, and restore that file with a `sqlite` target. If the job copies it while the application is stopped, run the suggested `accept` command
sqlite-full-text-index-stale:
  - subject: data
    params:
      databases: 1
    text: "data has 1 SQLite database with a full-text index that differs from its table: rebuild the index if searches miss rows"
started-on-empty-volume:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      volume: data
      home: manager-1
      node: worker-1
      isBackup: false
    text: "db has no placement constraint that keeps it with its data: Swarm started it on worker-1 with an empty volume data, while the data is on manager-1 (deploy/shop.yml, line 3)"
    advice: "Add a placement constraint that only one node meets to the service db (deploy/shop.yml, line 3), such as `deploy: { placement: { constraints: [node.labels.data == true] } }`, and give that label to the node that has the data (here manager-1)"
storage-assumed-to-survive:
  - params:
      addresses:
        - /mnt/backups
    text: the drill assumes that /mnt/backups survives the loss of the machine, as a network share does
  - params:
      addresses:
        - backups
      reason: rclone copies it to the office
    text: "the drill assumes that backups survives the loss of the machine, because the drill file says: rclone copies it to the office"
stored-copy-of-running-server:
  - subject: db
    params:
      server: Postgres
    text: "db: the backup is a copy of the files of a Postgres server that was not shut down, so unless it is an atomic snapshot, a restore works only by luck"
    advice: Make the job use the database's own backup tool, or shut the server down while it copies the files. If it copies an atomic snapshot, as from ZFS or LVM, accept that
subnet-outside-pool:
  - params:
      leader: m1
      subnet: 10.0.1.0/24
      subnetSize: 26
      pools:
        - 10.90.0.0/16
    text: "new network with m1 as leader: expected a /26 of 10.90.0.0/16, got 10.0.1.0/24"
swarm-id-changed:
  - params:
      expected: k3v9x1c7qz0m
      id: p8d2h5n4wy6t
    text: expected the swarm k3v9x1c7qz0m, got p8d2h5n4wy6t
swarm-node-without-manifest:
  - subject: web-2
    text: the backup has no manifest of the swarm node web-2, so data on that node may be missing
    advice: Run `swarm-drill manifest` on that node too, and back up its file. If the backup already has it, set `manifest` in the drill file to a pattern that matches the files of all nodes. If the node has no data of this application, run the suggested `accept` command
swarm-object-missing:
  - subject: db_password
    params:
      kind: secret
    text: the secret db_password is missing from the restored swarm, although it existed when the backup was made
symlink-data-not-restored:
  - subject: uploads
    params:
      symlinks: 2
    text: uploads has 2 symlinks to data outside the restored directory, and that data was not restored
    advice: To see where the symlinks point, run `ls -l` in that directory in production. Then change the backup job so that it also saves that data
symlinks-changed:
  - params:
      mount: volume uploads
      names:
        - 2026/rose.jpg
        - 2026/tulip.jpg
      total: 2
    text: "volume uploads lacks 2 symlinks, or has something else in their place: 2026/rose.jpg, 2026/tulip.jpg"
    advice: "Back up symlinks as symlinks, as tar without `-h` and `rsync -a` do. If the application does not depend on this, declare `loses: ['symbolic links']` in the drill"
symlinks-not-compared:
  - subject: uploads
    params:
      files: 4
    text: "uploads: 4 symlinks are not compared with production: a restore from a bucket or another remote directory has no symlinks"
table-corrupt:
  - subject: db
    params:
      table: orders
      checker: amcheck
    text: "db: table orders is damaged: amcheck found corrupt rows or pages"
  - subject: db
    params:
      table: orders
      checker: CHECK TABLE
    text: "db: table orders is damaged: CHECK TABLE reports corrupt or missing data"
table-crashes-server:
  - subject: db
    params:
      table: orders
    text: "db: table orders is damaged: the server crashed while reading it"
table-gone:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      table: carts
      before: 50
      now: null
    text: "table carts (db): missing from the backup of 2026-12-21, but it had 50 rows in the backup of 2026-12-20"
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      table: carts
      before: 1
      now: null
      because: schema_migrations has grown
    text: "table carts (db): missing from the backup of 2026-12-21, but it had 1 row in the backup of 2026-12-20 (schema_migrations has grown)"
table-grew:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      table: orders
      before: 20009
      now: 20010
    text: "table orders (db): 20,010 rows on 2026-12-21, up from 20,009 on 2026-12-20"
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      table: coupons
      before: null
      now: 1
    text: "table coupons (db): 1 row on 2026-12-21, up from none on 2026-12-20"
table-index-corrupt:
  - subject: db
    params:
      table: orders
      index: orders_pkey
    text: "db: table orders is damaged: index orders_pkey is corrupt"
table-lost-rows:
  - subject: db
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      table: order_items
      before: 59850
      now: 0
    text: "table order_items (db): 0 rows on 2026-12-21, down from 59,850 on 2026-12-20"
  - subject: minio
    params:
      earlierDate: 2026-12-20
      date: 2026-12-21
      table: invoices
      before: 4200
      now: 12
      part: bucket
      unit: objects
    text: "bucket invoices (minio): 12 objects on 2026-12-21, down from 4,200 on 2026-12-20"
table-missing:
  - params:
      database: database shop
      table: tags
      rows: 3
    text: table tags (3 rows) of database shop was not restored
    advice: Check that the backup does not exclude it
table-page-corrupt:
  - subject: db
    params:
      table: orders
    text: "db: table orders is damaged: the server logged a corrupt page"
table-rows-unreadable:
  - subject: db
    params:
      table: orders
    text: "db: table orders is damaged: some rows cannot be read"
tasks-not-converged:
  - params:
      error: "waited 30 s for the services: web runs 0 of 1 tasks (starting)"
    text: "waited 30 s for the services: web runs 0 of 1 tasks (starting)"
top-directories-empty:
  - subject: data
    params:
      directories:
        - plugins
      more: 0
    text: "data has 1 empty folder at the top level: plugins"
  - subject: data
    params:
      directories:
        - avatars
        - cache
        - exports
        - imports
        - lfs
        - logs
        - packages
        - plugins
      more: 2
    text: "data has 10 empty folders at the top level: avatars, cache, exports, imports, lfs, logs, packages, plugins and 2 more"
unlock-key-rejected:
  - subject: m2
    params:
      error: invalid key
    text: "m2: the unlock key of the swarm does not open it: invalid key"
unused-data-not-restored:
  - subject: /wiki-*.sql
    params:
      isDump: true
      database: wiki
    text: "/wiki-*.sql was not restored: no restore target covers the dump of the database wiki"
upgraded-service-not-asked:
  - subject: web
    params:
      image: shop/web:2
      proposal:
        line: '- { http: ":8080/TODO-page", contains: TODO-text }'
    text: nothing shows that shop/web:2 can use the restored data, because no expectation that needs the data queries the service web
    advice: 'Add this line under `expect:` in the drill file, and replace TODO-page with a page that shows some of the data, and TODO-text with a text on that page: - { http: ":8080/TODO-page", contains: TODO-text }'
vault-accepts-wrong-key:
  - text: "an artifact: can be decrypted with a new, unrelated key"
vault-encryption-not-declared:
  - text: only the drill's own job used the vault, and it does not declare whether it encrypts
vault-file-not-encrypted:
  - params:
      path: stream/db/dump.sql
      canary: canary-5f3a9c1e
    text: 'stream/db/dump.sql: contains "canary-5f3a9c1e" in plain text'
vault-gateway-has-volume:
  - params:
      volume: spool
    text: "gateway: has the volume spool"
vault-restarted:
  - text: "vault: created or started again since the backup"
vault-shares-container:
  - subject: m1
    text: "m1: its container is the vault's"
vault-shares-network:
  - subject: m1
    params:
      network: vault-net
    text: "m1: shares the network vault-net with the vault"
vault-shares-volume:
  - subject: m1
    params:
      volume: vault-data
    text: "m1: shares the volume vault-data with the vault"
volume-above-data:
  - params:
      service: db
      at: deploy/shop.yml, line 3
      path: /var/lib/postgresql/data
      mount: volume db
      mountedAt: /var/lib/postgresql
    text: db mounts the volume db at /var/lib/postgresql instead of at /var/lib/postgresql/data, its image's VOLUME, so the data is in an anonymous volume, which a new container does not get (deploy/shop.yml, line 3)
    advice: "Mount the volume db at /var/lib/postgresql/data in the service db. In production, first copy the data out of the running container: the next deployment starts empty"
workers-cannot-read-files:
  - subject: uploads
    params:
      service: web
      user: 1000:1000
      owner: 0:0
    text: service web runs as 1000:1000, and cannot read any file or folder of uploads, which was restored with the owner 0:0. The drill cannot tell whether a process of root reads them instead
    advice: Make the backup job keep the owners and permissions of the files, for example with `cp -a` or `rsync -a`
write-after-backup-missing:
  - params:
      id: order-42
    text: "order-42: is missing"
write-after-backup-present:
  - params:
      id: order-42
    text: "order-42: was written after the backup and is present, so the data did not come from the backup"
