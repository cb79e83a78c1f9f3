compose: ../compose.yml
seed:
  - { in: db, sql: ../fixtures/blog.sql }
  - { files: ../fixtures/content, into: content }
backup: { run: ../ops/backup.sh, place: { /opt/blog: .. } }
from: { directory: 'backup@nas.example:/volume1/blog' }
restore:
  db: { mariadb: /*/blog.sql.gz }
  content: { files: /*/content.tar.gz/ }
