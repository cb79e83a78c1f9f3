services:
  mysql:
    image: mariadb:${DB_VERSION}
    restart: always
    environment: { MYSQL_ROOT_PASSWORD: '${ADMIN_PASSWORD}' }
    volumes: ['./data:/var/lib/mysql']
