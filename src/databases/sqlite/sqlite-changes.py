"""Changes SQLite files that an application may have open, as `changeProgram` in database.ts describes."""

import sqlite3
import sys
from contextlib import closing, suppress
from urllib.parse import quote

MARKER_TABLE = "swarm_drill_markers"


def mark(database, marker, removed):
    database.execute(f"CREATE TABLE IF NOT EXISTS {MARKER_TABLE} (id TEXT)")
    database.execute(f"INSERT INTO {MARKER_TABLE} VALUES (?)", [marker])
    database.execute(f"DELETE FROM {MARKER_TABLE} WHERE id = ?", [removed])


def delete_rows(database):
    tables = "SELECT name FROM pragma_table_list WHERE schema = 'main' AND type = 'table' AND name NOT LIKE 'sqlite%'"
    for (name,) in database.execute(tables).fetchall():
        # A trigger or an index may need a function of the application.
        with suppress(sqlite3.Error):
            database.execute('DELETE FROM "{}"'.format(name.replace('"', '""')))


change, count = {"mark": (mark, 2), "delete-rows": (delete_rows, 0)}[sys.argv[1]]
for path in sys.argv[2 + count :]:
    # A file that is missing, encrypted or locked for good stays as it is.
    with suppress(sqlite3.Error), closing(sqlite3.connect(f"file:{quote(path)}?mode=rw", uri=True, timeout=5)) as connection, connection:
        change(connection, *sys.argv[2 : 2 + count])
