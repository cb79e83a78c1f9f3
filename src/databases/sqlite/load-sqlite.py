# Writes the SQLite database on standard input, a file or its dump as SQL, to the path in the volume, and checks it there.
# Before a file come so many bytes of its log (-wal), which has the last changes.
import hashlib
import json
import os
import re
import shutil
import sqlite3
import stat
import sys

path, kind, log = sys.argv[1], sys.argv[2], int(sys.argv[3])
directory = os.path.dirname(path)
missing = directory
while not os.path.exists(missing):
    missing = os.path.dirname(missing)
owner = os.stat(missing)
os.makedirs(directory, exist_ok=True)
part = path + ".part"
# Reasons to list.
MOST = 100
# The exit code if SQLite refuses the data. Any other failure is one of this program.
REFUSED = 3
# Since 3.44, SQLite compares a full-text index with its table. Applications may index only some rows, and can rebuild the index.
FULL_TEXT = re.compile(r"malformed inverted index for FTS|fts5: ")


def reason(error):
    """A syntax error quotes what is there, which may be a value. An error with several arguments has several reasons."""
    return "\n".join(re.sub('".*"', '"…"', str(one), flags=re.DOTALL) for one in error.args)


def run(database):
    """Runs the dump as the sqlite3 program does, also after a statement that fails. A complete dump ends its transaction."""
    if not database.execute("SELECT count(*) FROM pragma_function_list WHERE name = 'unistr'").fetchone()[0]:
        # Newer programs write control characters with it.
        database.create_function("unistr", 1, unistr, deterministic=True)
    cursor = database.cursor()
    failed = {}
    statement = ""
    for line in sys.stdin:
        # The program drops this character, too.
        statement += line.replace("\r\n", "\n")
        if ";" in line and sqlite3.complete_statement(statement):
            execute(cursor, statement, failed)
            statement = ""
    execute(cursor, statement, failed)
    cursor.close()
    if database.in_transaction:
        raise sqlite3.DatabaseError("the dump ends too early: it has no COMMIT")
    if failed:
        # The last line is taken as the reason.
        raise sqlite3.DatabaseError(*reversed(failed))


def execute(cursor, statements, failed):
    """Keeps the reason of what fails. Most of the time, there is one statement."""
    while statements:
        one, statements = statements, ""
        try:
            cursor.execute(one)
        except (sqlite3.Error, sqlite3.Warning) as error:
            if "one statement at a time" in str(error):
                end = one.index(";") + 1
                while not sqlite3.complete_statement(one[:end]):
                    end = one.index(";", end) + 1
                execute(cursor, one[:end], failed)
                statements = one[end:]
            elif len(failed) < MOST:
                failed[reason(error)] = None


def unistr(text):
    """Replaces hexadecimal codes, and two backslashes by one."""
    codes = r"\\(?:([0-9A-Fa-f]{4})|\+([0-9A-Fa-f]{6})|u([0-9A-Fa-f]{4})|U([0-9A-Fa-f]{8})|\\)"
    return text and re.sub(codes, lambda found: chr(int(next(filter(None, found.groups()), "5c"), 16)), text)


def check(database):
    """Raises the first damage, and returns whether a full-text index differs from its table."""
    found = database.execute("PRAGMA integrity_check(1)").fetchone()[0]
    if found == "ok":
        return False
    if FULL_TEXT.match(found):
        found = next((line for (line,) in database.execute("PRAGMA integrity_check") if not FULL_TEXT.match(line)), None)
    if found is not None:
        raise sqlite3.DatabaseError(found)
    return True


def read(database):
    """Returns the rows of each table, and a hash of each definition, that of a table without its name, which may change."""
    index_differs = check(database)
    tables, definitions = {}, {}
    objects = database.execute("SELECT type, name, tbl_name, sql FROM sqlite_master WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite_%'")
    for kind, name, table, sql in objects.fetchall():
        label = f"view {name}" if kind == "view" else f"{kind} {name} of {table}"
        if kind == "table":
            quoted = name.replace('"', '""')
            tables[name] = database.execute(f'SELECT count(*) FROM "{quoted}"').fetchone()[0]
            label, sql = f"columns of {name}", sql[sql.find("(") :]
        definitions[label] = hashlib.sha256(sql.encode()).hexdigest()[:12]
    if not tables:
        raise sqlite3.DatabaseError("the dump has no table")
    return {"tables": tables, "definitions": definitions, "fullTextDiffers": index_differs}


def give_access():
    """The file gets the owner, mode and attributes of the one that it replaces. Otherwise, whoever may replace it may also write to it."""
    if directory != missing:
        os.chown(directory, owner.st_uid, owner.st_gid)
    if os.path.isfile(path) and not os.path.islink(path):
        replaced = os.stat(path)
        os.chown(part, replaced.st_uid, replaced.st_gid)
        shutil.copystat(path, part)
        os.utime(part)
    else:
        os.chown(part, owner.st_uid, owner.st_gid)
        if not owner.st_mode & stat.S_ISVTX:
            os.chmod(part, stat.S_IMODE(os.stat(part).st_mode) | owner.st_mode & 0o022)


def remove_temporary_files():
    for name in [part, part + "-journal", part + "-wal", part + "-shm"]:
        if os.path.lexists(name):
            os.remove(name)


try:
    # The backup may have restored symlinks with these names.
    remove_temporary_files()
    if kind == "sqlite":
        with open(part + "-wal", "wb") as file:
            file.write(sys.stdin.buffer.read(log))
        with open(part, "wb") as file:
            shutil.copyfileobj(sys.stdin.buffer, file, 1 << 20)
    # No statement of a dump is repeated, so a cache of statements only costs time.
    database = sqlite3.connect(part, isolation_level=None, cached_statements=0)
    if kind == "sql":
        run(database)
        # A dump writes virtual tables into the schema, which only a new connection reads.
        database.close()
        database = sqlite3.connect(part)
    contents = read(database)
    database.close()
    give_access()
    os.replace(part, path)
    # All of it is in the file: the log of another one, as a copy of the volume has it, would be applied again.
    for name in [path + "-wal", path + "-shm", path + "-journal"]:
        if os.path.lexists(name):
            os.remove(name)
    print(json.dumps(contents))
except (sqlite3.Error, UnicodeError) as error:
    print(reason(error), file=sys.stderr)
    sys.exit(REFUSED)
finally:
    remove_temporary_files()
