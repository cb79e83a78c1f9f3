#!/bin/bash
# A MariaDB database whose view belongs to an account that its dump does not have.
mkdir -p /run/mysqld
mariadb-install-db --user=root --datadir=/tmp/data --auth-root-authentication-method=normal --skip-test-db >/dev/null
mariadbd --user=root --datadir=/tmp/data --skip-networking 2>/tmp/log &
until mariadb -e 'CREATE DATABASE blog' 2>/dev/null; do sleep 0.2; done
mariadb blog <<'END'
CREATE USER admin@'%'; GRANT ALL ON *.* TO admin@'%';
CREATE TABLE posts (id int PRIMARY KEY, title text);
INSERT INTO posts SELECT seq, md5(seq) FROM seq_1_to_700;
CREATE DEFINER = admin@'%' VIEW titles AS SELECT title FROM posts;
END
mariadb-dump blog >/out/blog.sql
