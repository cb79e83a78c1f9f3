echo "$(date): bringing the data back"

docker compose stop

docker run --rm --name unpacker --volumes-from label_db -v $(pwd):/saved python:3.13-slim bash -c "cd /var/lib/postgresql/data && tar -xvf /saved/label_db.tar.gz --strip 4"
docker run --rm --name unpacker --volumes-from label_server -v $(pwd):/saved python:3.13-slim bash -c "cd /data && tar -xvf /saved/label_data.tar.gz --strip 1"

docker compose up -d
echo "$(date): it is back"
