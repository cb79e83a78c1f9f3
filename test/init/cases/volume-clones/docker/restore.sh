docker-compose down

# The API's database, from its twin.
docker volume rm rating_api_database_volume
docker volume create --name rating_api_database_volume
docker container run --rm \
    -v rating_api_database_volume_backup:/old \
    -v rating_api_database_volume:/new \
    python:3.13-slim sh -c "cd /old ; cp -av . /new"

# The same for the logins.
docker volume rm rating_login_database_volume
docker volume create --name rating_login_database_volume
docker container run --rm \
    -v rating_login_database_volume_backup:/old \
    -v rating_login_database_volume:/new \
    python:3.13-slim sh -c "cd /old ; cp -av . /new"

docker-compose up -d
