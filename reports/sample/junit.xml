<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="81.479">
<testsuite name="lost-node" timestamp="2027-01-02T18:01:57.415Z" tests="14" failures="0" errors="0" skipped="0" time="49.150">
<testcase classname="lost-node" name="the drill ran to its end" time="49.150"></testcase>
<testcase classname="lost-node" name="objectives met" time="19.259"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.006"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.003"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.071"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.362"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.165"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="1.157"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.015"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.011"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="0.661"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.009"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="0.847"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2027-01-02T18:02:49.565Z" tests="22" failures="3" errors="0" skipped="5" time="32.329">
<testcase classname="shop" name="the drill ran to its end" time="32.329"></testcase>
<testcase classname="shop" name="objectives met" time="13.798"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2027-01-02 17:01 UTC, down from 60,360 on 2027-01-02 05:59 UTC (and 1 more problem)">not-recovered: table order_items (db): 0 rows on 2027-01-02 17:01 UTC, down from 60,360 on 2027-01-02 05:59 UTC (and 1 more problem)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.009"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.002"></testcase>
<testcase classname="shop" name="check: db: the dump is loaded" time="0.003"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.002"><skipped message="unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled">unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="1.958"><skipped message="not checked: 4 of 4 pictures in uploads have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application">not checked: 4 of 4 pictures in uploads have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application</skipped></testcase>
<testcase classname="shop" name="check: files that rows refer to exist" time="0.009"><skipped message="not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)">not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: the backup has the directories that are in use" time="0.003"><skipped message="not checked: the restored files have too few recent modification dates to tell which directories production still writes to">not checked: the restored files have too few recent modification dates to tell which directories production still writes to</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 20000" time="0.003"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.000"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.133"><skipped message="not checked: the services start as root, so file permissions do not restrict them">not checked: the services start as root, so file permissions do not restrict them</skipped></testcase>
<testcase classname="shop" name="check: no file with secrets is only on this machine" time="1.568"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="1.261"></testcase>
<testcase classname="shop" name="check: services run" time="1.150"></testcase>
<testcase classname="shop" name="check: the application answers" time="0.001"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.006"></testcase>
<testcase classname="shop" name="check: every service with restored data was queried" time="0.001"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.001"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="1.868"><failure message="table order_items (db): 0 rows on 2027-01-02 17:01 UTC, down from 60,360 on 2027-01-02 05:59 UTC">table order_items (db): 0 rows on 2027-01-02 17:01 UTC, down from 60,360 on 2027-01-02 05:59 UTC
table order_items (db): 0 rows on 2027-01-02 17:01 UTC, down from 60,360 on 2027-01-02 05:59 UTC</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.001"><failure message="the root directory, without its subdirectories (uploads): 4 files on 2027-01-02 17:01 UTC, down from 44 on 2027-01-02 05:59 UTC">the root directory, without its subdirectories (uploads): 4 files on 2027-01-02 17:01 UTC, down from 44 on 2027-01-02 05:59 UTC
the root directory, without its subdirectories (uploads): 4 files on 2027-01-02 17:01 UTC, down from 44 on 2027-01-02 05:59 UTC</failure></testcase>
</testsuite>
</testsuites>
