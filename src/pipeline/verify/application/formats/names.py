# What the name of a file says: its kind until it is read, and whether zeros or a missing end are usual for it.
import re

from verdict import Kind

# No file of these formats begins with a block of zeros.
ENDINGS = {
    Kind.PICTURES: b"jpg jpeg jpe jfif png gif webp tif tiff bmp ico svg psd heic heif avif jxl dng cr2 cr3 nef arw orf raf rw2",
    Kind.DOCUMENTS: b"pdf doc docx xls xlsx ppt pptx odt ods odp odg epub rtf",
    Kind.ARCHIVES: b"zip jar war whl gz tgz bz2 tbz2 xz txz zst tzst tar 7z rar",
    Kind.DATABASES: b"db db3 sqlite sqlite3 sqlitedb",
    Kind.OTHER_FILES: b"mp4 m4v m4a mov mkv webm avi ogg opus flac wav",
}
KIND_OF_ENDING = {ending: kind for kind, endings in ENDINGS.items() for ending in endings.split()}
# Every file with one of these extensions begins with a known signature. A `.db` or `.xls` may be anything.
WITH_SIGNATURE = re.compile(rb"(?i)\.(jpe?g|png|gif|webp|tiff?|bmp|heic|avif|pdf|docx|xlsx|pptx|od[tsp]|epub|zip|t?gz|bz2|xz|7z|rar)$")
# Text may begin with zeros: a program that writes on after its file was emptied leaves a hole. But no text is all zeros.
TEXT = re.compile(rb"\.(txt|md|csv|json|xml|html?|css|js|php|ya?ml|toml|ini|sql|eml)$", re.IGNORECASE)

# Programs make room in such files before they have anything to write.
RESERVED = re.compile(
    rb"""
      (^|[/._#-]) (wal|shm|journals?|lock|lck|mmap|swap|swapfile|prealloc\w*|redo|dblwr|chunks_head) \d* ($|[/._-])
    | (^|/) (pg_\w+/|(base/\d+|global)/\d+[\w.]*$|ib_logfile|ibtmp|aria_log|tc\.log|queries\.active|__db\.|log\.\d+$)
    | \. (log|pid|img|raw|index|timeindex|vlog|mem) $
    """,
    re.VERBOSE | re.IGNORECASE,
)
# An upload that has not ended, or the first piece of a file that was split.
PIECE = re.compile(rb"\.(part|partial|filepart|crdownload|tmp|temp|z01|0+1?)$|[._-](part[._-]?(0+1?|a+)|aaa?)$", re.IGNORECASE)


def claimed_kind(path: bytes) -> Kind | None:
    """Returns the kind of the format that the ending claims, if it claims one."""
    _, dot, ending = path.rpartition(b".")
    return KIND_OF_ENDING.get(ending.lower()) if dot else None


def promised_kind(path: bytes) -> Kind | None:
    """As `claimed_kind`, but only if the first bytes can confirm the claim."""
    return claimed_kind(path) if WITH_SIGNATURE.search(path) else None


def is_text(path: bytes) -> bool:
    return TEXT.search(path) is not None


def may_be_zeros(path: bytes) -> bool:
    return RESERVED.search(path) is not None


def is_piece(path: bytes) -> bool:
    return PIECE.search(path) is not None
