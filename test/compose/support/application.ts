// A project whose application works or fails depending on its data.
import { type Files, type Project, PYTHON, web } from './projects.ts';

/** What it does depends on the file `mode` among its data. Without data, it works. */
const APP = `
import http.server, os, sys, time
mode = open("/media/mode").read() if os.path.exists("/media/mode") else ""
if mode == "ends":
    time.sleep(4)
    sys.exit(print("the database is of a newer version"))
if mode == "hangs":
    time.sleep(9999)
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        fails = mode == "fails" or (mode == "page" and self.path == "/anna-hunter")
        if fails:
            print("Error: the plugin is not compatible", flush=True)
        self.send_response(500 if fails else 200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b"<a href=/anna-hunter>a page</a>")
    def log_message(self, *said): pass
http.server.ThreadingHTTPServer(("", 3000), Page).serve_forever()
`;

export const app = {
  image: PYTHON,
  init: true,
  command: ['python', '-c', APP],
  volumes: ['media:/media'],
  ports: ['3000:3000'],
};
export const files = { ...web, volumes: ['media:/media'] };
export const NOTE = { http: 'files:8080/note.txt', contains: 'a note' };

export const project = (mode: string, more: Files = {}): Project => ({
  files: {
    'compose.yml': { services: { app: { ...app, restart: 'always' }, files }, volumes: { media: null } },
  },
  backup: { 'media/note.txt': 'a note', 'media/mode': mode, ...more },
  drill: { restore: { media: { files: '/media' } }, expect: [NOTE], rto: '50s' },
});

/** The application with a volume of its own. Docker chooses the port of the host. */
export const appWith = (volume: string) => ({
  ...app,
  restart: 'always',
  volumes: [`${volume}:/media`],
  ports: ['3000'],
});

/** Each top directory of the backup is restored into the volume of its name. */
export function withVolumes(services: object, more: Files): Project {
  const backup = { 'media/note.txt': 'a note', ...more };
  const names = [...new Set(Object.keys(backup).map((path) => path.replace(/\/.*/, '')))];
  const volumes = Object.fromEntries(names.map((name) => [name, null]));
  const restore = Object.fromEntries(names.map((name) => [name, { files: `/${name}` }]));
  return { files: { 'compose.yml': { services, volumes } }, backup, drill: { restore, expect: [NOTE] } };
}

export const ONLY_WITH_DATA = { workedBefore: false, worksOnEmptyVolumes: true };
export const FAILING_PAGE = { port: 3000, status: 500, error: 'Error: the plugin is not compatible' };
