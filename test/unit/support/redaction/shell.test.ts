// What may be shown of commands: people have to recognise the line, and nobody else must learn a password from it.
import { beforeAll, expect, test } from 'vitest';
import { knowNames } from '../../../../src/support/redaction/names.ts';
import { shownScript } from '../../../../src/support/redaction/shell.ts';

beforeAll(() => knowNames(['shop', 'shop_db', 'shop_uploads', 'web', 'deploy/shop.yml']));

test.for([
  ['zcat $DATA | $run psql -c tulip', 'zcat $DATA | $run psql -c …'],
  ['${DC} exec -T shop_db mariadb -ptulip', '${DC} exec -T shop_db mariadb -p…'],
  ['$client -a postgres', '$client -a …'],
  ['rabbitmqctl add_user app tulip', 'rabbitmqctl add_user … …'],
  ['mc alias set prod https://s3.example.com backup tulip', 'mc alias set … https://… … …'],
  ['mongorestore -u root -p tulip --archive=/srv/a', 'mongorestore -u … -p … --archive=/srv/a'],
  ['openssl enc -d -k tulip -in /srv/a.enc -out /srv/a', 'openssl enc -d -k … -in /srv/a.enc -out /srv/a'],
  ['unzip -P tulip /srv/uploads.zip', 'unzip -P … /srv/uploads.zip'],
  ['mount -o username=a,password=tulip //nas/backup /mnt', 'mount -o username=a,password=… //…/backup /mnt'],
  ['docker exec -e MYSQL_PWD=tulip shop_db mysql -utulip', 'docker exec -e MYSQL_PWD=… shop_db mysql -u…'],
  ['gpg --passphrase-fd 0 -d /srv/a.gpg <<< tulip', 'gpg --passphrase-fd … -d /srv/a.gpg <<< …'],
  ["printf 'tulip' | docker secret create pw -", 'printf … | docker secret create … -'],
  ['docker secret create pw <(echo tulip)', 'docker secret create … <(echo …)'],
  ['psql "host=db password=tulip"', 'psql …'],
  ['sshpass -p tulip scp a b:', 'sshpass -p … scp a b:'],
  ['export DB_PASSWORD=tulip DIR=/srv/backup', 'export DB_PASSWORD=… DIR=/srv/backup'],
  ['PGPASSWORD=${DB_PASS:-tulip} psql', 'PGPASSWORD=… psql'],
  ["unzip -P '$tulip' /srv/uploads.zip", 'unzip -P … /srv/uploads.zip'],
  ["WORD=$'tulip'; gpg -d <<< \\$tulip", 'WORD=…; gpg -d <<< …'],
  ['NAMES=(tulip "red tulip")', 'NAMES=(… …)'],
  ['case $1 in tulip) exit 1;; esac', 'case $1 in …) exit 1;; esac'],
  ['psql postgres://shop:tulip@pg.example/shop?token=tulip', 'psql postgres://…/shop'],
  ['curl -H "Authorization: Bearer tulip" https://x', 'curl -H … https://…'],
  ['read -rp "tulip? " answer', 'read -rp … answer'],
  ['docker exec db sh -c "echo $(cat tulip)"', "docker exec … sh -c '…'"],
  [
    'docker run --rm alpine sh -c "echo tulip | tar xf /b.tar"',
    "docker run --rm alpine sh -c 'echo … | tar xf /b.tar'",
  ],
  ['cat /srv/backup/anna-tulip.pdf', 'cat /srv/backup/….pdf'],
  ['# the password is tulip', '# the password is …'],
] as const)('leaves out the password: %s', ([line, shown]) => {
  expect(shownScript(line)).toBe(shown);
});

test.for([
  '#!/usr/bin/env bash',
  'set -euo pipefail',
  'mkdir -p /srv/backup && gunzip -k /srv/backup/shop.sql.gz',
  'cd "$(dirname "$0")/.."',
  'docker stack deploy --compose-file deploy/shop.yml shop',
  'gunzip -c "$f" | docker exec -i $(docker ps -q -f name=shop_db) psql -U shop -d shop',
  'docker run --rm -v shop_uploads:/data -v /srv/backup:/backup:ro alpine tar -xzf /backup/uploads.tar.gz -C /data',
  'if [ -f "$BACKUP/uploads.tar.gz" ]; then tar -xzf "$BACKUP/uploads.tar.gz" -C /srv; fi',
  'for f in /srv/dumps/shop-*.sql.gz; do zcat "$f"; done',
  'restic restore latest --target /srv/restored --include /srv/dumps',
  'rsync -avz backup@10.0.0.7:/srv/backups/ /srv/restore/',
  'while ! docker exec shop_db pg_isready; do sleep 2; done',
  'docker service scale web=3',
  'docker run -p 8080:80 web',
  'chown -R 999:999 /srv/db',
])('shows a usual line as it is: %s', (line) => {
  expect(shownScript(line)).toBe(line);
});

test('what a script gives to a program is data, and every line keeps its number', () => {
  const script = [
    'psql <<SQL',
    "INSERT INTO a VALUES ('tulip');",
    'SQL',
    "awk '",
    'tulip',
    "' /srv/a",
    'date',
  ];
  expect(shownScript(script.join('\n')).split('\n')).toEqual([
    ...['psql <<SQL', '…', 'SQL', 'awk …', '', ' /srv/a', 'date'],
  ]);
});

test('a script that is ten times as long takes no thirty times as long', () => {
  // Time of the processor: that of the clock depends on what else the machine does.
  const measure = (commands: number): number => {
    const before = process.cpuUsage();
    shownScript('docker exec -i shop_db psql -c "select 1" <<X\ntulip\nX\n'.repeat(commands));
    const { user, system } = process.cpuUsage(before);
    return user + system;
  };
  const short = measure(1000);
  expect(measure(10_000)).toBeLessThan(30 * short);
});
