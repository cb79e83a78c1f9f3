# Knows formats by the first bytes of a file, and names the function that checks each.
import re
from typing import NamedTuple

from names import claimed_kind
from verdict import Kind

# Bytes that are looked at.
START = 512


class Format(NamedTuple):
    kind: Kind
    # `module.function`. Without one, a file that begins rightly counts as whole.
    check: str = ""


# Short signatures take in more of the header: among a million encrypted files, one would have them by chance.
SIGNATURES = {
    rb"\xff\xd8\xff[\xe0-\xef\xdb\xfe\xc0\xc2\xc4]": Format(Kind.PICTURES, "pictures.check_jpeg"),
    rb"\x89PNG\r\n\x1a\n": Format(Kind.PICTURES, "pictures.check_png"),
    rb"GIF8[79]a": Format(Kind.PICTURES, "pictures.check_gif"),
    rb"BM.{4}\0{4}.{4}[\x0c\x28\x34\x38\x6c\x7c]\0{3}": Format(Kind.PICTURES, "pictures.check_bmp"),
    rb"II\*\0|MM\0\*": Format(Kind.PICTURES, "pictures.check_tiff"),
    rb"RIFF.{4}WEBP": Format(Kind.PICTURES, "lengths.check_webp"),
    rb"\0\0..ftyp(?:hei[cxms]|hev[cx]|m[is]f1|avi[fs]|crx )": Format(Kind.PICTURES, "lengths.check_boxes"),
    rb"\0\0..ftyp": Format(Kind.OTHER_FILES, "lengths.check_boxes"),
    rb"%PDF-\d": Format(Kind.DOCUMENTS, "documents.check_pdf"),
    rb"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1|\{\\rtf": Format(Kind.DOCUMENTS),
    rb"PK\x03\x04.{26}(?:\[Content_Types\]\.xml|_rels/|docProps/|mimetype)": Format(Kind.DOCUMENTS, "archives.check_zip"),
    rb"PK\x03\x04.[\0\x03]": Format(Kind.ARCHIVES, "archives.check_zip"),
    rb"\x1f\x8b\x08[\0-\x1f].{4}[\0\x02\x04][\0-\x13\xff]": Format(Kind.ARCHIVES, "archives.check_gzip"),
    rb"BZh[1-9]1AY&SY": Format(Kind.ARCHIVES, "archives.check_bzip2"),
    rb"\xfd7zXZ\0": Format(Kind.ARCHIVES, "archives.check_xz"),
    rb"\x28\xb5\x2f\xfd": Format(Kind.ARCHIVES, "archives.check_zstd"),
    rb".{257}ustar(?:\x0000|  \0)": Format(Kind.ARCHIVES, "archives.check_tar"),
    rb"7z\xbc\xaf\x27\x1c": Format(Kind.ARCHIVES, "lengths.check_7z"),
    rb"Rar!\x1a\x07": Format(Kind.ARCHIVES),
    rb"SQLite format 3\0": Format(Kind.DATABASES, "databases.check"),
}
FORMATS = list(SIGNATURES.values())
ANY = re.compile(b"|".join(b"(%b)" % signature for signature in SIGNATURES), re.DOTALL)


def format_of(start: bytes, path: bytes) -> Format | None:
    match = ANY.match(start)
    if match is None or match.lastindex is None:
        return None
    found = FORMATS[match.lastindex - 1]
    # An office file is a zip whose entries may come in any order.
    is_office = found.check == "archives.check_zip" and claimed_kind(path) == Kind.DOCUMENTS
    return found._replace(kind=Kind.DOCUMENTS) if is_office else found
