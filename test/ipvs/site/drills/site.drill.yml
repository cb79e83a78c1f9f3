stack: { site: ../stack.yml }
from: { directory: ../backup }
restore:
  pages: { files: /pages }
expect:
  - { http: 'web:8080/', contains: Welcome }
