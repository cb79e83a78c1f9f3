#!/bin/bash
# Starts RabbitMQ as its own user, as the official image does.
set -euo pipefail
mkdir -p /var/lib/rabbitmq
chown -R rabbitmq: /var/lib/rabbitmq
exec setpriv --reuid=rabbitmq --regid=rabbitmq --init-groups "$@"
