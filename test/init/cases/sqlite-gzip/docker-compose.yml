services:
  web:
    container_name: shelf_web
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['./notes.py:/usr/local/bin/notes:ro', 'db:/data']
    environment: { DATABASE_URL: 'sqlite:////data/notes.db' }
volumes: { db: {} }
