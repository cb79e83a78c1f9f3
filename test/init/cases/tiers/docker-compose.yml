services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: '${DB_PASSWORD}', POSTGRES_DB: shop }
    volumes: ['pgdata:/var/lib/postgresql/data']
volumes: { pgdata: {} }
