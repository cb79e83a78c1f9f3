name: gitea
services:
  server:
    image: gitea/gitea:1.25
    restart: always
    environment:
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=gitea
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=test-db-password
      - GITEA__security__INSTALL_LOCK=true
      - GITEA__repository__ENABLE_PUSH_CREATE_USER=true
      - GITEA__repository__DEFAULT_PUSH_CREATE_PRIVATE=false
    volumes:
      - ./data:/data
      - ./scripts:/scripts:ro
    ports:
      - 3000:3000
    healthcheck:
      test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/3000']
      interval: 3s
      start_period: 3m
    depends_on:
      - db
  db:
    image: postgres:17
    restart: always
    environment:
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=test-db-password
    volumes:
      - ./postgres:/var/lib/postgresql/data
