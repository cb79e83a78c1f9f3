#!/bin/bash
# The backup of a wiki that runs MediaWiki 1.39 on MariaDB 10.11: its dump, its uploads and its settings.
echo '127.0.0.1 db' >>/etc/hosts
mkdir -p /run/mysqld /tmp/pictures
mariadb-install-db --user=root --datadir=/tmp/data --auth-root-authentication-method=normal --skip-test-db >/dev/null
mariadbd --user=root --datadir=/tmp/data 2>/tmp/log &
until mariadb -e 'CREATE DATABASE wiki' 2>/dev/null; do sleep 0.2; done
mariadb -e "CREATE USER wiki@localhost IDENTIFIED BY 'db-secret'; GRANT ALL ON wiki.* TO wiki@localhost"

cd /var/www/html || exit
php maintenance/install.php --dbserver=db --dbname=wiki --dbuser=wiki --dbpass=db-secret \
  --server=https://wiki.example.org --scriptpath= --pass=the-secret-of-the-owner Handbook Owner
cat >>LocalSettings.php <<'END'
$wgEnableUploads = true;
END
php <<'END'
<?php for ($n = 1; $n <= 5; $n++) imagepng(imagecreatetruecolor(300 + $n, 200), "/tmp/pictures/Plan-$n.png");
END
php maintenance/importImages.php --user=Owner /tmp/pictures
for day in 1 2 3 4 5; do
  php maintenance/edit.php --user=Owner "Day $day" <<<"Notes of day $day. [[File:Plan-$day.png|thumb]] [[Main Page]]"
done
php maintenance/edit.php --user=Owner 'Main Page' <<<'[[Day 1]] [[Day 5]] [[File:Plan-1.png]]'
php maintenance/runJobs.php

chown -R www-data:www-data images
tar -czf /out/images.tar.gz -C images .
mariadb-dump --single-transaction --default-character-set=binary wiki >/out/wiki.sql
cp LocalSettings.php /out/
