# shellcheck shell=bash
# Synapse through its client and admin APIs: messages with pictures, and a cache of remote media that is purged.
data=$PWD/data
database='{ name: psycopg2, args: { host: db, dbname: synapse, user: synapse, password: db-secret } }'
client=_matrix/client/v3
admin=_synapse/admin/v1
declare -a media events

inside() { docker exec --interactive synapse-synapse-1 "$@"; }
api() { http --request "$1" --header "Authorization: Bearer $token" "localhost:8008/$2" "${@:3}"; }
upload() { api POST "_matrix/media/v3/upload?filename=${1##*/}" --header "Content-Type: $2" --data-binary "@$1" | field content_uri; }
is_up() { http localhost:8008/health; }
dump() { docker exec synapse-db-1 pg_dump --username=synapse; }

set_up() {
  mkdir "$data"
  { cat /mnt/applications/synapse/homeserver.yaml && echo "database: $database"; } >"$data/homeserver.yaml"
  chown --recursive 991:991 "$data"
  docker compose up --detach
  retry is_up
  inside python3 -m synapse._scripts.register_new_matrix_user --config /data/homeserver.yaml --admin --user owner --password owner-secret http://localhost:8008 </dev/null
  token=$(http localhost:8008/$client/login --json '{"type": "m.login.password", "user": "owner", "password": "owner-secret"}' | field access_token)
  retry has_migrated
  inside tee /tmp/remote.png </uploads/0/chart-0.png >/dev/null
  inside openssl req -quiet -x509 -noenc -subj /CN=remote -keyout /tmp/remote.key -out /tmp/remote.crt </dev/null
  docker exec --detach synapse-synapse-1 python3 -c "$(cat /mnt/applications/synapse/remote-media.py)"
  retry inside bash -c ': </dev/tcp/127.0.0.1/8448' </dev/null
}

has_migrated() { api GET $admin/background_updates/status | grep '"current_updates": *{}'; }

work() {
  room=${room:-$(api POST $client/createRoom --json '{"name": "Team", "room_alias_name": "team"}' | field room_id)}
  upload "/uploads/$1/chart-$1.png" image/png
  media[$1]=$(upload "/uploads/$1/photo-$1.jpg" image/jpeg)
  events[$1]=$(api PUT "$client/rooms/$room/send/m.room.message/$1" --json "{\"msgtype\": \"m.image\", \"body\": \"Photo $1\", \"url\": \"${media[$1]}\"}" | field event_id)
  api GET "_matrix/client/v1/media/download/127.0.0.1:8448/picture$1" --output /dev/null
}

delete() {
  api PUT "$client/rooms/$room/redact/${events[$1]}/$1" --json '{}'
  api DELETE "$admin/media/${media[$1]#mxc://}"
}

clean_up() { api POST "$admin/purge_media_cache?before_ts=$(date +%s%3N)" --json '{}' | grep '"deleted": *[1-9]'; }
