services:
  db:
    image: mariadb:11.8
    environment: ['MYSQL_DATABASE=blog', 'MYSQL_ROOT_PASSWORD=${DB_ROOT_PASSWORD}']
    volumes: ['db:/var/lib/mysql']
  dbsave:
    image: mariadb:11.8
    container_name: dbsave
    environment: ['MYSQL_SERVER=db', 'MYSQL_DATABASE=blog', 'MYSQL_ROOT_PASSWORD=${DB_ROOT_PASSWORD}']
    volumes: ['./dbsave:/opt/mysql/backup', './dump.sh:/dump.sh:ro']
    command: sh -c 'while sleep 1d; do /dump.sh; done'
    restart: unless-stopped
volumes: { db: {} }
