name: blog
services:
  web:
    image: python:3.13-slim
    command: [python3, -m, http.server, --directory, /content, '8080']
    ports:
      - 8080:8080
    volumes:
      - content:/content
  db:
    image: mariadb:11.8
    environment:
      MARIADB_ROOT_PASSWORD: test-root-password
      MARIADB_DATABASE: blog
    volumes:
      - mysql:/var/lib/mysql
volumes:
  content:
  mysql:
