services:
  rdb:
    image: postgres:17
    environment: { POSTGRES_PASSWORD: '${DB_PASSWORD}' }
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 60 }
    volumes: ['./data/rdb:/var/lib/postgresql/data']
  app:
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['./notes.py:/usr/local/bin/notes:ro', './data/uploads:/data', './conf:/etc/forum:ro']
