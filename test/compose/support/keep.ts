// A project, a stack and a runbook whose application requires a token. The drill of the stack has the wrong one.
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { type Project, PYTHON } from './projects.ts';

export const TOKENS = { right: 'c0ffee4711tulip', wrong: 'decade0815daisy' };

/** Serves /media. Below /private, it wants the token that the backup has, and it logs what came. */
const APP = `
import http.server, os
class Page(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        print(self.headers, flush=True)
        known = os.path.exists("token") and "Bearer " + open("token").read()
        if self.path.startswith("/private") and self.headers["Authorization"] != known:
            return self.send_error(401, "not accepted: %s" % self.headers["Authorization"])
        super().do_GET()
os.chdir("/media")
http.server.ThreadingHTTPServer(("", 8080), Page).serve_forever()
`;
const app = { image: PYTHON, init: true, command: ['python', '-c', APP], volumes: ['media:/media'] };
const compose = (port: string, more: object = {}): object => ({
  services: { web: { ...app, ports: [port] }, ...more },
  volumes: { media: null },
});
const backup = { 'media/1.txt': 'note 1', 'media/private/2.txt': 'note 2', 'media/token': TOKENS.right };
const asking = (env: string): Partial<BackupDrillInput> => ({
  restore: { media: { files: '/media' } },
  expect: [{ http: 'web:8080/private/2.txt', headers: { Authorization: { prefix: 'Bearer', env } } }],
});
const RUNBOOK = `set -e
cd /srv/by-hand
docker compose create
docker run --rm -v by-hand_media:/media -v /srv/backup:/backup ${PYTHON} cp -a /backup/. /media
docker compose up -d
`;

const behindProxy = { ...app, labels: { 'traefik.http.services.admin.loadbalancer.server.port': '8080' } };

export const KEPT = {
  project: {
    files: { 'compose.yml': compose('127.0.0.1:18080:8080', { admin: behindProxy, inner: app }) },
    backup,
    drill: asking('RIGHT'),
  },
  stack: {
    files: { 'stack.yml': compose('18080:8080') },
    backup,
    drill: { stack: { stack: '../stack/stack.yml' }, ...asking('WRONG') },
  },
  'by-hand': {
    files: { 'compose.yml': compose('18080:8080'), 'restore.sh': RUNBOOK },
    backup,
    drill: {
      ...asking('RIGHT'),
      restore: { '/srv/backup': { files: '/media' } },
      runbook: { run: '../by-hand/restore.sh', place: { '/srv/by-hand': '../by-hand' } },
    },
  },
} satisfies Record<string, Project>;
