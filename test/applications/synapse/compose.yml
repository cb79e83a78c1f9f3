# Synapse on Postgres. Its configuration, signing key and media are in one directory of the project.
services:
  synapse:
    image: matrixdotorg/synapse:latest
    restart: always
    ports:
      - 8008:8008
    volumes:
      - ./data:/data
    depends_on:
      db: { condition: service_healthy }
  db:
    image: postgres:17
    restart: always
    environment:
      POSTGRES_USER: synapse
      POSTGRES_PASSWORD: db-secret
      POSTGRES_INITDB_ARGS: --locale=C --encoding=UTF8
    healthcheck:
      test: pg_isready --host=localhost --username=synapse
      interval: 5s
      retries: 30
    volumes:
      - db:/var/lib/postgresql/data
volumes:
  db:
