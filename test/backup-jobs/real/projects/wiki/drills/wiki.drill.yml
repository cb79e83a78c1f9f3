compose: ../compose.yml
seed:
  - { in: db, sql: ../fixtures/wiki.sql }
  - { files: ../fixtures/files, into: files }
backup: { in: borgmatic, command: borgmatic }
from: { borg: 'ssh://borg@backup.example/./wiki.borg', env: ../ops/test.env }
restore:
  db: { postgres: /borgmatic/postgresql_databases/db/wiki }
  files: { files: /mnt/source/files }
