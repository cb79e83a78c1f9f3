# Checks an SQLite file that the application may have open. It takes no lock, which would make the application's writes fail.
import os
import re
import shutil
import sqlite3
import struct
import tempfile
from collections.abc import Callable
from contextlib import closing
from typing import BinaryIO
from urllib.parse import quote

from verdict import STALE_INDEX, UNKNOWN, WHOLE, Verdict, broken

HEADER = b"SQLite format 3\0"
# The files beside a database that hold a part of it.
LOGS = (b"-wal", b"-journal")
# A database with a log is checked as a copy, in which SQLite can apply the log. In bytes.
LARGEST_COPY = 256 << 20
# What this SQLite lacks, although it calls the file malformed: newer syntax, an extension, a collation.
UNSUPPORTED = re.compile("syntax error|unrecognized token|no such|unknown|unable to validate|unsafe use|out of memory")
# Since 3.44, SQLite compares a full-text index with its table. Applications may index only some rows, and can rebuild the index.
FULL_TEXT = re.compile(r"malformed inverted index for FTS|fts5: ")
# So many complaints are searched for one that is damage.
MOST_LINES = 10_000


def glance(file: BinaryIO) -> Verdict | None:
    """Returns a verdict if the file is shorter than its header says."""
    verdict = while_unchanged(file, check_length)
    return verdict if verdict.is_broken else None


def check(file: BinaryIO) -> Verdict:
    return glance(file) or while_unchanged(file, check_pages)


def check_at_rest(file: BinaryIO) -> Verdict:
    """For a file that no service has opened yet. Only `integrity_check` finds an index that was copied at another time than its table."""
    # SQLite creates and removes both together.
    if os.path.lexists(file.name + b"-shm") and not os.path.lexists(file.name + b"-wal"):
        return broken("has its -shm file, but not the -wal file with the latest changes")
    return glance(file) or check_pages(file, "integrity_check")


def while_unchanged(file: BinaryIO, look: Callable[[BinaryIO], Verdict]) -> Verdict:
    """What is read without a lock seems broken if the application writes meanwhile."""

    def state() -> list[tuple[int, int]]:
        return [(status.st_size, status.st_mtime_ns) for status in map(os.lstat, [file.name, *logs_of(file)])]

    before = state()
    verdict = look(file)
    return UNKNOWN if verdict.is_broken and state() != before else verdict


def logs_of(file: BinaryIO) -> list[bytes]:
    paths = [file.name + ending for ending in LOGS]
    return [path for path in paths if not os.path.islink(path) and os.path.isfile(path) and os.path.getsize(path)]


def size_with_logs(file: BinaryIO) -> int:
    return sum(map(os.path.getsize, [file.name, *logs_of(file)]))


def check_length(file: BinaryIO) -> Verdict:
    """https://www.sqlite.org/fileformat2.html#the_database_header"""
    header = os.pread(file.fileno(), 100, 0)
    if len(header) < 100 or not header.startswith(HEADER):
        return UNKNOWN
    page_size, changes, pages, valid_for = struct.unpack(">16xH6xII60xI4x", header)
    expected = pages * (65536 if page_size == 1 else page_size)
    # Pages that the file lacks may be in its log.
    if changes == valid_for and size_with_logs(file) < expected:
        return broken(f"is cut (expected {expected} bytes, got {os.path.getsize(file.name)})")
    return WHOLE


def check_pages(file: BinaryIO, pragma: str = "quick_check") -> Verdict:
    logs = logs_of(file)
    if logs and size_with_logs(file) <= LARGEST_COPY:
        with tempfile.TemporaryDirectory() as folder:
            copy = os.fsencode(folder) + b"/copy"
            for path in [file.name, *logs]:
                shutil.copyfile(path, copy + path.removeprefix(file.name))
            return run_check(f"file:{quote(copy)}", pragma)
    address = f"file:{quote(os.path.abspath(file.name))}"
    if logs == [file.name + b"-wal"]:
        # Without locks and in exclusive mode, SQLite reads the log in place, and keeps its index in memory.
        return run_check(f"{address}?mode=ro&vfs=unix-none", pragma)
    verdict = run_check(f"{address}?immutable=1", pragma)
    # Without its log, a good database may be in the middle of a change.
    return UNKNOWN if logs and verdict.is_broken else verdict


def run_check(address: str, pragma: str) -> Verdict:
    try:
        with closing(sqlite3.connect(address, uri=True)) as database:
            database.text_factory = lambda text: text.decode(errors="replace")
            database.execute("PRAGMA locking_mode = EXCLUSIVE")
            database.executescript("PRAGMA trusted_schema = OFF; PRAGMA ignore_check_constraints = ON; PRAGMA synchronous = OFF")
            said = database.execute(f"PRAGMA {pragma}(1)").fetchone()[0]
            if said != "ok" and (FULL_TEXT.match(said) or is_of_computed_index(database, said)):
                lines = [line for (line,) in database.execute(f"PRAGMA {pragma}({MOST_LINES})") if not is_of_computed_index(database, line)]
                said = next((line for line in lines if not FULL_TEXT.match(line)), None if lines else "ok")
    except sqlite3.DatabaseError as error:
        if error.sqlite_errorcode & 0xFF not in (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB):
            return UNKNOWN
        said = str(error)
    if said is None:
        return STALE_INDEX
    if said == "ok":
        return WHOLE
    return UNKNOWN if UNSUPPORTED.search(said) else broken(f"{pragma}: {said.splitlines()[-1]}")


def is_of_computed_index(database: sqlite3.Connection, complaint: str) -> bool:
    """An application may replace functions such as `lower`. This SQLite then computes other entries for an index that calls them."""
    found = re.fullmatch(r"(?:row \d+ missing from|wrong # of entries in) index (.+)", complaint)
    query = """SELECT 1 FROM sqlite_master, pragma_index_list(tbl_name) AS list, pragma_index_xinfo(list.name) AS keys
        WHERE sqlite_master.name = ?1 AND list.name = ?1 AND (list.partial OR keys.cid = -2)"""
    return found is not None and database.execute(query, [found[1]]).fetchone() is not None
