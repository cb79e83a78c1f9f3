volumes:
  budget_db-data: { external: true }
services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here, POSTGRES_DB: shop }
    healthcheck: { test: pg_isready -h 127.0.0.1, interval: 1s, retries: 60 }
    volumes:
      - ./backup:/backup
      - { type: volume, source: budget_db-data, target: /var/lib/postgresql/data }
