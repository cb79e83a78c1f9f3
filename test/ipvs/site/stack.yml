# Two tasks behind a virtual IP and a port of the routing mesh, which are Swarm's defaults.
services:
  web:
    image: python:3.13-slim
    init: true
    command: python3 -m http.server 8080 --directory /pages
    ports: ['8080:8080']
    volumes: ['pages:/pages']
    deploy: { replicas: 2 }
volumes: { pages: {} }
