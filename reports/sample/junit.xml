<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="42.280">
<testsuite name="lost-node" timestamp="2027-01-04T20:48:01.579Z" tests="14" failures="0" errors="0" skipped="0" time="25.794">
<testcase classname="lost-node" name="the drill ran to its end" time="25.794"></testcase>
<testcase classname="lost-node" name="objectives met" time="9.233"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.003"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.001"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.024"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.079"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.081"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="0.546"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.001"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.001"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="0.307"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.002"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="0.515"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2027-01-04T20:48:28.622Z" tests="22" failures="3" errors="0" skipped="5" time="16.486">
<testcase classname="shop" name="the drill ran to its end" time="16.486"></testcase>
<testcase classname="shop" name="objectives met" time="5.327"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2027-01-04 19:47 UTC, down from 60,360 on 2027-01-04 08:46 UTC (and 1 more problem)">not-recovered: table order_items (db): 0 rows on 2027-01-04 19:47 UTC, down from 60,360 on 2027-01-04 08:46 UTC (and 1 more problem)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.002"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump restores the data" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.000"><skipped message="unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled">unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="0.642"><skipped message="not checked: 4 of 4 pictures in &quot;uploads&quot; have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application. What to do: If the application encrypts these files, ignore this warning. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.">not checked: 4 of 4 pictures in &quot;uploads&quot; have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application. What to do: If the application encrypts these files, ignore this warning. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.</skipped></testcase>
<testcase classname="shop" name="check: files referenced in the database exist" time="0.001"><skipped message="not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)">not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: recent files are in the backup" time="0.000"><skipped message="not checked: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup">not checked: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 20000" time="0.001"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.000"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.039"><skipped message="not checked: the services start as root, so file permissions do not restrict them">not checked: the services start as root, so file permissions do not restrict them</skipped></testcase>
<testcase classname="shop" name="check: secret files are backed up or kept elsewhere" time="1.428"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="0.454"></testcase>
<testcase classname="shop" name="check: services run" time="0.495"></testcase>
<testcase classname="shop" name="check: the application answers HTTP requests" time="0.001"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.003"></testcase>
<testcase classname="shop" name="check: each non-SQL service with restored data has an expectation" time="0.000"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.001"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="1.378"><failure message="table order_items (db): 0 rows on 2027-01-04 19:47 UTC, down from 60,360 on 2027-01-04 08:46 UTC">table order_items (db): 0 rows on 2027-01-04 19:47 UTC, down from 60,360 on 2027-01-04 08:46 UTC
table order_items (db): 0 rows on 2027-01-04 19:47 UTC, down from 60,360 on 2027-01-04 08:46 UTC</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.000"><failure message="uploads (not counting its subdirectories): 4 files on 2027-01-04 19:47 UTC, down from 44 on 2027-01-04 08:46 UTC">uploads (not counting its subdirectories): 4 files on 2027-01-04 19:47 UTC, down from 44 on 2027-01-04 08:46 UTC
uploads (not counting its subdirectories): 4 files on 2027-01-04 19:47 UTC, down from 44 on 2027-01-04 08:46 UTC</failure></testcase>
</testsuite>
</testsuites>
