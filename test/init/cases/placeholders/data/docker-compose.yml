services:
  mysql:
    container_name: blog-sql
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    volumes: ['rows:/var/lib/mysql']
volumes: { rows: {} }
