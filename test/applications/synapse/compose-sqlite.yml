# Synapse with its default database, a SQLite file next to its media.
services:
  synapse:
    image: matrixdotorg/synapse:latest
    restart: always
    ports:
      - 8008:8008
    volumes:
      - ./data:/data
