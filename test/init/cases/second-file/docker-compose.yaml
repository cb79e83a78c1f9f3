name: budget
services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here, POSTGRES_DB: shop }
    volumes: ['db-data:/var/lib/postgresql/data']
volumes: { db-data: {} }
