<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="79.810">
<testsuite name="lost-node" timestamp="2027-01-03T11:13:38.564Z" tests="14" failures="0" errors="0" skipped="0" time="51.434">
<testcase classname="lost-node" name="the drill ran to its end" time="51.434"></testcase>
<testcase classname="lost-node" name="objectives met" time="17.396"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.006"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.003"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.069"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.373"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.159"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="1.062"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.008"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.005"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="1.782"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.019"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="1.254"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2027-01-03T11:14:33.006Z" tests="22" failures="3" errors="0" skipped="5" time="28.376">
<testcase classname="shop" name="the drill ran to its end" time="28.376"></testcase>
<testcase classname="shop" name="objectives met" time="13.437"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2027-01-03, down from 60,360 on 2027-01-02 (and 1 more problem)">not-recovered: table order_items (db): 0 rows on 2027-01-03, down from 60,360 on 2027-01-02 (and 1 more problem)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.008"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.002"></testcase>
<testcase classname="shop" name="check: db: the dump restores the data" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.002"><skipped message="unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled">unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="1.603"><skipped message="not checked: 4 of 4 pictures in &quot;uploads&quot; have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application. What to do: If the application encrypts these files, ignore this warning. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.">not checked: 4 of 4 pictures in &quot;uploads&quot; have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application. What to do: If the application encrypts these files, ignore this warning. Otherwise, try to open a few of them in production. If they are intact there, fix the backup job. If they are damaged there too, restore them from an older backup.</skipped></testcase>
<testcase classname="shop" name="check: files referenced in the database exist" time="0.002"><skipped message="not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)">not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: recent files are in the backup" time="0.006"><skipped message="not checked: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup">not checked: this check applies only to directories that get new files almost every day, and the drill found no such directory in this backup</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 20000" time="0.004"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.000"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.104"><skipped message="not checked: the services start as root, so file permissions do not restrict them">not checked: the services start as root, so file permissions do not restrict them</skipped></testcase>
<testcase classname="shop" name="check: secret files are backed up or kept elsewhere" time="0.827"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="1.138"></testcase>
<testcase classname="shop" name="check: services run" time="1.224"></testcase>
<testcase classname="shop" name="check: the application answers HTTP requests" time="0.000"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.006"></testcase>
<testcase classname="shop" name="check: each non-SQL service with restored data has an expectation" time="0.001"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.001"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="1.216"><failure message="table order_items (db): 0 rows on 2027-01-03, down from 60,360 on 2027-01-02">table order_items (db): 0 rows on 2027-01-03, down from 60,360 on 2027-01-02
table order_items (db): 0 rows on 2027-01-03, down from 60,360 on 2027-01-02</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.001"><failure message="uploads (not counting its subdirectories): 4 files on 2027-01-03, down from 44 on 2027-01-02">uploads (not counting its subdirectories): 4 files on 2027-01-03, down from 44 on 2027-01-02
uploads (not counting its subdirectories): 4 files on 2027-01-03, down from 44 on 2027-01-02</failure></testcase>
</testsuite>
</testsuites>
