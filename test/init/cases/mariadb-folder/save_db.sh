#!/bin/bash
docker run --rm --volumes-from mariadb -v /srv/backup:/out python:3.13-slim tar czf "/out/db-$(date '+%F-%T').tar.gz" /var/lib/mysql/
