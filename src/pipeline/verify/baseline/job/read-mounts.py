"""Prints a JSON line for every file of some mounts, and for every row of the database files among them. See read-mounts.ts.

Unlike ../files/manifest.py, it expects files to change and vanish while it reads.
"""

import json
import os
import stat
import sys
from contextlib import suppress
from hashlib import file_digest
from types import ModuleType


def load(source):
    module = ModuleType("database")
    exec(source, module.__dict__)
    return module


REQUEST = json.load(sys.stdin.buffer)
DATABASES = [load(source) for source in REQUEST["modules"]]


def emit(**line):
    print(json.dumps(line))


def database_of(path):
    if os.path.islink(path) or not os.path.isfile(path):
        return None
    with open(path, "rb") as file:
        head = file.read(64)
    return next((one for one in DATABASES if head.startswith(one.MAGIC)), None)


def is_auxiliary(path):
    return any(path.endswith(suffix) and database_of(path.removesuffix(suffix)) is one for one in DATABASES for suffix in one.SUFFIXES)


def read_database(mount, name, digests):
    try:
        for item in digests:
            emit(mount=mount, database=name, item=item)
    except ValueError as error:
        emit(mount=mount, database=name, error=str(error))


def describe(mount, path, name):
    """Returns None for what has no data of its own, such as a socket."""
    seen = os.lstat(path)
    access = [seen.st_uid, seen.st_gid, stat.S_IMODE(seen.st_mode)]
    # Not ctime: a job changes it by creating hard links, and an entrypoint by running chown.
    item = {"kind": "file", "name": name, "version": str(seen.st_mtime_ns)}
    if stat.S_ISDIR(seen.st_mode):
        return {"kind": "directory", "name": name, "access": access}
    if stat.S_ISLNK(seen.st_mode):
        return {**item, "value": "symlink to " + os.readlink(path)}
    if not stat.S_ISREG(seen.st_mode) or is_auxiliary(path):
        return None
    if database := database_of(path):
        read_database(mount, name, database.digests(path))
        return {"kind": "file", "name": name, "value": "database"}
    with open(path, "rb") as file:
        return {**item, "value": file_digest(file, "sha256").hexdigest()[:32], "access": access}


def read_mount(mount, root, excluded):
    waiting = os.listdir(root) if os.path.isdir(root) else ["."]
    while waiting:
        name = waiting.pop()
        path = os.path.normpath(os.path.join(root, name))
        with suppress(FileNotFoundError, NotADirectoryError):
            if name.startswith(REQUEST["markerPrefix"]) and stat.S_ISREG(os.lstat(path).st_mode):
                with open(path, errors="replace") as file:
                    for marker in file.read().split():
                        emit(mount=mount, item={"kind": "marker", "name": marker, "key": name.removeprefix(REQUEST["markerPrefix"])})
            elif name in excluded or os.path.basename(name).startswith(REQUEST["markerPrefix"]):
                continue
            elif item := describe(mount, path, name):
                emit(mount=mount, item=item)
                if item["kind"] == "directory":
                    waiting += [f"{name}/{child}" for child in os.listdir(path)]


for index, one in enumerate(REQUEST["mounts"]):
    read_mount(index, one["root"], set(one["excluded"]))
