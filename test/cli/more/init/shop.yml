services:
  web:
    image: registry.example/shop/web:${VERSION:-4.2}
    ports: ['8080:80']
    environment: { DATABASE_URL: 'postgres://shop@db/shop' }
    volumes: ['uploads:/srv/uploads', 'cache:/srv/cache', '/etc/localtime:/etc/localtime:ro']
    secrets: [db_password]
  db:
    image: postgres:16
    environment: { POSTGRES_DB: shop, POSTGRES_PASSWORD_FILE: /run/secrets/db_password }
    volumes: ['db:/var/lib/postgresql/data']
    secrets: [db_password]
    deploy: { placement: { constraints: ['node.labels.db == true'] } }
volumes: { uploads: {}, cache: {}, db: {} }
secrets: { db_password: { external: true } }
