# Checks formats that say how long they are, which shows a cut without a decoder: WebP, HEIC, AVIF, MP4 and 7z.
import os
import struct
from typing import BinaryIO

from verdict import UNKNOWN, WHOLE, Verdict, broken

# Cameras append data of their own, so the length of any other box proves nothing.
NEEDED_BOXES = (b"mdat", b"moov", b"moof", b"meta")


def size_of(file: BinaryIO) -> int:
    return os.fstat(file.fileno()).st_size


def end_of(file: BinaryIO, size: int) -> bytes:
    return os.pread(file.fileno(), size, max(size_of(file) - size, 0))


def check_length(file: BinaryIO, expected: int) -> Verdict:
    size = size_of(file)
    return WHOLE if size >= expected else broken(f"is cut (expected at least {expected} bytes, got {size})")


def check_webp(file: BinaryIO) -> Verdict:
    # Some writers count a byte of padding that they don't write.
    return check_length(file, struct.unpack("<4xI", file.read(8))[0] + 7)


def check_7z(file: BinaryIO) -> Verdict:
    header = file.read(32)
    return check_length(file, 32 + (sum(struct.unpack("<12xQQ4x", header)) if len(header) == 32 else 0))


def check_boxes(file: BinaryIO) -> Verdict:
    """Follows the boxes at the top of an ISO media file (ISO/IEC 14496-12)."""
    offset, size = 0, size_of(file)
    while offset + 16 <= size:
        length, name, long_length = struct.unpack(">I4sQ", os.pread(file.fileno(), 16, offset))
        length = long_length if length == 1 else length
        if length < 8:
            # A length of 0 means "to the end", wherever that was.
            return UNKNOWN if name in NEEDED_BOXES else WHOLE
        offset += length
        if offset > size and name in NEEDED_BOXES:
            return check_length(file, offset)
    return WHOLE
