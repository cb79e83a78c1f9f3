services:
  mariadb:
    container_name: mariadb
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    volumes: ['site-rows:/var/lib/mysql']
volumes: { site-rows: {} }
