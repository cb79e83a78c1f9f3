# shellcheck shell=bash
# Prometheus through remote write. The samples have their own clock, which drives its compaction, WAL checkpoints and retention.
data=/var/lib/docker/volumes/prometheus_tsdb/_data
clock=$(date --date='8 days ago' +%s)

is_up() { http localhost:9090/-/ready; }
metric() { http localhost:9090/metrics | awk -v name="prometheus_tsdb_$1" '$1 == name { printf "%.0f", $2 }'; }

set_up() {
  echo 'scrape_configs: []' >prometheus.yml
  docker compose up --detach
  retry is_up
  push $((72 * 60))
}

# Pushes this many minutes of readings.
push() {
  awk -v from="$clock" -v minutes="$1" 'BEGIN {
    for (minute = 0; minute < minutes; minute += 5)
      for (sensor = 1; sensor <= 24; sensor++) printf "humidity{sensor=\"%d\"} %f %.0f000\n", sensor, rand(), from + minute * 60
  }' | docker exec --interactive prometheus-prometheus-1 promtool push metrics http://localhost:9090/api/v1/write
  clock=$((clock + $1 * 60))
  retry has_compacted
}

# Prometheus compacts its head once it spans more than three hours.
has_compacted() {
  local before
  before=$(ls --recursive "$data")
  (($(metric head_max_time_seconds) - $(metric head_min_time_seconds) <= 3 * 3600)) && sleep 2 && [ "$before" = "$(ls --recursive "$data")" ]
}

work() { push 20; }
delete() { http localhost:9090/api/v1/admin/tsdb/delete_series --data-urlencode "match[]=humidity{sensor=\"$1\"}"; }

clean_up() {
  local expired
  expired=$(metric time_retentions_total)
  http --request POST localhost:9090/api/v1/admin/tsdb/clean_tombstones
  push $((18 * 60))
  (($(metric time_retentions_total) > expired))
}
