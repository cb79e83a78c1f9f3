# Checks archives and compressed files by unpacking them into nothing, a chunk at a time.
import bz2
import gzip
import lzma
import os
import re
import subprocess
import tarfile
import zipfile
import zlib
from typing import BinaryIO

from verdict import UNKNOWN, WHOLE, Verdict, broken

CHUNK = 1 << 18
# The directory of a zip is at its end, and shows a cut. Entries are unpacked only up to so many bytes.
MOST_OF_ZIP = 16 << 20
ENCRYPTED = 1
# Python refuses some zips that other programs read, with other words.
ZIP_DAMAGE = re.compile("not a zip file|Truncated|Bad CRC|Bad magic number")
ZSTD_DAMAGE = re.compile(rb"premature end|corrupt|checksum", re.IGNORECASE)


def drain(stream: BinaryIO) -> None:
    while stream.read(CHUNK):
        pass


def check_zip(file: BinaryIO) -> Verdict:
    try:
        with zipfile.ZipFile(file) as archive:
            left = MOST_OF_ZIP
            for entry in archive.infolist():
                is_usual = entry.compress_type in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED) and not entry.flag_bits & ENCRYPTED
                if is_usual and entry.file_size <= left:
                    left -= entry.file_size
                    with archive.open(entry) as content:
                        drain(content)
    except (EOFError, zlib.error):
        return broken("is a truncated or damaged zip")
    except zipfile.BadZipFile as error:
        return broken("is a truncated or damaged zip") if ZIP_DAMAGE.search(str(error)) else UNKNOWN
    return WHOLE


def check_gzip(file: BinaryIO) -> Verdict:
    try:
        return check_stream(gzip.GzipFile(fileobj=file), "gzip")
    except (gzip.BadGzipFile, zlib.error) as error:
        # Other data follows a whole stream, such as a signature.
        return WHOLE if "Not a gzipped file" in str(error) else broken("is a damaged gzip file")


def check_bzip2(file: BinaryIO) -> Verdict:
    try:
        return check_stream(bz2.BZ2File(file), "bzip2")
    except OSError as error:
        return broken("is a damaged bzip2 file") if "Invalid data stream" in str(error) else UNKNOWN


def check_xz(file: BinaryIO) -> Verdict:
    try:
        return check_stream(lzma.LZMAFile(file, format=lzma.FORMAT_XZ), "xz")
    except lzma.LZMAError as error:
        return broken("is a damaged xz file") if "Corrupt" in str(error) else UNKNOWN


def check_stream(stream: BinaryIO, name: str) -> Verdict:
    try:
        drain(stream)
    except EOFError:
        return broken(f"is a cut {name} file")
    return WHOLE


def check_zstd(file: BinaryIO) -> Verdict:
    # The program reads from the descriptor, whose position is ahead of Python's.
    os.lseek(file.fileno(), 0, os.SEEK_SET)
    result = subprocess.run(["zstd", "--test", "--quiet"], stdin=file, capture_output=True, check=False)
    if result.returncode == 0:
        return WHOLE
    return broken("is a truncated or damaged zstd file") if ZSTD_DAMAGE.search(result.stderr) else UNKNOWN


def check_tar(file: BinaryIO) -> Verdict:
    """Goes from header to header. Python takes a missing header for the end, so the block of zeros there is looked for."""
    try:
        with tarfile.open(fileobj=file, mode="r:") as archive:
            while archive.next():
                # It would keep all headers.
                archive.members.clear()
            end = os.pread(file.fileno(), tarfile.BLOCKSIZE, archive.offset)
    except tarfile.ReadError as error:
        return broken("is a cut tar") if re.search("unexpected end|truncated|empty header", str(error)) else UNKNOWN
    if len(end) < tarfile.BLOCKSIZE:
        return broken("is a cut tar")
    return UNKNOWN if any(end) else WHOLE
