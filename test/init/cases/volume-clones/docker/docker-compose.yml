services:
  api_database:
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    volumes: ['api_database_volume:/var/lib/mysql']
  login_database:
    image: mariadb:11.8
    environment: { MYSQL_ROOT_PASSWORD: only-root, MYSQL_DATABASE: blog, MYSQL_USER: blog, MYSQL_PASSWORD: only-here }
    volumes: ['login_database_volume:/var/lib/mysql']
volumes: { api_database_volume: {}, login_database_volume: {} }
