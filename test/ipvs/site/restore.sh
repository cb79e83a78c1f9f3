#!/bin/sh
set -e
docker run --rm --volume site_pages:/pages --volume /srv/backup:/backup python:3.13-slim cp -a /backup/pages/. /pages
docker stack deploy --compose-file /opt/site/stack.yml site
