services:
  mariadb:
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    volumes: ['chat-mariadb:/var/lib/mysql']
  backend:
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['../notes.py:/usr/local/bin/notes:ro', 'chat-uploads:/data/uploads', 'chat-cache:/data/cache', 'chat-config:/data/config']
volumes: { chat-mariadb: {}, chat-uploads: {}, chat-cache: {}, chat-config: {} }
