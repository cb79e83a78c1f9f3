# DokuWiki, which has no database: everything is in one volume.
services:
  dokuwiki:
    image: dokuwiki/dokuwiki:stable
    restart: unless-stopped
    ports:
      - 8080:8080
    volumes:
      - storage:/storage
volumes:
  storage:
