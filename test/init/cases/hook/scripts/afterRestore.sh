#the password
set -o allexport; source .env; set +o allexport;

#the platform has put the files back by now
docker-compose up -d;

sleep 25s;

gunzip < ./newestDump.sql.gz | docker-compose exec -T mysql /usr/bin/mariadb --user=root --password=$ADMIN_PASSWORD --binary-mode
