#!/bin/sh
# Creates a reader with a category and two subscriptions, through the API.
set -eu
api() {
  curl --fail-with-body --silent --show-error --user "$1" --data-binary @- "http://localhost:8080/v1/$2"
}
echo '{ "username": "ada", "password": "reads-a-lot" }' | api "admin:$(cat /run/secrets/admin_password)" users
api ada:reads-a-lot import <<'OPML'
<opml version="2.0"><body><outline text="News">
  <outline text="Harbour" xmlUrl="https://harbour.example/feed"/>
  <outline text="Orchard" xmlUrl="https://orchard.example/feed"/>
</outline></body></opml>
OPML
