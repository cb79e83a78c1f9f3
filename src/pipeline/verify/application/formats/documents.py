# Checks a PDF. One that ends as a PDF does counts as whole, since viewers forgive much that qpdf reports. qpdf judges the others.
import mmap
import re
import subprocess
from typing import BinaryIO

from verdict import UNKNOWN, WHOLE, Verdict, broken

OBJECT = re.compile(rb"\d \d+ obj")
DAMAGE = re.compile(rb"file is damaged|can't find startxref|unable to find trailer|EOF")


def check_pdf(file: BinaryIO) -> Verdict:
    if has_end(file):
        return WHOLE
    command = ["qpdf", "--show-npages", "/dev/stdin"]
    result = subprocess.run(command, stdin=file, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, check=False)
    if result.returncode == 0:
        return WHOLE
    return broken("is a cut PDF") if DAMAGE.search(result.stderr) else UNKNOWN


def has_end(file: BinaryIO) -> bool:
    """Padding may follow the last end mark. An object may not: then the mark is that of the first page, or of an earlier version."""
    with mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as content:
        end = content.rfind(b"%%EOF")
        return end >= 0 and OBJECT.search(content, end) is None
