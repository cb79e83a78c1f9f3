"""The shop: serves its media files. Simulated visitors keep changing the access log and the sessions table."""

import contextlib
import http.server
import os
import pathlib
import threading
import time
import uuid

import psycopg2

PASSWORD = pathlib.Path("/run/secrets/db_password").read_text().strip()
VISIT = """
    insert into sessions values (%s, now(), now());
    update sessions set seen = now() where id = (select min(id) from sessions);
    delete from sessions where started < now() - interval '3 seconds';
"""


def visit(connection):
    session = uuid.uuid4().hex
    with connection, connection.cursor() as cursor:
        cursor.execute(VISIT, [session])
    with open("log/access.log", "a") as log:
        print(time.ctime(), session, "GET /", file=log)


def simulate_visitors():
    while True:
        try:
            with contextlib.closing(psycopg2.connect(host="db", user="shop", password=PASSWORD)) as connection:
                while True:
                    visit(connection)
                    time.sleep(0.3)
        except psycopg2.Error:
            time.sleep(1)


os.chdir("/media")
os.makedirs("log", exist_ok=True)
threading.Thread(target=simulate_visitors, daemon=True).start()
http.server.ThreadingHTTPServer(("", 8080), http.server.SimpleHTTPRequestHandler).serve_forever()
