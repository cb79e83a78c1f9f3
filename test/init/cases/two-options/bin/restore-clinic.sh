#!/bin/sh -e

me="$(basename "$0")"
here="$(cd "$(dirname "$0")" && pwd)"
top="${here}/.."

usage() {
    cat << HELP >&2
Usage:
    $me [-h] [-s rows.sql] [-u folder]

    -s     The dump to load
    -u     The folder with what people have uploaded
HELP
    exit 1
}

while getopts "hs:u:" flag; do
    case "${flag}" in
        s) ROWS="${OPTARG}" ;;
        u) UPLOADS="${OPTARG}" ;;
        *) usage ;;
    esac
done
shift $((OPTIND-1))

load_rows() {
    local dump="$1"
    docker-compose stop web
    docker-compose exec db \
        dropdb --username shop shop
    docker-compose exec db \
        createdb --username shop shop
    docker-compose exec -T db \
        psql --username shop --dbname shop < "${dump}"
    docker-compose start web
}

copy_uploads() {
    local folder="$1"
    inside="$(
        docker-compose exec web printenv UPLOAD_DIR \
        | tr --delete '[:space:]'
    )"
    owner="$(docker-compose exec web printenv APP_USER)"
    id=$(docker-compose ps --quiet web)
    find "${folder}" -type f -exec \
        docker cp {} ${id}:"${inside}" \;
    docker-compose exec --user root web \
        chown --recursive "${owner}" "${inside}"
}

project="${top}/docker"
cd "${project}"

if [ -n "$ROWS" ]; then
    load_rows "$ROWS"
fi
if [ -n "$UPLOADS" ]; then
    copy_uploads "$UPLOADS"
fi
