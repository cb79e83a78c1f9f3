compose: ../compose.yml
seed:
  - { in: server, command: /scripts/create-demo.sh }
backup: { run: ../ops/backup.sh }
from: { archives: /mnt/backup }
restore:
  db: { postgres: /gitea.sql.gz }
  ./data: { files: /data }
rewrites: [./data/gitea/queues] # LevelDB replaces its files at each start
expect:
  - { http: ':3000/demo/handbook/raw/branch/main/README.md', contains: Welcome }
