# Plays another homeserver, so that Synapse fills its cache of remote media. It has only the legacy download endpoint.
import ssl
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path


class Media(BaseHTTPRequestHandler):
    def do_GET(self):
        found = self.path.startswith("/_matrix/media/")
        body = Path("/tmp/remote.png").read_bytes() if found else b'{"errcode": "M_UNRECOGNIZED"}'
        self.send_response(200 if found else 404)
        self.send_header("Content-Type", "image/png" if found else "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
tls.load_cert_chain("/tmp/remote.crt", "/tmp/remote.key")
server = HTTPServer(("127.0.0.1", 8448), Media)
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
