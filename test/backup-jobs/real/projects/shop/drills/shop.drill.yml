stack: { shop: ../deploy/shop.yml }
seed:
  - { in: db, sql: ../fixtures/shop.sql }
  - { files: ../fixtures/media, into: media }
backup: { in: backup, command: /backup.sh }
from: { restic: 's3:https://s3.example/shop', env: ../ops/test.env }
restore:
  db: { postgres: /dumps/shop-*.sql.gz }
  media: { files: /media }
expect:
  - { http: ':8080/products/teapot.txt', contains: teapot }
