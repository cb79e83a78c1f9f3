# Lists the files and repositories below the working directory, in arrays: there may be millions, and workers share them after a fork.
import os
import re
import zlib
from array import array
from collections.abc import Iterator
from contextlib import suppress

from names import claimed_kind
from verdict import STORES, Kind

# A branch, a commit, or what a bad copy has left of them.
HEAD = re.compile(rb"ref: |[0-9a-f]{40}|\0+$")


class Listing:
    """Each file has a number, which is its index in all arrays. A git folder counts as one file."""

    def __init__(self, left_out: list[str], written_since: float) -> None:
        """`written_since` is in seconds since 1970."""
        self.written_since = written_since
        self.kinds = bytearray()
        self.sizes = array("q")
        self.times = array("d")
        self.hashes = array("I")
        self._paths = bytearray()
        self._starts = array("q", [0])
        skipped = {os.path.normpath(os.fsencode(folder).strip(b"/")) for folder in left_out}
        folders = [b"."]
        while folders:
            folder = folders.pop()
            if folder in skipped:
                continue
            if is_repository(folder):
                self._add(folder, Kind.REPOSITORIES, size_of_folder(folder), 0)
            else:
                self._list(folder, folders)

    def path(self, index: int) -> bytes:
        return bytes(self._paths[self._starts[index] : self._starts[index + 1]])

    def stores(self) -> Iterator[int]:
        return (index for index, kind in enumerate(self.kinds) if kind in STORES)

    def files(self) -> Iterator[int]:
        return (index for index, kind in enumerate(self.kinds) if kind not in STORES)

    def newest_first(self) -> array:
        return array("I", sorted(self.files(), key=self.times.__getitem__, reverse=True))

    def _list(self, folder: bytes, folders: list[bytes]) -> None:
        prefix = b"" if folder == b"." else folder + b"/"
        for entry in entries_of(folder):
            try:
                if entry.is_dir(follow_symlinks=False):
                    folders.append(prefix + entry.name)
                elif entry.is_file(follow_symlinks=False):
                    self._add_file(prefix + entry.name, entry.stat(follow_symlinks=False))
            except OSError:
                # The application has removed it.
                continue

    def _add_file(self, path: bytes, status: os.stat_result) -> None:
        kind = claimed_kind(path) or Kind.OTHER_FILES
        if status.st_mtime <= self.written_since or kind == Kind.DATABASES:
            self._add(path, kind, status.st_size, status.st_mtime)
        elif os.path.lexists(path + b"-wal"):
            self._add(path, Kind.DATABASES, status.st_size, status.st_mtime)

    def _add(self, path: bytes, kind: Kind, size: int, time: float) -> None:
        self.kinds.append(kind)
        self.sizes.append(size)
        self.times.append(time)
        self.hashes.append(zlib.crc32(path))
        self._paths += path
        self._starts.append(len(self._paths))


def entries_of(folder: bytes) -> Iterator[os.DirEntry[bytes]]:
    """Yields nothing for a folder that is gone or can't be read."""
    with suppress(OSError), os.scandir(folder) as entries:
        yield from entries


def entries_below(folder: bytes) -> Iterator[os.DirEntry[bytes]]:
    """Yields all but folders, at any depth. Follows no link."""
    folders = [folder]
    while folders:
        for entry in entries_of(folders.pop()):
            if entry.is_dir(follow_symlinks=False):
                folders.append(entry.path)
            else:
                yield entry


def size_of_folder(folder: bytes) -> int:
    size = 0
    for entry in entries_below(folder):
        with suppress(OSError):
            size += entry.stat(follow_symlinks=False).st_size
    return size


def start_of(path: bytes, size: int) -> bytes:
    """Returns the first bytes of a plain file, and nothing for anything else."""
    if os.path.islink(path) or not os.path.isfile(path):
        return b""
    with suppress(OSError), open(path, "rb") as file:
        return file.read(size)
    return b""


def is_repository(folder: bytes) -> bool:
    """Also knows a git folder that has lost a part, as when a job leaves out empty folders."""

    def has(*names: bytes) -> bool:
        return all(os.path.lexists(os.path.join(folder, name)) for name in names)

    if HEAD.match(start_of(os.path.join(folder, b"HEAD"), 64)):
        return has(b"objects") or has(b"refs", b"config") or (folder.endswith(b".git") and has(b"config"))
    return folder.endswith(b".git") and has(b"objects", b"config")
