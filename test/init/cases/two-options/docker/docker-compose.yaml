services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here, POSTGRES_DB: shop }
    volumes: ['postgres-data:/var/lib/postgresql/data']
  web:
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['../notes.py:/usr/local/bin/notes:ro', 'user-files:/data']
    environment: { UPLOAD_DIR: /data, APP_USER: www-data }
volumes: { postgres-data: {}, user-files: {} }
