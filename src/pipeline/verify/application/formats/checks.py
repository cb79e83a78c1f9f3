# Chooses the check for one file of the listing: zeros first, then the format that its first bytes show.
import os
import stat
from importlib import import_module
from typing import BinaryIO

from appearance import is_named_text
from blocks import is_block
from listing import Listing
from names import claimed_kind, is_piece
from signatures import START, format_of
from verdict import BLOCK, UNKNOWN, UNRECOGNISED, WAITING, WHOLE, Kind, Verdict
from zeros import check_zeros


def glance(listing: Listing, index: int) -> tuple[Kind, Verdict]:
    """Looks for what shows at once in a repository or database of any size. One that shows nothing goes on waiting."""
    kind, path = Kind(listing.kinds[index]), listing.path(index)
    if kind == Kind.REPOSITORIES:
        return kind, import_module("repositories").glance(path) or WAITING
    with open_plain(path) as file:
        return kind, import_module("databases").glance(file) or WAITING


def read(listing: Listing, index: int) -> tuple[Kind, Verdict]:
    path = listing.path(index)
    if listing.kinds[index] == Kind.REPOSITORIES:
        return Kind.REPOSITORIES, import_module("repositories").check(path)
    with open_plain(path) as file:
        kind, verdict = read_file(file, path)
        is_rewritten = verdict.is_broken and os.fstat(file.fileno()).st_mtime > listing.written_since
        # A database may be in use; its own check looks for changes meanwhile.
        return kind, UNKNOWN if is_rewritten and kind != Kind.DATABASES else verdict


def read_file(file: BinaryIO, path: bytes) -> tuple[Kind, Verdict]:
    start = file.read(START)
    if start and not any(start):
        verdict = check_zeros(file, path)
        return (verdict.is_broken and claimed_kind(path)) or Kind.OTHER_FILES, verdict
    found = format_of(start, path)
    if found is None or is_piece(path):
        return Kind.OTHER_FILES, WHOLE if is_named_text(start, path) else UNRECOGNISED
    if not found.check:
        return found.kind, WHOLE
    file.seek(0)
    # Most volumes need few of the libraries, and importing them all takes longer than reading a small one.
    module, function = found.check.split(".")
    try:
        verdict = getattr(import_module(module), function)(file)
    except Exception:
        return found.kind, UNKNOWN
    return found.kind, BLOCK if verdict.is_broken and is_block(file, path) else verdict


def open_plain(path: bytes) -> BinaryIO:
    """The application may have put a link or a pipe in the place of the file that was listed."""
    if not stat.S_ISREG(os.lstat(path).st_mode):
        raise OSError("not a plain file")
    return open(path, "rb", opener=lambda name, flags: os.open(name, flags | os.O_NOFOLLOW | os.O_NONBLOCK))
