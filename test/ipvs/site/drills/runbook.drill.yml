stack: { site: ../stack.yml }
from: { directory: ../backup }
restore:
  /srv/backup/pages: { files: /pages }
runbook:
  run: ../restore.sh
  place: { /opt/site/stack.yml: ../stack.yml }
expect:
  - { http: ':8080/', contains: Welcome }
