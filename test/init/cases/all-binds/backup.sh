#!/bin/bash
set -e
PROJECT=/opt/home/docker-compose.yml
TARGET=/mnt/nas/backup
NAME=docker-$(date +%F).tar.gz

cd /tmp
docker-compose -f "$PROJECT" pause && tar -czpf "$NAME" /docker && cp "$NAME" "$TARGET" && rm "$NAME"
docker-compose -f "$PROJECT" unpause
