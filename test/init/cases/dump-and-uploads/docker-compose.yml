services:
  app:
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['./notes.py:/usr/local/bin/notes:ro', './public/uploads:/data']
  db:
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    ports: ['3307:3306']
    volumes: ['dbdata:/var/lib/mysql']
volumes: { dbdata: {} }
