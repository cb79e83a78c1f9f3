APP="chat"
LIVE="/data/notes.db"
NAME="radiochat-$(date +%d-%m-%Y).db"

docker compose exec -it $APP python -m sqlite3 $LIVE "VACUUM INTO '/tmp/$NAME'"
docker compose cp $APP:/tmp/$NAME ../backups
