"""Rows and definitions of an SQLite file, as `digestModule` in database.ts describes.
It opens a copy, so the application never sees a lock."""

import os
import re
import shutil
import sqlite3
import tempfile
import time
from contextlib import closing, suppress
from hashlib import sha256
from json import dumps

MAGIC = b"SQLite format 3\0"
SUFFIXES = ("-wal", "-shm", "-journal")
COPY_SECONDS = 10
MARKER_TABLE = "swarm_drill_markers"


def state(path):
    """Appending to the log does not spoil a copy. A checkpoint does, and so does a restart of the log, which changes its header."""
    header = b""
    with suppress(FileNotFoundError), open(path + "-wal", "rb") as log:
        header = log.read(32)
    with open(path, "rb") as file:
        seen = os.fstat(file.fileno())
        return seen.st_mtime_ns, seen.st_size, file.read(100), header


def copy_consistently(path, copy):
    deadline = time.monotonic() + COPY_SECONDS
    while time.monotonic() < deadline:
        before = state(path)
        for suffix in ("", "-journal", "-wal"):
            with suppress(FileNotFoundError):
                os.remove(copy + suffix)
            with suppress(FileNotFoundError):
                shutil.copyfile(path + suffix, copy + suffix)
        if state(path) == before:
            return
    raise ValueError("it changed during every attempt to copy it")


def digest(values):
    # A dump as SQL may change the last bit of a float.
    return sha256(ascii([f"{one:.13g}" if isinstance(one, float) else one for one in values]).encode()).hexdigest()[:16]


def quote(name):
    return '"' + name.replace('"', '""') + '"'


def read_table(database, name, own):
    stored = [column for column in database.execute(f"PRAGMA table_xinfo({quote(name)})") if not column[6]]
    primary = [index for index, column in enumerate(stored) if column[5]]
    yield dumps(["table", name])
    for row in database.execute(f"SELECT {', '.join(quote(column[1]) for column in stored)} FROM {quote(name)} NOT INDEXED"):
        if own and any(isinstance(one, str) and own.search(one) for one in row):
            yield "-"
        else:
            yield (digest([row[index] for index in primary]) if primary else "") + digest(row)


# A comment, or else a token: a text, a quoted name, a word or a sign.
TOKEN = re.compile(r"""--[^\n]*|/\*.*?(?:\*/|\Z)|('(?:[^']|'')*'|"(?:[^"]|"")*"|`[^`]*`|\[[^\]]*\]|\w+|\S)""", re.DOTALL)


def define(name, sql, part_of=()):
    """A dump may end a comment in another way, and quote a name in another way."""
    tokens = (token[1:-1] if token[0] in '"`[' else token for token in TOKEN.findall(sql) if token)
    return dumps(["definition", name, sql, " ".join(tokens), part_of])


def read_database(database, own):
    database.text_factory = lambda text: text.decode(errors="surrogateescape")
    # Applications keep the version of their schema here.
    for pragma in ("user_version", "application_id"):
        yield define(f"PRAGMA {pragma}", str(database.execute(f"PRAGMA {pragma}").fetchone()[0]))
    for kind, name, table, page, sql in database.execute("SELECT type, name, tbl_name, rootpage, sql FROM sqlite_master").fetchall():
        if name == "sqlite_sequence":
            for owner, value in database.execute("SELECT name, max(CAST(seq AS INTEGER)) FROM sqlite_sequence WHERE seq > 0 GROUP BY 1"):
                yield dumps(["counter", f"sequence of {owner}", str(value), f"table {owner}"])
        elif name == MARKER_TABLE:
            yield from (dumps(["marker", one]) for (one,) in database.execute(f"SELECT id FROM {MARKER_TABLE}"))
        elif not name.startswith("sqlite_"):
            yield define(f"{kind} {name}", sql) if name == table else define(f"{kind} {name} of {table}", sql, [f"table {table}"])
            # A virtual table has no page: its rows are in shadow tables.
            if kind == "table" and page:
                yield from read_table(database, name, own)


def lines(path, own):
    with tempfile.TemporaryDirectory() as directory:
        copy = os.path.join(directory, "copy")
        copy_consistently(path, copy)
        try:
            with closing(sqlite3.connect(copy)) as database:
                yield from read_database(database, own and re.compile(own))
        except sqlite3.Error as error:
            raise ValueError(str(error)) from error
        # Closing has applied the log.
        with open(copy, "rb") as file:
            header = file.read(100)
        yield dumps(["changes", int.from_bytes(header[24:28]), int.from_bytes(header[40:44])])
