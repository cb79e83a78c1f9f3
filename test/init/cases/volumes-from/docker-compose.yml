services:
  label_db:
    container_name: label_db
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here, POSTGRES_DB: shop }
    volumes: ['label_db:/var/lib/postgresql/data']
  label_server:
    container_name: label_server
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['./notes.py:/usr/local/bin/notes:ro', 'label_data:/data']
volumes: { label_db: {}, label_data: {} }
