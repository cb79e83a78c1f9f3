name: wiki
services:
  web:
    image: python:3.13-slim
    command: [python3, -m, http.server, --directory, /files, '8080']
    ports:
      - 8080:8080
    volumes:
      - files:/files
  db:
    image: postgres:17
    environment:
      POSTGRES_USER: wiki
      POSTGRES_PASSWORD: test-db-password
    volumes:
      - pgdata:/var/lib/postgresql/data
  borgmatic:
    image: wiki/borgmatic:1
    command: [sh, -c, 'while sleep 1d; do borgmatic; done']
    hostname: wiki
    env_file: ops/test.env
    volumes:
      - ./ops/borgmatic.yml:/etc/borgmatic/config.yaml:ro
      - files:/mnt/source/files:ro
      - borg-cache:/root/.cache/borg
volumes:
  files:
  pgdata:
  borg-cache:
