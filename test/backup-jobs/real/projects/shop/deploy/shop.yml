services:
  web:
    image: shop/web:1
    command: [python3, /app/web.py]
    configs:
      - { source: web, target: /app/web.py }
    secrets: [db_password]
    ports:
      - 8080:8080
    volumes:
      - media:/media
    deploy:
      placement:
        constraints: [node.labels.tier == web]
  db:
    image: postgres:17
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes:
      - pgdata:/var/lib/postgresql/data
    deploy:
      placement:
        constraints: [node.role == worker, node.labels.tier == db]
  backup:
    image: shop/backup:1
    command: [sh, -c, 'while sleep 1d; do /backup.sh; done']
    env_file: ../ops/test.env
    environment:
      RESTIC_REPOSITORY: s3:https://s3.example/shop
    configs:
      - { source: backup, target: /backup.sh, mode: 0555 }
    secrets: [db_password]
    volumes:
      - media:/media:ro
    deploy:
      placement:
        constraints: [node.role == worker, node.labels.tier == web]
configs:
  web: { file: ../web.py }
  backup: { file: ../ops/backup.sh }
secrets:
  db_password: { file: db_password.txt }
volumes:
  media:
  pgdata:
