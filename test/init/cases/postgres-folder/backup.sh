docker-compose run --rm db \
    tar -C /var/lib/postgresql/data -cf /backups/$(date +%F_%H-%M).tar .
