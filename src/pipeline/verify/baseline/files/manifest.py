"""Lists every entry of some mounts with its content and all its metadata, and reads the database files among them. See manifest.ts.

It reads a `Request` from its input. It prints one line of JSON per entry, ordered by the bytes of the paths, a directory before its
contents. A line that begins with # tells what the next lines belong to, or has a marker or what was left out.
Names are written byte by byte (Latin-1), so that unusual names are complete and keep the order of their bytes. What can't be read, or
changes while it is read, ends the program with a reason (exit code 3 for a change). Only a live mount may change.
Python, because it runs in a container with the volume mounted, which has no Node.js.
"""
import errno
import fcntl
import gc
import os
import stat
import sys
from collections import deque
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import suppress
from functools import cache
from hashlib import file_digest, sha256
from itertools import islice
from json import dumps, load
from json.encoder import encode_basestring_ascii as quoted
from multiprocessing import get_context
from types import ModuleType


def load_module(source):
    module = ModuleType("database")
    exec(source, module.__dict__)
    return module


REQUEST = load(sys.stdin.buffer)
DATABASES = [load_module(source) for source in REQUEST["modules"]]
SUFFIXES = tuple(os.fsencode(suffix) for one in DATABASES for suffix in one.SUFFIXES)
IS_LIVE = REQUEST["isLive"]
MARKER_PREFIX = REQUEST.get("markerPrefix", "").encode()
# What the entry of a bind mount of a single file is called.
SINGLE = b"mounted-file"
# So many files may be open at a time.
CHUNK = 512
# How many chunks may wait for their turn: what keeps the other core busy during a large file, and memory flat.
AHEAD = 256
# Files from this size on are hashed in threads, which Python's lock does not hold up then.
LARGE = 1 << 20
# Without following a link, and without waiting for the other end of what became a FIFO.
FILE = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK | os.O_CLOEXEC
DIRECTORY = FILE | os.O_DIRECTORY
# The kernel takes 4,096 bytes of a path at a time.
LONGEST = 4000

# Nothing here refers to itself, so there is nothing to look for.
gc.disable()

CHANGED = OSError(errno.EAGAIN, "changed")
hashers = ThreadPoolExecutor()


class Refusal(Exception):
    """Why there is no manifest, and the exit code that says so."""


def refuse(path, error):
    """Returns an empty line for an entry that may come and go."""
    where = path.decode("utf-8", "backslashreplace") or "."
    has_vanished = error.errno in (errno.ENOENT, errno.ESTALE)
    if not has_vanished and error.errno not in (errno.EAGAIN, errno.ELOOP, errno.ENOTDIR, errno.ENXIO):
        raise Refusal(f"{where} can't be read: {error.strerror}", 1) from None
    if IS_LIVE or (has_vanished and path.endswith(SUFFIXES)):
        return ""
    raise Refusal(f"{where} {'vanished' if has_vanished else 'changed'} while the files were read", 3) from None


def open_directory(root, path):
    path, fd = os.path.join(root, path), None
    while path:
        cut = len(path) if len(path) <= LONGEST else path.rindex(b"/", 0, LONGEST)
        outer = fd
        try:
            fd = os.open(path[:cut], DIRECTORY, dir_fd=outer)
        finally:
            if outer is not None:
                os.close(outer)
        path = path[cut + 1 :]
    return fd


def facts(path, seen):
    """The begin of every line."""
    seconds, below = divmod(seen.st_mtime_ns, 1_000_000_000)
    name, rights = quoted(path.decode("latin-1")), permissions(seen.st_mode, seen.st_uid, seen.st_gid)
    return f'{{"path":{name},{rights},"mtime":"{seconds}.{below:09d}"'


@cache
def permissions(mode, user, group):
    return f'"type":"{stat.filemode(mode)[0]}","mode":"{stat.S_IMODE(mode):04o}","owner":"{user}:{group}"'


def attributes(where, **links):
    names = os.listxattr(where, **links)
    if not names:
        return ""
    digests = {name: sha256(os.getxattr(where, name, **links)).hexdigest()[:16] for name in sorted(names)}
    return f',"attributes":{dumps(digests)}'


# Of linux/fs.h. Only flags that a person sets with chattr: others are the file system's, and differ between two of the same kind.
FS_IOC_GETFLAGS = 0x80086601
FLAGS = {0x4: "c", 0x8: "S", 0x10: "i", 0x20: "a", 0x40: "d", 0x80: "A", 0x10000: "D", 0x800000: "C"}


def flags(fd):
    try:
        bits = int.from_bytes(fcntl.ioctl(fd, FS_IOC_GETFLAGS, bytes(8))[:4], sys.byteorder)
    except OSError as error:
        if error.errno in (errno.ENOTTY, errno.EOPNOTSUPP, errno.EINVAL):
            # A file system without them.
            return ""
        raise
    letters = "".join(letter for bit, letter in FLAGS.items() if bits & bit)
    return f',"flags":"{letters}"' if letters else ""


def unchanged(before, after):
    if not IS_LIVE and (before.st_ctime_ns, before.st_size) != (after.st_ctime_ns, after.st_size):
        raise CHANGED


class Mount:
    def __init__(self, root, excluded, included):
        self.root = os.fsencode(root)
        self.excluded = list(map(os.fsencode, excluded))
        self.included = [os.fsencode(path) + b"/" for path in included]
        self.is_single = not os.path.isdir(root)
        self.left_out = {}

    def path_of(self, path):
        return self.root if self.is_single else os.path.join(self.root, path)

    def excluding(self, path):
        """Returns the prefix by which the path is left out."""
        whole = path + b"/"
        if any(whole.startswith(one) or one.startswith(whole) for one in self.included):
            return None
        return next((one for one in self.excluded if path.startswith(one) or (b"/" + whole).startswith(one + b"/")), None)


def walk(mount):
    """Everything in order: a directory as its line, which is read together with its names; the rest as kind and path."""
    if mount.is_single:
        # Its directory belongs to this container. An empty file counts as an empty mount.
        yield '{"path":".","type":"d","mode":"0755","owner":"0:0","mtime":"0.000000000"}\n'
        if os.path.getsize(mount.root) > 0:
            yield b"f" + SINGLE
        return
    waiting = [b"d"]
    while waiting:
        item = waiting.pop()
        if item[:1] == b"d":
            try:
                item, inside = directory(mount, item[1:])
            except OSError as error:
                item, inside = refuse(item[1:], error), []
            waiting += inside
        yield item


def directory(mount, path):
    fd = open_directory(mount.root, path)
    try:
        before = os.fstat(fd)
        with os.scandir(fd) as found:
            names = sorted(((os.fsencode(entry.name), kind(entry)) for entry in found), reverse=True)
        line = facts(path or b".", before) + attributes(fd) + flags(fd) + "}\n"
        unchanged(before, os.fstat(fd))
    finally:
        os.close(fd)
    start = path + b"/" if path else b""
    children = []
    for name, kind_of in names:
        child = start + name
        if MARKER_PREFIX and name.startswith(MARKER_PREFIX):
            # Those below the root belong to other mounts.
            line += markers(mount, name) if kind_of == b"f" and not path else ""
        elif mount.excluded and (prefix := mount.excluding(child)) is not None:
            mount.left_out[prefix] = mount.left_out.get(prefix, 0) + size_of(mount.path_of(child), kind_of)
        else:
            children.append(kind_of + child)
    return line, children


def note(*values):
    return f"#{dumps(values)}\n"


def markers(mount, name):
    with open(mount.path_of(name), errors="replace") as ids:
        return "".join(note("marker", one, os.fsdecode(name.removeprefix(MARKER_PREFIX))) for one in ids.read().split())


def size_of(path, kind_of):
    """Returns how many entries are left out with this one. What vanishes during the count does not matter."""
    if kind_of != b"d":
        return 1
    return 1 + sum(len(folders) + len(files) for _, folders, files in os.walk(path))


def kind(entry):
    return b"f" if entry.is_file(follow_symlinks=False) else b"d" if entry.is_dir(follow_symlinks=False) else b"o"


def described(root, is_single, items):
    """The lines of a chunk. A NUL in them is the place of each of `linked`, in their order: names of files that have several."""
    lines, linked, databases, parent, folder = [], [], [], None, None
    for item in items:
        if isinstance(item, str):
            lines.append(item)
            continue
        path = item[1:]
        outer, _, name = (root if is_single else path).rpartition(b"/")
        try:
            if outer != parent:
                if folder is not None:
                    os.close(folder)
                parent, folder = None, None
                parent, folder = outer, open_directory(root, outer)
            lines.append(file(path, name, folder, linked, databases) if item[:1] == b"f" else other(path, name, folder))
        except OSError as error:
            refuse(path, error)
    if folder is not None:
        os.close(folder)
    return "".join(line if isinstance(line, str) else line.result() for line in lines).encode(), linked, databases


def database_of(fd):
    """Returns the index of the module that reads this file."""
    head = os.pread(fd, 64, 0)
    return next((index for index, one in enumerate(DATABASES) if head.startswith(one.MAGIC)), None)


def is_auxiliary(name, folder):
    if not name.endswith(SUFFIXES):
        return False
    with suppress(OSError):
        fd = os.open(name.removesuffix(next(filter(name.endswith, SUFFIXES))), FILE, dir_fd=folder)
        try:
            return database_of(fd) is not None
        finally:
            os.close(fd)
    return False


def file(path, name, folder, linked, databases):
    """Its line, or of a large one the promise of it."""
    fd = os.open(name, FILE, dir_fd=folder)
    seen = os.fstat(fd)
    if not stat.S_ISREG(seen.st_mode):
        os.close(fd)
        raise CHANGED
    role = ""
    if DATABASES and (module := database_of(fd)) is not None:
        databases.append((path, module))
        role = "database"
    elif is_auxiliary(name, folder):
        role = "auxiliary"
    if seen.st_nlink > 1:
        linked.append((path, (seen.st_dev, seen.st_ino), seen.st_nlink))
    return file_line(path, fd, seen, role) if seen.st_size < LARGE else hashers.submit(file_line, path, fd, seen, role)


def file_line(path, fd, seen, role):
    size = seen.st_size
    try:
        line = f'{facts(path, seen)}{attributes(fd)}{flags(fd)},"size":{size},"sha256":"{digest(fd, size)}"'
        # Few blocks may also mean that the file system compresses.
        with suppress(OSError):
            if seen.st_blocks * 512 < size and os.lseek(fd, 0, os.SEEK_HOLE) < size:
                line += ',"sparse":true'
        if seen.st_nlink > 1:
            line += f',"links":{seen.st_nlink},"first":\0'
        # The rows of a database are read from a consistent copy.
        if role:
            line += f',"role":"{role}"'
        else:
            unchanged(seen, os.fstat(fd))
        return line + "}\n"
    except OSError as error:
        return refuse(path, error)
    finally:
        os.close(fd)


def digest(fd, size):
    if size < LARGE:
        content = os.read(fd, size + 1)
        if len(content) == size:
            return sha256(content).hexdigest()
        os.lseek(fd, 0, os.SEEK_SET)
    with open(fd, "rb", buffering=0, closefd=False) as content:
        return file_digest(content, "sha256").hexdigest()


def other(path, name, folder):
    """What can't be opened to look at it: symbolic links, FIFOs, sockets, devices."""
    seen = os.stat(name, dir_fd=folder, follow_symlinks=False)
    line = facts(path, seen) + attributes(b"/proc/self/fd/%d/%s" % (folder, name), follow_symlinks=False)
    if stat.S_ISLNK(seen.st_mode):
        line += f',"target":{quoted(os.readlink(name, dir_fd=folder).decode("latin-1"))}'
    if stat.S_ISBLK(seen.st_mode) or stat.S_ISCHR(seen.st_mode):
        line += f',"device":"{os.major(seen.st_rdev)}:{os.minor(seen.st_rdev)}"'
    return line + "}\n"


def put(first_names, block, linked, databases):
    """Writes a chunk, and of each name of a file that has several, which of them was met first. Returns its databases."""
    pieces = block.split(b"\0")
    for piece, (path, inode, links) in zip(pieces[:-1], linked, strict=False):
        first, left = first_names.pop(inode, (path, links))
        # Forgotten once all of its names were met.
        if left > 1:
            first_names[inode] = (first, left - 1)
        sys.stdout.buffer.write(piece + quoted(first.decode("latin-1")).encode())
    sys.stdout.buffer.write(pieces[-1])
    return databases


def write(text):
    sys.stdout.buffer.write(text.encode())


def digest_all(path):
    """Returns one digest of a database file and its logs."""
    whole = sha256()
    for suffix in (b"", *SUFFIXES):
        with suppress(FileNotFoundError), open(path + suffix, "rb") as content:
            whole.update(file_digest(content, "sha256").digest())
    return whole.hexdigest()


def read_database(mount, path, module):
    write(note("database", path.decode("latin-1"), module))
    try:
        for line in DATABASES[module].lines(os.fsdecode(mount.path_of(path)), REQUEST.get("own")):
            write(line + "\n")
    except ValueError as error:
        write(dumps(["error", str(error), digest_all(mount.path_of(path))]) + "\n")
    except OSError as error:
        refuse(path, error)


def read_mount(pool, mount):
    waiting, first_names, databases, items = deque(), {}, [], walk(mount)
    while chunk := list(islice(items, CHUNK)):
        waiting.append(pool.submit(described, mount.root, mount.is_single, chunk))
        if len(waiting) > AHEAD:
            databases += put(first_names, *waiting.popleft().result())
    while waiting:
        databases += put(first_names, *waiting.popleft().result())
    for path, module in databases:
        read_database(mount, path, module)
    write(note("end", [{"what": os.fsdecode(prefix), "count": count} for prefix, count in mount.left_out.items()]))


def main():
    pool = ProcessPoolExecutor(mp_context=get_context("fork"))
    try:
        for mount in REQUEST["mounts"]:
            read_mount(pool, Mount(**mount))
    except Refusal as refused:
        reason, code = refused.args
        print(reason, file=sys.stderr)
        sys.exit(code)
    finally:
        pool.shutdown(cancel_futures=True)


main()
