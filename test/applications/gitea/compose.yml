# Gitea on Postgres, with its data in folders of the project.
services:
  server:
    image: gitea/gitea:1.25
    container_name: gitea
    restart: always
    environment:
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=gitea
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=db-secret
    volumes:
      - ./gitea:/data
    ports:
      - 3000:3000
      - 222:22
    depends_on:
      - db
  db:
    image: postgres:17
    restart: always
    environment:
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=db-secret
      - POSTGRES_DB=gitea
    volumes:
      - ./postgres:/var/lib/postgresql/data
