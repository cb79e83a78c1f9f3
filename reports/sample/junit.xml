<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="80.058">
<testsuite name="lost-node" timestamp="2027-01-02T20:49:35.378Z" tests="14" failures="0" errors="0" skipped="0" time="53.251">
<testcase classname="lost-node" name="the drill ran to its end" time="53.251"></testcase>
<testcase classname="lost-node" name="objectives met" time="19.654"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.006"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.005"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.064"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.421"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.208"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="1.431"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.012"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.010"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="0.750"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.007"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="0.796"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2027-01-02T20:50:31.624Z" tests="22" failures="3" errors="0" skipped="5" time="26.807">
<testcase classname="shop" name="the drill ran to its end" time="26.807"></testcase>
<testcase classname="shop" name="objectives met" time="12.528"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2027-01-02 19:49 UTC, down from 60,360 on 2027-01-02 08:47 UTC (and 1 more problem)">not-recovered: table order_items (db): 0 rows on 2027-01-02 19:49 UTC, down from 60,360 on 2027-01-02 08:47 UTC (and 1 more problem)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.006"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.002"></testcase>
<testcase classname="shop" name="check: db: the dump is loaded" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.000"><skipped message="unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled">unproven: loading the dump was tested only with a locally built substitute (PostgreSQL 17), because the image postgres:17 could not be pulled</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="1.489"><skipped message="not checked: 4 of 4 pictures in uploads have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application">not checked: 4 of 4 pictures in uploads have no recognisable format. The drill cannot tell whether that is damage, or encryption by the application</skipped></testcase>
<testcase classname="shop" name="check: files that rows refer to exist" time="0.004"><skipped message="not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)">not checked: the database does not seem to refer to files: no column contains the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: the backup has the directories that are in use" time="0.001"><skipped message="not checked: the restored files have too few recent modification dates to tell which directories production still writes to">not checked: the restored files have too few recent modification dates to tell which directories production still writes to</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 20000" time="0.008"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.000"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.107"><skipped message="not checked: the services start as root, so file permissions do not restrict them">not checked: the services start as root, so file permissions do not restrict them</skipped></testcase>
<testcase classname="shop" name="check: each file with secrets has a copy" time="1.057"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="1.319"></testcase>
<testcase classname="shop" name="check: services run" time="1.160"></testcase>
<testcase classname="shop" name="check: the application answers" time="0.001"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.006"></testcase>
<testcase classname="shop" name="check: every service with restored data was queried" time="0.001"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.001"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="1.120"><failure message="table order_items (db): 0 rows on 2027-01-02 19:49 UTC, down from 60,360 on 2027-01-02 08:47 UTC">table order_items (db): 0 rows on 2027-01-02 19:49 UTC, down from 60,360 on 2027-01-02 08:47 UTC
table order_items (db): 0 rows on 2027-01-02 19:49 UTC, down from 60,360 on 2027-01-02 08:47 UTC</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.001"><failure message="uploads (not counting its subdirectories): 4 files on 2027-01-02 19:49 UTC, down from 44 on 2027-01-02 08:47 UTC">uploads (not counting its subdirectories): 4 files on 2027-01-02 19:49 UTC, down from 44 on 2027-01-02 08:47 UTC
uploads (not counting its subdirectories): 4 files on 2027-01-02 19:49 UTC, down from 44 on 2027-01-02 08:47 UTC</failure></testcase>
</testsuite>
</testsuites>
