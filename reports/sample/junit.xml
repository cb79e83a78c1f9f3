<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="swarm-drill" tests="36" failures="3" errors="0" time="89.883">
<testsuite name="lost-node" timestamp="2026-12-31T22:44:17.529Z" tests="14" failures="0" errors="0" skipped="0" time="63.732">
<testcase classname="lost-node" name="the drill ran to its end" time="63.732"></testcase>
<testcase classname="lost-node" name="objectives met" time="22.362"></testcase>
<testcase classname="lost-node" name="verdict is recovered" time="0.000"></testcase>
<testcase classname="lost-node" name="check: sentinel from before the backup present" time="0.006"></testcase>
<testcase classname="lost-node" name="check: sentinel from after the backup absent" time="0.004"></testcase>
<testcase classname="lost-node" name="check: tasks running" time="0.097"></testcase>
<testcase classname="lost-node" name="check: inventory matches" time="0.398"></testcase>
<testcase classname="lost-node" name="check: mounted files match" time="0.201"></testcase>
<testcase classname="lost-node" name="check: db: rows match" time="1.455"></testcase>
<testcase classname="lost-node" name="check: db: schema matches" time="0.004"></testcase>
<testcase classname="lost-node" name="check: db: roles and grants match" time="0.002"></testcase>
<testcase classname="lost-node" name="check: uploads: files match" time="1.030"></testcase>
<testcase classname="lost-node" name="check: vault isolated from the swarm" time="0.006"></testcase>
<testcase classname="lost-node" name="check: vault contents encrypted at rest" time="0.869"></testcase>
</testsuite>
<testsuite name="shop" timestamp="2026-12-31T22:45:23.584Z" tests="22" failures="3" errors="0" skipped="5" time="26.151">
<testcase classname="shop" name="the drill ran to its end" time="26.151"></testcase>
<testcase classname="shop" name="objectives met" time="13.395"></testcase>
<testcase classname="shop" name="verdict is recovered" time="0.000"><failure message="not-recovered: table order_items (db): 0 rows on 2026-12-31 21:43 UTC, 60,360 on 2026-12-31 10:41 UTC (and 1 more)">not-recovered: table order_items (db): 0 rows on 2026-12-31 21:43 UTC, 60,360 on 2026-12-31 10:41 UTC (and 1 more)</failure></testcase>
<testcase classname="shop" name="check: the backup is recent" time="0.002"></testcase>
<testcase classname="shop" name="check: uploads: every file in the backup was restored" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump is loaded" time="0.001"></testcase>
<testcase classname="shop" name="check: db: the dump loads without a warning" time="0.000"><skipped message="unproven: it was loaded into a substitute image with PostgreSQL 17, not the image postgres:17">unproven: it was loaded into a substitute image with PostgreSQL 17, not the image postgres:17</skipped></testcase>
<testcase classname="shop" name="check: files have a valid format" time="1.484"><skipped message="not checked: the format of 4 of 4 pictures of uploads is not recognised: they are damaged, unless the application encrypts them">not checked: the format of 4 of 4 pictures of uploads is not recognised: they are damaged, unless the application encrypts them</skipped></testcase>
<testcase classname="shop" name="check: files that rows refer to exist" time="0.010"><skipped message="not checked: no database column matches the names of 5 or more restored files (1 text column searched)">not checked: no database column matches the names of 5 or more restored files (1 text column searched)</skipped></testcase>
<testcase classname="shop" name="check: the backup has the directories that are in use" time="0.004"><skipped message="not checked: no directory received files almost daily, so an abandoned one would not stand out">not checked: no directory received files almost daily, so an abandoned one would not stand out</skipped></testcase>
<testcase classname="shop" name="check: select count(*) from orders: at least 20000" time="0.002"></testcase>
<testcase classname="shop" name="check: :8080&#x2F;1.jpg answers with status 200" time="0.001"></testcase>
<testcase classname="shop" name="check: the services can use their files" time="0.114"><skipped message="not checked: their services start as root, who can use any file">not checked: their services start as root, who can use any file</skipped></testcase>
<testcase classname="shop" name="check: no file with secrets is only on this machine" time="1.036"></testcase>
<testcase classname="shop" name="check: the application sets up no new database" time="1.113"></testcase>
<testcase classname="shop" name="check: services run" time="1.244"></testcase>
<testcase classname="shop" name="check: the application answers" time="0.000"></testcase>
<testcase classname="shop" name="check: the expectations depend on the restored data" time="0.005"></testcase>
<testcase classname="shop" name="check: every service with restored data was queried" time="0.001"></testcase>
<testcase classname="shop" name="check: every volume and bind mount has a restore target" time="0.002"></testcase>
<testcase classname="shop" name="check: db: nothing is missing compared with earlier backups" time="0.608"><failure message="1 of 18 compared differ; first: table order_items (db): 0 rows on 2026-12-31 21:43 UTC, 60,360 on 2026-12-31 10:41 UTC">1 of 18 compared differ; first: table order_items (db): 0 rows on 2026-12-31 21:43 UTC, 60,360 on 2026-12-31 10:41 UTC
table order_items (db): 0 rows on 2026-12-31 21:43 UTC, 60,360 on 2026-12-31 10:41 UTC</failure></testcase>
<testcase classname="shop" name="check: uploads: nothing is missing compared with earlier backups" time="0.001"><failure message="1 of 6 compared differ; first: the top folder (uploads): 4 files on 2026-12-31 21:43 UTC, 44 on 2026-12-31 10:41 UTC">1 of 6 compared differ; first: the top folder (uploads): 4 files on 2026-12-31 21:43 UTC, 44 on 2026-12-31 10:41 UTC
the top folder (uploads): 4 files on 2026-12-31 21:43 UTC, 44 on 2026-12-31 10:41 UTC</failure></testcase>
</testsuite>
</testsuites>
