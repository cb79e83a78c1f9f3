#!/bin/bash
# The data directory of a stopped MariaDB or MySQL, as an intact tar and as one with a damaged page of `orders`. SERVER names the program.
export MYSQL_ROOT_PASSWORD=tulip-secret-5 MYSQL_DATABASE=shop
/usr/local/bin/docker-entrypoint.sh "${SERVER:?}" >/tmp/server.log 2>&1 &
sql() { MYSQL_PWD=$MYSQL_ROOT_PASSWORD "${SERVER%d}" --protocol=tcp --user=root shop -e "$1"; }
until sql 'SELECT 1' 2>/dev/null; do
  kill -0 $!
  sleep 0.5
done
# Without a dump of the buffer pool, the server reads no page of `orders` when it starts.
sql "CREATE TABLE customers (id int PRIMARY KEY); INSERT INTO customers VALUES (1);
  CREATE TABLE orders (id int PRIMARY KEY, note text);
  INSERT INTO orders WITH RECURSIVE n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n WHERE id < 900) SELECT id, repeat('x', 300) FROM n;
  SET GLOBAL innodb_buffer_pool_dump_at_shutdown = OFF; SHUTDOWN"
wait
archive() { tar --create --directory /var/lib/mysql . | gzip -1 >"/out/$1.tar.gz"; }
archive intact
printf garbage | dd of=/var/lib/mysql/shop/orders.ibd bs=1 seek=$((12 * 16384 + 1000)) conv=notrunc
# MySQL would repair the page from its doublewrite buffer.
rm -f /var/lib/mysql/*.dblwr
archive damaged
