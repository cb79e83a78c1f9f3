#!/bin/bash
# Fills each data store, and backs it up twice: /out/whole has everything, and /out/lacking what is left after a loss. /out/forms has other
# kinds of backups of the whole.
# shellcheck disable=SC2016,SC2317 # MongoDB has words with a $, and the loop at the end calls each function
mkdir -p /out/whole /out/lacking /out/forms
retry() {
  for _ in $(seq 240); do "$@" >/dev/null 2>&1 && return; sleep 0.5; done
  "$@"
}

mongo() {
  PATH=/opt/mongo/bin:/opt/npm/node_modules/.bin:$PATH
  mkdir -p /data/db
  mongod --replSet rs0 --fork --logpath /tmp/mongo.log
  mongosh --quiet --eval '
    rs.initiate();
    while (!db.hello().isWritablePrimary) sleep(200);
    db.getSiblingDB("admin").createUser({ user: "root", pwd: "that of production", roles: ["root"] });
    const shop = db.getSiblingDB("shop");
    shop.createUser({ user: "app", pwd: "app-secret-77", roles: ["readWrite"] });
    shop.orders.insertMany(Array.from({ length: 6000 }, (_, n) => ({ n, note: "order " + n })));
    shop.orders.createIndex({ n: 1 }, { unique: true });
    shop.reviews.insertMany(Array.from({ length: 40 }, (_, n) => ({ n })));
    shop.createView("latest", "orders", [{ $limit: 3 }]);
    shop.createCollection("visits", { timeseries: { timeField: "at" } });
    shop.visits.insertMany(Array.from({ length: 10 }, () => ({ at: new Date() })));'
  mongodump --quiet --gzip --archive=/out/whole/mongo.archive.gz
  mongodump --quiet --gzip --out=/out/forms/mongo-folder
  # Somebody writes while these are taken.
  mongosh --quiet shop --eval 'for (;;) { db.clicks.insertOne({}); db.clicks.deleteMany({}); }' &
  retry mongosh --quiet shop --eval 'quit(db.getCollectionNames().includes("clicks") ? 0 : 1)'
  mongodump --quiet --oplog --archive=/out/forms/mongo-oplog.archive
  mongodump --quiet --oplog --out=/out/forms/mongo-oplog-folder
  kill $!
  mongosh --quiet shop --eval 'db.orders.deleteMany({ n: { $gte: 600 } }); db.reviews.drop(); db.clicks.drop()'
  mongodump --quiet --gzip --archive=/out/lacking/mongo.archive.gz
}

minio() {
  PATH=/opt/minio/bin:$PATH
  command minio server /tmp/minio >/dev/null &
  retry mc alias set here http://127.0.0.1:9000 minioadmin minioadmin
  mkdir -p /tmp/objects/photos/2026 /tmp/objects/invoices
  for n in $(seq 30); do head -c 3000 /dev/urandom >"/tmp/objects/photos/2026/$n.jpg"; done
  for n in $(seq 4); do echo "invoice $n" >"/tmp/objects/invoices/$n.pdf"; done
  retry mc mb --ignore-existing here/photos here/invoices
  mc mirror --quiet /tmp/objects/photos here/photos
  mc mirror --quiet /tmp/objects/invoices here/invoices
  mkdir /out/whole/minio /out/lacking/minio
  mc mirror --quiet here /out/whole/minio
  mc mirror --quiet here/photos /out/forms/photos
  mc rb --force here/invoices
  mc mirror --quiet here /out/lacking/minio
}

rabbitmq() {
  PATH=/opt/rabbitmq/lib/rabbitmq/sbin:/opt/rabbitmq/bin:$PATH
  rabbitmq-server >/dev/null &
  retry test -s ~/.erlang.cookie
  retry rabbitmqctl await_startup
  rabbitmqctl eval '
    [rabbit_vhost:add(V, <<"admin">>) || V <- [<<"shop">>, <<"mail">>]],
    [rabbit_amqqueue:declare(rabbit_misc:r(V, queue, Q), true, false, [], none, <<"admin">>)
      || {V, Q} <- [{<<"shop">>, <<"orders">>}, {<<"shop">>, <<"refunds">>}, {<<"mail">>, <<"outbox">>}]], ok.'
  rabbitmqctl export_definitions /out/whole/definitions.json
  rabbitmqctl delete_vhost mail
  rabbitmqctl export_definitions /out/lacking/definitions.json
}

couchdb() {
  PATH=/opt/couchdb/bin:/opt/mongo/bin:/opt/npm/node_modules/.bin:$PATH
  printf '[admins]\nadmin = secret\n' >"$(dirname "$(find /opt/couchdb -name default.ini)")/local.ini"
  command couchdb >/dev/null 2>&1 &
  url=http://admin:secret@127.0.0.1:5984
  retry curl -fsS -X PUT "$url/notes"
  curl -fsS -X PUT "$url/tags"
  fill() { curl -fsS -H 'Content-Type: application/json' -d "{\"docs\":[$(seq -s , -f '{"n":%g,"doc":{"a":"}"}}' "$2")]}" "$url/$1/_bulk_docs"; }
  fill notes 1200
  fill tags 7
  mkdir /out/whole/couchdb /out/lacking/couchdb
  for name in notes tags; do curl -fsS "$url/$name/_all_docs?include_docs=true&attachments=true" >"/out/whole/couchdb/$name.json"; done
  cp /out/whole/couchdb/notes.json /out/lacking/couchdb/
  couchbackup --url "$url" --db notes | gzip >/out/forms/notes.txt.gz
}

etcd() {
  PATH=/opt/etcd/bin:$PATH
  command etcd --data-dir /tmp/etcd 2>/dev/null &
  retry etcdctl endpoint health
  { echo; seq -f 'put /shop/%03g example' 100; printf '\n\n'; } | etcdctl txn
  etcdctl snapshot save /out/whole/etcd.db
  etcdctl del /shop/011 /shop/999
  etcdctl snapshot save /out/lacking/etcd.db
}

redis() {
  PATH=/opt/redis/bin:$PATH
  mkdir /tmp/redis
  redis-server --dir /tmp/redis --appendonly yes --appendfsync always --daemonize yes
  retry redis-cli ping
  seq -f 'set session:%g example' 500 | redis-cli
  redis-cli --rdb /out/whole/redis.rdb
  cp -r /tmp/redis/appendonlydir /out/forms/
  # A snapshot has the second in which it was taken.
  sleep 1
  seq -f 'del session:%g' 450 | redis-cli
  redis-cli --rdb /out/lacking/redis.rdb
}

mysql() {
  PATH=/opt/mysql/bin:$PATH
  mysqld --user=root --datadir=/tmp/mysql --initialize-insecure
  mysqld --user=root --datadir=/tmp/mysql &
  retry mysqladmin ping
  command mysql -e 'CREATE DATABASE blog; USE blog; CREATE TABLE posts (id int PRIMARY KEY); CREATE TABLE comments (id int PRIMARY KEY);
    INSERT INTO posts WITH RECURSIVE n AS (SELECT 1 AS id UNION ALL SELECT id + 1 FROM n WHERE id < 900) SELECT id FROM n;
    INSERT INTO comments VALUES (1), (2)'
  dump() { mysqldump --all-databases --single-transaction --routines --triggers --events --skip-dump-date | gzip >"/out/$1/mysql.sql.gz"; }
  dump whole
  command mysql -e 'DELETE FROM blog.posts WHERE id > 90'
  dump lacking
}

postgres() {
  as() { setpriv --reuid=postgres --regid=postgres --init-groups "/opt/postgres/bin/$1" "${@:2}"; }
  as initdb --username=postgres /tmp/postgres
  as pg_ctl --pgdata=/tmp/postgres --log=/tmp/postgres.log start
  as createdb --username=postgres crm
  as psql --username=postgres crm -c 'CREATE TABLE people AS SELECT generate_series(1, 800) AS id' -c 'CREATE TABLE notes AS SELECT 1 AS id'
  as pg_dumpall --username=postgres >/out/whole/postgres.sql
  as psql --username=postgres crm -c 'DROP TABLE notes'
  as pg_dumpall --username=postgres >/out/lacking/postgres.sql
}

started=()
for store in mongo minio rabbitmq couchdb etcd redis mysql postgres; do
  "$store" >"/tmp/$store.out" 2>&1 &
  started+=("$store:$!")
done
failed=0
for one in "${started[@]}"; do
  wait "${one#*:}" || { echo "${one%:*} failed:"; tail -n 15 "/tmp/${one%:*}.out"; failed=1; } >&2
done
exit "$failed"
