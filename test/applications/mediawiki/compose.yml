# MediaWiki on MariaDB. The settings that its installer has written are in the project.
services:
  mediawiki:
    image: mediawiki:1.43
    restart: always
    ports:
      - 8080:80
    volumes:
      - images:/var/www/html/images
      - ./LocalSettings.php:/var/www/html/LocalSettings.php:ro
    depends_on:
      - db
  db:
    image: mariadb:11.8
    restart: always
    environment:
      MARIADB_DATABASE: wiki
      MARIADB_USER: wiki
      MARIADB_PASSWORD: db-secret
      MARIADB_RANDOM_ROOT_PASSWORD: 'yes'
    volumes:
      - db:/var/lib/mysql
volumes:
  images:
  db:
