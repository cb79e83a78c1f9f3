services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here, POSTGRES_DB: shop }
    volumes: ['db:/var/lib/postgresql/data', './backups:/backups']
volumes: { db: {} }
