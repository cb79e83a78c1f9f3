services:
  db:
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    volumes: ['db_data:/var/lib/mysql']
volumes: { db_data: {} }
