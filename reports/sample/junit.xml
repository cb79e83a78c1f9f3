<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="134.232">
<testsuite name="lost-node" timestamp="2027-01-02T07:06:50.769Z" tests="14" failures="0" errors="0" skipped="0" time="81.684">
<testcase classname="lost-node" name="the drill ran to its end" time="81.684"></testcase>
<testcase classname="lost-node" name="objectives met" time="32.011"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.011"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.009"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.119"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.759"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.364"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="2.193"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.031"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.014"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="1.514"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.009"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="1.356"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2027-01-02T07:08:17.065Z" tests="22" failures="3" errors="0" skipped="5" time="52.548">
<testcase classname="shop" name="the drill ran to its end" time="52.548"></testcase>
<testcase classname="shop" name="objectives met" time="22.660"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2027-01-02, down from 60,360 on 2027-01-01 (and 1 more problem)">not-recovered: table order_items (db): 0 rows on 2027-01-02, down from 60,360 on 2027-01-01 (and 1 more problem)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.008"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.004"></testcase>
<testcase classname="shop" name="check: db: the dump is loaded" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.000"><skipped message="unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled">unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="2.981"><skipped message="not checked: 4 of 4 pictures in uploads have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application">not checked: 4 of 4 pictures in uploads have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application</skipped></testcase>
<testcase classname="shop" name="check: files that rows refer to exist" time="0.012"><skipped message="not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)">not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: the backup has the directories that are in use" time="0.001"><skipped message="not checked: new files are added too rarely to tell whether a directory is still in use">not checked: new files are added too rarely to tell whether a directory is still in use</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 20000" time="0.004"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.000"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.204"><skipped message="not checked: the services start as root, so file permissions do not restrict them">not checked: the services start as root, so file permissions do not restrict them</skipped></testcase>
<testcase classname="shop" name="check: no file with secrets is only on this machine" time="2.695"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="2.104"></testcase>
<testcase classname="shop" name="check: services run" time="2.241"></testcase>
<testcase classname="shop" name="check: the application answers" time="0.000"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.011"></testcase>
<testcase classname="shop" name="check: every service with restored data was queried" time="0.001"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.005"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="2.135"><failure message="table order_items (db): 0 rows on 2027-01-02, down from 60,360 on 2027-01-01">table order_items (db): 0 rows on 2027-01-02, down from 60,360 on 2027-01-01
table order_items (db): 0 rows on 2027-01-02, down from 60,360 on 2027-01-01</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.001"><failure message="the top-level folder (uploads): 4 files on 2027-01-02, down from 44 on 2027-01-01">the top-level folder (uploads): 4 files on 2027-01-02, down from 44 on 2027-01-01
the top-level folder (uploads): 4 files on 2027-01-02, down from 44 on 2027-01-01</failure></testcase>
</testsuite>
</testsuites>
