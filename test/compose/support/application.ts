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
