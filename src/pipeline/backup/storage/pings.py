"""Answers every request with 200, over HTTP and HTTPS on one port, and appends it to a file: `<port> <file>`."""

import json
import socket
import ssl
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

port, log = sys.argv[1:]
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("/run/tls.crt", "/run/tls.key")
HANDSHAKE = b"\x16"


class Handler(BaseHTTPRequestHandler):
    # For `Expect: 100-continue`.
    protocol_version = "HTTP/1.1"

    def setup(self) -> None:
        if self.request.recv(1, socket.MSG_PEEK) == HANDSHAKE:
            self.request = tls.wrap_socket(self.request, server_side=True)
        super().setup()

    def answer(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with open(log, "a") as file:
            file.write(json.dumps({"method": self.command, "host": self.headers.get("Host", ""), "target": self.path}) + "\n")
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else b"OK")

    do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = answer  # noqa: N815 - the names of http.server

    def log_message(self, *_words: object) -> None:
        """The address of a ping is its secret."""


server = ThreadingHTTPServer(("", int(port)), Handler)
open(log, "a").close()
server.serve_forever()
