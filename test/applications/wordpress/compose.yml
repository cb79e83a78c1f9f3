# WordPress on MariaDB. One volume has the program, its keys and the uploads.
services:
  wordpress:
    image: wordpress:6
    restart: always
    ports:
      - 8080:80
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: blog
      WORDPRESS_DB_USER: blog
      WORDPRESS_DB_PASSWORD: db-secret
    volumes:
      - site:/var/www/html
    depends_on:
      - db
  db:
    image: mariadb:11.8
    restart: always
    environment:
      MARIADB_DATABASE: blog
      MARIADB_USER: blog
      MARIADB_PASSWORD: db-secret
      MARIADB_ROOT_PASSWORD: root-secret
    volumes:
      - db:/var/lib/mysql
volumes:
  site:
  db:
