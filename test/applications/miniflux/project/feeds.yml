# Miniflux, a feed reader, with a sidecar that sends a nightly dump to a restic repository.
services:
  miniflux:
    image: miniflux/miniflux:2
    read_only: true
    environment:
      DATABASE_URL_FILE: /run/secrets/database_url
      RUN_MIGRATIONS: 1
      CREATE_ADMIN: 1
      ADMIN_USERNAME: admin
      ADMIN_PASSWORD_FILE: /run/secrets/admin_password
    secrets: [database_url, admin_password]
    ports: ['8080:8080']
    healthcheck:
      test: [CMD, /usr/bin/miniflux, -healthcheck, auto]
      interval: 5s
      start_period: 1m
  db:
    image: postgres:17
    environment:
      POSTGRES_USER: miniflux
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes: ['pgdata:/var/lib/postgresql/data']
    deploy:
      placement: { constraints: [node.labels.db == true] }
  backup:
    image: feeds/backup:1
    command: [sh, -c, 'while sleep 1d; do /usr/local/bin/backup.sh; done']
    environment:
      RESTIC_REPOSITORY: s3:https://s3.example/feeds
      RESTIC_PASSWORD_FILE: /run/secrets/restic
      AWS_ACCESS_KEY_ID: feeds-backup
    configs:
      - { source: backup, target: /usr/local/bin/backup.sh, mode: 0555 }
    secrets:
      - db_password
      - { source: feeds_restic_v2, target: restic }
      - s3_password
configs:
  backup: { file: ops/backup.sh }
secrets:
  admin_password: { external: true }
  database_url: { external: true }
  db_password: { external: true }
  feeds_restic_v2: { external: true }
  s3_password: { external: true }
volumes:
  pgdata:
