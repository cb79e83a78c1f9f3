"""Row digests of an SQLite file, as `digestModule` in database.ts describes. It opens a copy, so the application never sees a lock."""

import os
import shutil
import sqlite3
import tempfile
import time
from contextlib import closing, suppress
from hashlib import sha256

MAGIC = b"SQLite format 3\0"
SUFFIXES = ("-wal", "-shm", "-journal")
COPY_SECONDS = 10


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
    return sha256(ascii([f"{one:.13g}" if isinstance(one, float) else one for one in values]).encode()).hexdigest()[:32]


def read_table(database, name):
    quoted = '"' + name.replace('"', '""') + '"'
    columns = database.execute(f"PRAGMA table_xinfo({quoted})").fetchall()
    stored = [column for column in columns if not column[6]]
    primary = [index for index, column in enumerate(stored) if column[5]]
    selected = ", ".join('"' + column[1].replace('"', '""') + '"' for column in stored)
    yield {"kind": "table", "name": name}
    yield {"kind": "object", "name": f"columns of {name}", "value": digest(columns)}
    for row in database.execute(f"SELECT {selected} FROM {quoted} NOT INDEXED"):
        yield {"kind": "row", "name": name, "key": digest([row[index] for index in primary] or row), "value": digest(row)}


def read_database(database):
    database.text_factory = lambda text: text.decode(errors="surrogateescape")
    for kind, name, table, page in database.execute("SELECT type, name, tbl_name, rootpage FROM sqlite_master").fetchall():
        if name == "sqlite_sequence":
            for owner, value in database.execute("SELECT name, max(CAST(seq AS INTEGER)) FROM sqlite_sequence WHERE seq > 0 GROUP BY 1"):
                yield {"kind": "counter", "name": f"sequence of {owner}", "value": str(value)}
        elif name.startswith("sqlite_"):
            continue
        # A virtual table has no page: its rows are in shadow tables.
        elif kind == "table" and page:
            yield from read_table(database, name)
        else:
            yield {"kind": "object", "name": f"{kind} {name}" + ("" if name == table else f" of {table}")}


def digests(path):
    with tempfile.TemporaryDirectory() as directory:
        copy = os.path.join(directory, "copy")
        copy_consistently(path, copy)
        try:
            with closing(sqlite3.connect(copy)) as database:
                yield from read_database(database)
        except sqlite3.Error as error:
            raise ValueError(str(error)) from error
