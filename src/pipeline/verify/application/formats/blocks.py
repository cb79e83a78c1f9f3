# Recognises the first block of a file that an application stores in blocks. It has a signature, so a checker calls it truncated.
import hashlib
import os
import re
from typing import BinaryIO

from names import claimed_kind

ALGORITHMS = ("sha1", "sha256", "md5", "sha512", "blake2b")
# Some stores shorten the hash. In hexadecimal digits.
SHORTEST_HASH = 32
# Longer than a UUID.
HASH = re.compile(rb"[0-9a-f]{40}")
MIB = 1 << 20


def is_block(file: BinaryIO, path: bytes) -> bool:
    """A hash in the path must match the contents, which proves them unchanged. Without one, a block has a fixed size."""
    if claimed_kind(path) is not None:
        return False
    name = path.replace(b"/", b"").lower()
    if not HASH.search(name) and os.fstat(file.fileno()).st_size % MIB == 0:
        return True
    may_be_hash = re.search(rb"[0-9a-f]{%d}" % SHORTEST_HASH, name) is not None
    return may_be_hash and any(hash_of(file, algorithm)[:SHORTEST_HASH] in name for algorithm in ALGORITHMS)


def hash_of(file: BinaryIO, algorithm: str) -> bytes:
    file.seek(0)
    return hashlib.file_digest(file, algorithm).hexdigest().encode()
