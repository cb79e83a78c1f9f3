docker compose exec -T mariadb sh -c 'exec mariadb -u"$MYSQL_USER" -p"$MYSQL_PASSWORD"' < ./backup/dump.sql

parts=(uploads cache config)
for part in ${parts[@]}; do
    docker run --rm --volumes-from "$(docker compose ps -q backend)" -v "$(pwd)"/backup:/saved python:3.13-slim bash -c "cd /data/$part && tar xf /saved/$part.tar --strip 1"
done
