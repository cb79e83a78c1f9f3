#!/bin/bash
# An InfluxDB 1 with $POINTS, and its backup.
influxd 2>/dev/null &
until influx -execute 'SHOW DATABASES' >/dev/null 2>&1; do sleep 0.2; done
printf %s "$POINTS" | influx -import -path=/dev/stdin -precision=s
influxd backup -portable /out
