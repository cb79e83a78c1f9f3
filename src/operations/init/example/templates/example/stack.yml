# A small shop: a database, a web server for its uploads, and a backup sidecar.
services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: not-a-real-password }
    volumes:
      - db:/var/lib/postgresql/data
    # Each node has its own volumes, so the services that use them have to stay on one node.
    deploy: &with-data
      placement: { constraints: [node.labels.data == true] }
  web:
    image: python:3.13-slim
    command: python3 -m http.server 8080 --directory /uploads
    init: true
    ports: ['8080:8080']
    volumes:
      - uploads:/uploads
    deploy: *with-data
  backup:
    image: postgres:17
    # In production, a scheduler would run /backup.sh every night.
    entrypoint: [sleep, infinity]
    init: true
    environment: { PGHOST: db, PGUSER: shop, PGPASSWORD: not-a-real-password }
    volumes:
      - ./backup.sh:/backup.sh:ro
      - uploads:/uploads:ro
      - /mnt/backups:/backups # off-site storage, such as an NFS mount
    deploy: *with-data
volumes:
  db:
  uploads:
