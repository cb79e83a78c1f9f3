# Checks pictures with Pillow. One that ends with the end mark of its format is not decoded: that is slow, and shows little but a cut.
import os
import re
import struct
import warnings
from typing import BinaryIO

from lengths import check_length, end_of, size_of
from verdict import UNKNOWN, WHOLE, Verdict, broken

# What Pillow says of damage. It has other words for what it does not support, or has no memory for.
DAMAGE = re.compile("truncated|cannot identify|not enough image data", re.IGNORECASE)
PNG_DAMAGE = re.compile(f"{DAMAGE.pattern}|data stream", re.IGNORECASE)
# The tags of a TIFF with the offsets and lengths of its strips, and of its tiles.
TIFF_PARTS = ((273, 279), (324, 325))
# So many zeros at the end of a JPEG are padding, or stand in place of the picture.
PADDING = 16

warnings.simplefilter("ignore")


def check_jpeg(file: BinaryIO) -> Verdict:
    end = end_of(file, PADDING).rstrip(b"\0")
    if end.endswith(b"\xff\xd9"):
        return WHOLE
    if not end and not has_jpeg_end(file):
        # A decoder takes zeros for pixels.
        return broken("ends with zeros instead of the picture")
    # Phones append a film or notes to a whole picture.
    return decode(file, "JPEG")


def has_jpeg_end(file: BinaryIO) -> bool:
    """Whether an end mark follows the first scan. The segments before it are skipped: they hold a thumbnail, with its own mark."""
    offset = 2
    while len(header := os.pread(file.fileno(), 4, offset)) == 4 and header[0] == 0xFF and header[1] != 0xDA:
        offset += 1 if header[1] == 0xFF else 2 + int.from_bytes(header[2:], "big")
    return b"\xff\xd9" in os.pread(file.fileno(), size_of(file), offset)


def check_png(file: BinaryIO) -> Verdict:
    from PIL import Image

    try:
        Image.open(file, formats=["PNG"]).verify()
    except (OSError, SyntaxError):
        # Viewers forgive a wrong checksum of a comment, and a missing last chunk.
        return decode(file, "PNG", PNG_DAMAGE)
    return WHOLE


def check_gif(file: BinaryIO) -> Verdict:
    return WHOLE if end_of(file, 2) == b"\0;" else decode(file, "GIF")


def check_bmp(file: BinaryIO) -> Verdict:
    return WHOLE if size_of(file) == struct.unpack("<2xI", file.read(6))[0] else decode(file, "BMP")


def check_tiff(file: BinaryIO) -> Verdict:
    """Each page and its pixels have to lie within the file. This holds for the raw files of most cameras, too."""
    from PIL.TiffImagePlugin import ImageFileDirectory_v2

    page = ImageFileDirectory_v2(file.read(8))
    seen: set[int] = set()
    needed = 0
    while page.next and page.next not in seen:
        offset = page.next
        seen.add(offset)
        file.seek(offset)
        entries = int.from_bytes(file.read(2), "little" if page.prefix == b"II" else "big")
        needed = max(needed, offset + 2 + 12 * entries)
        if needed > size_of(file):
            break
        file.seek(offset)
        page.load(file)
        for offsets, lengths in TIFF_PARTS:
            needed = max([needed, *map(sum, zip(page.get(offsets, ()), page.get(lengths, ()), strict=False))])
    return check_length(file, needed)


def decode(file: BinaryIO, name: str, damage: re.Pattern[str] = DAMAGE) -> Verdict:
    from PIL import Image, ImageSequence

    file.seek(0)
    try:
        picture = Image.open(file, formats=[name])
        picture.draft(None, (1, 1))
        # Further frames of a JPEG are previews, which editors drop without a word.
        for frame in [picture] if name == "JPEG" else ImageSequence.Iterator(picture):
            frame.load()
    except (SyntaxError, IndexError, struct.error):
        return broken(f"is a truncated or damaged {name}")
    except (OSError, ValueError) as error:
        return broken(f"is a truncated or damaged {name}") if damage.search(str(error)) else UNKNOWN
    return WHOLE
