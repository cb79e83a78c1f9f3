<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="92.629">
<testsuite name="lost-node" timestamp="2027-01-08T11:28:07.299Z" tests="14" failures="0" errors="0" skipped="0" time="54.538">
<testcase classname="lost-node" name="the drill ran to its end" time="54.538"></testcase>
<testcase classname="lost-node" name="objectives met" time="21.172"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.008"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.003"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.052"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.193"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.182"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="1.586"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.001"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.005"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="0.962"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.013"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="0.943"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2027-01-08T11:29:05.065Z" tests="22" failures="3" errors="0" skipped="4" time="38.091">
<testcase classname="shop" name="the drill ran to its end" time="38.091"></testcase>
<testcase classname="shop" name="objectives met" time="17.383"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2027-01-08, down from 60,360 on 2027-01-07 (and 1 more problem)">not-recovered: table order_items (db): 0 rows on 2027-01-08, down from 60,360 on 2027-01-07 (and 1 more problem)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.010"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.000"></testcase>
<testcase classname="shop" name="check: db: the dump restores the data" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.002"><skipped message="unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled">unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="1.666"></testcase>
<testcase classname="shop" name="check: files referenced in the database exist" time="0.005"><skipped message="not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)">not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: recent files are in the backup" time="0.000"><skipped message="not checked: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup">not checked: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 2000" time="0.001"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.000"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.563"><skipped message="not checked: the services run as root, so file permissions do not restrict them">not checked: the services run as root, so file permissions do not restrict them</skipped></testcase>
<testcase classname="shop" name="check: secret files are backed up or kept elsewhere" time="1.389"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="1.266"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.008"></testcase>
<testcase classname="shop" name="check: each non-SQL service with restored data has an expectation" time="0.001"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.001"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="1.509"><failure message="table order_items (db): 0 rows on 2027-01-08, down from 60,360 on 2027-01-07">table order_items (db): 0 rows on 2027-01-08, down from 60,360 on 2027-01-07
table order_items (db): 0 rows on 2027-01-08, down from 60,360 on 2027-01-07</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.001"><failure message="uploads (not counting its subdirectories): 4 files on 2027-01-08, down from 44 on 2027-01-07">uploads (not counting its subdirectories): 4 files on 2027-01-08, down from 44 on 2027-01-07
uploads (not counting its subdirectories): 4 files on 2027-01-08, down from 44 on 2027-01-07</failure></testcase>
<testcase classname="shop" name="check: services run" time="1.472"></testcase>
<testcase classname="shop" name="check: the application answers HTTP requests" time="0.003"></testcase>
</testsuite>
</testsuites>
