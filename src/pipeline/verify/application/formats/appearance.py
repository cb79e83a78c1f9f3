# Classifies a file by its name and first bytes, without checking the rest: is its format recognised, and if not, does it look encrypted?
import re
from enum import Enum, auto

from names import is_piece, is_text, promised_kind
from signatures import START, format_of

# Bytes to read. Encrypted data may follow a readable header.
HEAD = 4096
# Fewer bytes say nothing about randomness.
SHORTEST = 32
# Formats that have no check, and whose compressed data would look encrypted: audio, video, pictures, fonts, LZ4, Snappy and Parquet.
UNCHECKED = re.compile(
    rb"""ID3[\2-\4] | \xff[\xfb\xf3\xf1] | fLaC | OggS | RIFF | \x1a\x45\xdf\xa3 | G.{187}G.{187}G
    | \xff\x0a | \0\0\0\x0c(JXL|jP) | \0\0\x01\0 | 8BPS | <svg | wOF[F2] | \x04\x22\x4d\x18 | \xff\x06\0\0sNaPpY | PAR1""",
    re.VERBOSE | re.DOTALL,
)
CONTROL = re.compile(rb"[\0-\x06\x0e-\x1a\x1c-\x1f]")


class Appearance(Enum):
    RECOGNISED = auto()
    RANDOM = auto()
    # Its extension promises a signature that it lacks.
    MISNAMED = auto()
    UNKNOWN = auto()


def is_named_text(start: bytes, path: bytes) -> bool:
    return bool(start) and is_text(path) and not CONTROL.search(start)


def appearance_of(head: bytes, path: bytes) -> Appearance:
    start = head[:START]
    # Zeros have their own check. Brotli has no signature.
    if not any(start) or is_piece(path) or path.endswith(b".br"):
        return Appearance.UNKNOWN
    if format_of(start, path) or is_named_text(start, path):
        return Appearance.RECOGNISED
    # Some of these signatures are so short that encrypted files have them by chance, so they prove no format.
    if UNCHECKED.match(start):
        return Appearance.UNKNOWN
    if is_random(start) or is_random(head[-START:]):
        return Appearance.RANDOM
    return Appearance.UNKNOWN if promised_kind(path) is None else Appearance.MISNAMED


def is_random(data: bytes) -> bool:
    """Compares the number of distinct byte values with that expected of random data."""
    expected = 256 * (1 - (255 / 256) ** len(data))
    return len(data) >= SHORTEST and len(set(data)) >= 0.85 * expected and CONTROL.search(data) is not None
