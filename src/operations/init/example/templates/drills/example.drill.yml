# yaml-language-server: $schema=../node_modules/swarm-drill/docs/drill.schema.json
# Seeds the stack, runs its backup job, destroys every node, restores, and compares every row and file.
stack: { shop: ../example/stack.yml }
seed:
  - { in: db, sql: ../example/fixtures/shop.sql }
  - { files: ../example/fixtures/uploads, into: uploads }
backup: { in: backup, command: sh /backup.sh }
from: { directory: /mnt/backups } # inside the lab, not on this machine
restore:
  db: { postgres: /shop-*.sql }
  uploads: { files: /uploads-*.tar.gz }
rto: 5m
