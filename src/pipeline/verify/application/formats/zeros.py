# Judges a file that begins with zeros, as a copy leaves it that has made room for the content and never written it.
import errno
import os
from typing import BinaryIO

from names import claimed_kind, is_piece, is_text, may_be_zeros
from verdict import UNRECOGNISED, Verdict, zeros

# Smaller files of no known format are counters and flags, for which zero is a value. In bytes.
SMALLEST = 64
SMALLEST_OF_FORMAT = 8
# A tar without entries is only its end: two blocks, or a record of twenty.
EMPTY_TARS = (1024, 10240)
CHUNK = 1 << 18


def check_zeros(file: BinaryIO, path: bytes) -> Verdict:
    size = os.fstat(file.fileno()).st_size
    if claimed_kind(path) is not None:
        is_empty_tar = path.endswith(b".tar") and size in EMPTY_TARS and is_all_zeros(file)
        return UNRECOGNISED if size < SMALLEST_OF_FORMAT or is_empty_tar else zeros("begins with zeros")
    is_usual = size < SMALLEST_OF_FORMAT if is_text(path) else size < SMALLEST or may_be_zeros(path) or is_piece(path)
    return zeros("has only zeros") if not is_usual and is_all_zeros(file) else UNRECOGNISED


def is_all_zeros(file: BinaryIO) -> bool:
    """Skips the holes of a sparse file."""
    offset = 0
    while True:
        try:
            offset = os.lseek(file.fileno(), offset, os.SEEK_DATA)
        except OSError as error:
            if error.errno == errno.ENXIO:
                return True
            raise
        chunk = os.pread(file.fileno(), CHUNK, offset)
        if chunk != bytes(len(chunk)):
            return False
        if not chunk:
            return True
        offset += len(chunk)
