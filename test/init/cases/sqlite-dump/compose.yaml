services:
  cms:
    image: python:3.13-slim
    init: true
    command: [notes, serve]
    ports: ['8080:8080']
    volumes: ['./notes.py:/usr/local/bin/notes:ro', './data:/data']
