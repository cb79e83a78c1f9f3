services:
  db:
    restart: unless-stopped
    volumes: ['./backups:/backups']
