source_directories:
  - /mnt/source
repositories:
  - path: ssh://borg@backup.example/./wiki.borg
ssh_command: ssh -o StrictHostKeyChecking=accept-new
keep_daily: 7
keep_weekly: 4
postgresql_databases:
  - name: wiki
    hostname: db
    username: wiki
    password: ${DB_PASSWORD}
