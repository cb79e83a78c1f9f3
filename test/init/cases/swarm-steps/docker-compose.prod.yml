services:
  postgres:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here, POSTGRES_DB: shop }
    volumes: ['postgres_data:/var/lib/postgresql/data']
    deploy: { placement: { constraints: [node.role == manager] } }
  app:
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['./notes.py:/usr/local/bin/notes:ro', 'gallery_data:/data']
    deploy: { replicas: 1 }
volumes: { postgres_data: {}, gallery_data: {} }
