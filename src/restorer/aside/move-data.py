"""The only code of a restore or rollback that changes existing data.

It renames. Across file systems it copies, and removes each original only after comparing it with its copy. It never replaces a file.
Each move is journaled first, so an interrupted command can be run again. This is one file because the rollback script embeds it.
"""

import argparse
import contextlib
import errno
import hashlib
import json
import os
import re
import shutil
import stat
import sys
import tarfile
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from itertools import takewhile
from os.path import basename, dirname, join, normpath, realpath

NETWORK = re.compile(r"nfs|cifs|smb|ceph|fuse|gfs|ocfs|lustre|afs|gpfs")
TOKEN = "user.swarm-drill."
# Extended attributes that a copy must have. Others, such as an SELinux label, belong to the file system or the machine.
OWNERS_ATTRIBUTE = re.compile(r"user\.|trusted\.|system\.posix_acl_|security\.(capability|NTACL)")
COPYING = ".swarm-drill-copying"
CHUNK = 1 << 20
# Exit code: only the owner can make room for the restore.
CANNOT_SET_ASIDE = 3


class Refusal(Exception):
    pass


# --- Directory trees. `keep` has absolute paths that stay where they are.


def lexists(path: str) -> bool:
    """Unlike os.path.lexists, does not take an I/O error for a missing file."""
    try:
        os.lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True


def is_directory(path: str) -> bool:
    return os.path.isdir(path) and not os.path.islink(path)


def is_within(path: str, directory: str) -> bool:
    return path == directory or path.startswith(join(directory, ""))


def leads_to(path: str, keep: list[str]) -> bool:
    return any(is_within(one, path) for one in keep)


def children(directory: str, keep: list[str]) -> Iterator[tuple[str, str]]:
    with os.scandir(directory) as entries:
        for entry in entries:
            if entry.path not in keep and not (entry.is_symlink() and leads_to(entry.path, keep)):
                yield entry.name, entry.path


def walk(directory: str, keep: list[str]) -> Iterator[str]:
    for _, path in children(directory, keep):
        if not leads_to(path, keep):
            yield path
        if is_directory(path):
            yield from walk(path, keep)


def attributes(path: str) -> list[str]:
    try:
        return [name for name in os.listxattr(path, follow_symlinks=False) if not name.startswith(TOKEN)]
    except OSError as error:
        if error.errno != errno.ENOTSUP:
            raise
        return []


def copy_metadata(source: str, copy: str) -> None:
    info = os.lstat(source)
    os.chown(copy, info.st_uid, info.st_gid, follow_symlinks=False)
    names = attributes(source)
    for name in {*names, *attributes(copy)}:
        try:
            if name in names:
                os.setxattr(copy, name, os.getxattr(source, name, follow_symlinks=False), follow_symlinks=False)
            else:
                os.removexattr(copy, name, follow_symlinks=False)
        except OSError as error:
            if OWNERS_ATTRIBUTE.match(name):
                raise OSError(error.errno, f"could not copy an extended attribute: {error.strerror}") from error
    if not stat.S_ISLNK(info.st_mode):
        os.chmod(copy, stat.S_IMODE(info.st_mode))
    os.utime(copy, ns=(info.st_atime_ns, info.st_mtime_ns), follow_symlinks=False)


def remove_if_empty(directory: str) -> None:
    with contextlib.suppress(OSError):
        os.rmdir(directory)


def rename_contents(source: str, destination: str, keep: list[str]) -> None:
    """Merges directories. A file whose name is taken stays in the source."""
    copy_metadata(source, destination)
    for name, path in children(source, keep):
        to = join(destination, name)
        if not lexists(to) and not leads_to(path, keep):
            os.rename(path, to)
        elif is_directory(path) and (is_directory(to) or not lexists(to)):
            os.makedirs(to, exist_ok=True)
            rename_contents(path, to, keep)
            remove_if_empty(path)


def copy_file(source: str, copy: str) -> None:
    with open(source, "rb") as reader, open(copy, "xb") as writer:
        while chunk := reader.read(CHUNK):
            if chunk == bytes(len(chunk)):
                writer.seek(len(chunk), os.SEEK_CUR)
            else:
                writer.write(chunk)
        writer.truncate()


def copy_tree(source: str, copy: str, keep: list[str], hard_links: dict[tuple[int, int], str]) -> None:
    info = os.lstat(source)
    if stat.S_ISDIR(info.st_mode):
        os.mkdir(copy, 0o700)
        for name, path in children(source, keep):
            copy_tree(path, join(copy, name), keep, hard_links)
    elif info.st_nlink > 1 and (first := hard_links.setdefault((info.st_dev, info.st_ino), copy)) != copy:
        os.link(first, copy, follow_symlinks=False)
    elif stat.S_ISLNK(info.st_mode):
        os.symlink(os.readlink(source), copy)
    elif stat.S_ISREG(info.st_mode):
        copy_file(source, copy)
    else:
        os.mknod(copy, info.st_mode, info.st_rdev)
    copy_metadata(source, copy)


def is_copy(original: str, copy: str) -> bool:
    if not lexists(copy):
        return False
    one, other = os.lstat(original), os.lstat(copy)
    if os.path.samestat(one, other) or stat.S_IFMT(one.st_mode) != stat.S_IFMT(other.st_mode):
        return False
    if stat.S_ISLNK(one.st_mode):
        return os.readlink(original) == os.readlink(copy)
    if not stat.S_ISREG(one.st_mode):
        return True
    with open(original, "rb") as first, open(copy, "rb") as second:
        # os.sync reports no write error, and the comparison may read from the page cache.
        os.fsync(second.fileno())
        while (chunk := first.read(CHUNK)) == second.read(CHUNK):
            if not chunk:
                return os.lstat(original).st_ctime_ns == one.st_ctime_ns
    return False


def remove_copied(source: str, copy: str, keep: list[str]) -> None:
    """Removes the files of the source that the copy has, byte for byte."""
    for name, path in children(source, keep):
        if not is_copy(path, join(copy, name)):
            continue
        if is_directory(path):
            remove_copied(path, join(copy, name), keep)
            remove_if_empty(path)
        else:
            os.unlink(path)


def size_of(directory: str, keep: list[str]) -> int:
    return sum(info.st_blocks * 512 // info.st_nlink for info in map(os.lstat, walk(directory, keep)))


def require_space(needed: int, directory: str) -> None:
    free = shutil.disk_usage(directory).free
    if needed > free:
        raise OSError(errno.ENOSPC, f"a copy needs {needed // 10**6} MB, and {free // 10**6} MB are free", directory)


def copy_contents(source: str, destination: str, keep: list[str]) -> None:
    partial = join(destination, COPYING)
    # No original is removed before its copy has left this directory.
    shutil.rmtree(partial, ignore_errors=True)
    require_space(size_of(source, keep), destination)
    try:
        copy_tree(source, partial, keep, {})
        os.sync()
        rename_contents(partial, destination, [])
    finally:
        shutil.rmtree(partial, ignore_errors=True)
    os.sync()


def move_contents(source: str, destination: str, keep: list[str]) -> None:
    """The source directory itself stays: containers, mounts and symlinks refer to it."""
    os.makedirs(destination, 0o700, exist_ok=True)
    try:
        rename_contents(source, destination, keep)
    except OSError as error:
        if error.errno != errno.EXDEV:
            raise
        copy_contents(source, destination, keep)
    remove_copied(source, destination, keep)


def sync(path: str) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def identity(path: str) -> str:
    return f"{os.stat(path).st_dev}:{os.stat(path).st_ino}" if os.path.exists(path) else ""


# --- The journal


@dataclass
class Move:
    attempt: str
    # The volume or path, as the restore names it.
    name: str
    path: str
    identity: str
    keep: list[str]
    # Whether the path itself is renamed, as for a file, instead of its contents.
    is_whole: bool
    # Empty if there was nothing to move.
    to: str
    # moving, moved, returning, returned
    phase: str


class Machine:
    def __init__(self, state: str, mounts: dict[str, str]) -> None:
        self.state = state
        self.journal = join(state, "journal")
        self.mounts = mounts

    def file_of(self, move: Move) -> str:
        return join(self.journal, f"{move.attempt}-{hashlib.sha256(os.fsencode(move.name)).hexdigest()[:16]}.json")

    def save(self, move: Move, phase: str) -> None:
        move.phase = phase
        os.makedirs(self.journal, exist_ok=True)
        path = self.file_of(move)
        with open(f"{path}.new", "wb") as file:
            file.write(json.dumps(asdict(move)).encode())
        sync(f"{path}.new")
        os.rename(f"{path}.new", path)
        sync(self.journal)

    def moves(self) -> Iterator[Move]:
        for name in sorted(os.listdir(self.journal)) if lexists(self.journal) else []:
            if name.endswith(".json"):
                # A parallel command may remove the entry of another target.
                with contextlib.suppress(FileNotFoundError), open(join(self.journal, name), "rb") as file:
                    yield Move(**json.load(file))

    def first_move(self, name: str, attempts: list[str]) -> Move | None:
        own = {move.attempt: move for move in self.moves() if move.name == name}
        return next((own[attempt] for attempt in attempts if attempt in own), None)

    def require_local(self, path: str, keep: list[str]) -> None:
        mount = max((one for one in self.mounts if is_within(path, one)), key=len, default="")
        if NETWORK.match(self.mounts.get(mount, "")):
            raise OSError(errno.EREMOTE, "it is on a network share", path)
        for one in self.mounts:
            if one != path and is_within(one, path) and not any(is_within(one, kept) for kept in keep):
                raise Refusal(f"another file system is mounted at {one}: unmount it first")

    def name_aside(self, move: Move, is_beside: bool) -> str:
        if move.is_whole or (is_beside and move.path not in self.mounts):
            to = f"{move.path}.aside-{move.attempt}"
        else:
            to = join(self.state, f"aside-{move.attempt}", basename(move.name))
        while lexists(to):
            to += "_"
        return to

    def finish(self, move: Move) -> None:
        # After an interruption, another directory or disk may be at the path.
        if identity(move.path) == move.identity and lexists(move.path):
            if not move.is_whole:
                move_contents(move.path, move.to, move.keep)
                sync(move.to)
            elif not lexists(move.to):
                os.rename(move.path, move.to)
            sync(dirname(move.to))
        self.save(move, "moved")

    def finish_interrupted(self, name: str) -> None:
        for move in list(self.moves()):
            if move.name != name or move.phase != "moving":
                continue
            if is_directory(move.to):
                shutil.rmtree(join(move.to, COPYING), ignore_errors=True)
                remove_if_empty(move.to)
            if lexists(move.to):
                self.finish(move)
            else:
                # It has moved nothing.
                os.unlink(self.file_of(move))


def locate(args: argparse.Namespace) -> Move:
    is_whole = args.file or os.path.isfile(args.path)
    path = join(realpath(dirname(args.path)), basename(args.path)) if is_whole else realpath(args.path)
    keep = [join(path, one) for one in [*args.keep, "lost+found"]]
    return Move(args.attempt, args.name, path, identity(path), keep, is_whole, "", "")


def is_occupied(move: Move) -> bool:
    return lexists(move.path) and (move.is_whole or not is_directory(move.path) or any(walk(move.path, move.keep)))


# --- Commands


def clear(machine: Machine, args: argparse.Namespace) -> None:
    """Sets aside whatever the target has now."""
    if args.seen and args.seen != identity(dirname(args.path) if args.file else args.path):
        raise Refusal(f"{args.path} is not the directory that the plan inspected")
    machine.finish_interrupted(args.name)
    move = locate(args)
    # A second move in one attempt must not take the journal entry of the first.
    while lexists(machine.file_of(move)):
        move.attempt += "_"
    if args.file:
        # Docker creates an empty directory in place of a missing file.
        remove_if_empty(move.path)
    if not is_occupied(move):
        return machine.save(move, "moved")
    if is_within(realpath(machine.state), move.path):
        raise Refusal(f"{move.path} contains the data directory of Docker")
    machine.require_local(move.path, move.keep)
    move.to = machine.name_aside(move, args.beside)
    machine.save(move, "moving")
    try:
        machine.finish(move)
    finally:
        remove_if_empty(move.to)
    if is_occupied(move):
        machine.save(move, "moving")
        raise Refusal(f"a program still writes to {move.path}: stop it first")


def adopt(machine: Machine, args: argparse.Namespace) -> None:
    """Journals data that is already set aside."""
    if not machine.first_move(args.name, [args.attempt]):
        machine.save(Move(args.attempt, args.name, "", "", [], os.path.isfile(args.path), args.path, ""), "moved")


def key_of(path: str) -> str:
    """Docker's list of changes has a line for each path, and replaces the bytes that are not UTF-8."""
    return re.sub("[\ufffd\udc80-\udcff]+", "?", path.split("\n")[0])


def copy_listed(export: tarfile.TarFile, archive: tarfile.TarFile, listed: set[str]) -> set[str]:
    copied = set()
    for member in export:
        if (key := key_of(normpath(join("/", member.name)))) in listed:
            archive.addfile(member, export.extractfile(member) if member.isreg() else None)
            copied.add(key)
    return copied


def save_files(machine: Machine, args: argparse.Namespace) -> None:
    """Reads a list of paths, an empty line and a container's export. Archives those paths, and prints the ones that the export lacks."""
    paths = [os.fsdecode(line[:-1]) for line in takewhile(bytes.strip, sys.stdin.buffer)]
    # A file name has at most 255 bytes, and the names of replicas differ only at the end.
    name = args.name if len(args.name) <= 200 else f"{args.name[:100]}-{args.name[-100:]}"
    move = Move(args.attempt, f"container {args.name}", "", "", [], False, "", "")
    move.to = join(machine.state, f"aside-{args.attempt}", f"{name}.tar")
    while lexists(move.to):
        move.attempt += "_"
        move.to += "_"
    partial = move.to + COPYING
    os.makedirs(dirname(partial), 0o700, exist_ok=True)
    try:
        with tarfile.open(fileobj=sys.stdin.buffer, mode="r|", bufsize=1 << 16) as export, tarfile.open(partial, "w") as archive:
            copied = copy_listed(export, archive, set(map(key_of, paths)))
        sync(partial)
        machine.save(move, "moved")
        os.rename(partial, move.to)
        sync(dirname(move.to))
    except tarfile.TarError as error:
        raise Refusal(f"the export of {args.name} is damaged: {error}") from error
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(partial)
    while sys.stdin.buffer.read(CHUNK):
        pass
    sys.stdout.buffer.writelines(os.fsencode(f"{path}\n") for path in paths if key_of(path) not in copied)


def merge(machine: Machine, args: argparse.Namespace) -> None:
    """Moves restored files up from their staging directory. Prints the kept paths of which the backup has another version."""
    staging = realpath(args.path)
    target = dirname(staging)
    for one in args.keep:
        if lexists(join(staging, one)):
            remove_if_empty(join(target, one))
    rename_contents(staging, target, [join(staging, one) for one in args.keep if lexists(join(target, one))])
    remove_copied(staging, target, [])
    others = [one for one in args.keep if lexists(join(staging, one))]
    args.keep = []
    clear(machine, args)
    remove_if_empty(staging)
    print(json.dumps(others))


def add_missing(machine: Machine, args: argparse.Namespace) -> None:
    """Copies the files that standard input lists back from where an attempt has set them aside, unless the target has them."""
    names = json.load(sys.stdin.buffer)
    move = machine.first_move(args.name, [args.attempt])
    for name in names if move and move.to else []:
        source, copy = move.to, realpath(args.path)
        for part in name.split("/"):
            if not (is_directory(source) and is_directory(copy) and lexists(join(source, part))):
                break
            source, copy = join(source, part), join(copy, part)
            if lexists(copy):
                continue
            if is_directory(source):
                os.mkdir(copy)
                copy_metadata(source, copy)
            else:
                copy_tree(source, copy, [], {})


def claim(_: Machine, args: argparse.Namespace) -> None:
    """Marks directories with a token, where their file system can store one, and prints their identities."""
    claims = []
    for path in args.items:
        token = ""
        with contextlib.suppress(OSError):
            os.setxattr(path, TOKEN + args.name, b"1")
            token = args.name
        claims.append({"identity": identity(path), "token": token})
    print(json.dumps(claims))


def release(_: Machine, args: argparse.Namespace) -> None:
    for path in args.items:
        with contextlib.suppress(OSError):
            os.removexattr(path, TOKEN + args.name)


def existing(machine: Machine) -> list[Move]:
    return [move for move in machine.moves() if move.to and move.phase != "returned" and lexists(move.to)]


def list_moves(machine: Machine, _: argparse.Namespace) -> None:
    print(json.dumps([asdict(move) for move in existing(machine)]))


def check_rollback(machine: Machine, args: argparse.Namespace) -> None:
    """Prints `done` for a rollback that has run already."""
    if not lexists(machine.state):
        raise Refusal(f"this engine has no {machine.state}: the restore ran on another machine")
    if lexists(join(machine.state, f"rolled-back-{args.since[0]}")):
        return print("done")
    copied = 0
    for name in args.items:
        move = machine.first_move(name, args.since)
        if not move or move.phase != "moved":
            continue
        if move.to and not (lexists(move.to) and (move.is_whole or any(walk(move.to, [])))):
            raise Refusal(f"{move.to} is missing or empty, and had the earlier data of {name}")
        if is_occupied(move):
            machine.require_local(move.path, move.keep)
            copied += size_of(move.path, move.keep) if move.path in machine.mounts and is_directory(move.path) else 0
    require_space(copied, machine.state)


def begin_rollback(machine: Machine, _: argparse.Namespace) -> None:
    """Drops the record and its marks, so that the next restore starts anew."""
    path = join(machine.state, "record.json")
    if not lexists(path):
        return
    with contextlib.suppress(ValueError, KeyError), open(path, "rb") as file:
        record = json.load(file)
        release(machine, argparse.Namespace(name=record["token"], items=[one["path"] for one in record["claims"].values()]))
    os.unlink(path)


def put_back(machine: Machine, args: argparse.Namespace) -> None:
    """Sets aside what the target has, and returns what the first of these attempts found there."""
    machine.finish_interrupted(args.name)
    move = machine.first_move(args.name, args.since)
    if not move or move.phase == "returned":
        return
    args.file = args.file or move.is_whole
    if move.phase == "moved":
        clear(machine, args)
        machine.save(move, "returning")
    path = locate(args).path
    if lexists(move.to) and not move.is_whole:
        move_contents(move.to, path, [])
        remove_if_empty(move.to)
    elif lexists(move.to) and not lexists(path):
        os.rename(move.to, path)
    if lexists(move.to):
        raise Refusal(f"{path} has new files with the names of those in {move.to}: move them away first")
    machine.save(move, "returned")


def end_rollback(machine: Machine, args: argparse.Namespace) -> None:
    os.sync()
    for attempt in args.since:
        os.makedirs(join(machine.state, f"rolled-back-{attempt}"), exist_ok=True)


def show(machine: Machine, _: argparse.Namespace) -> None:
    for move in existing(machine):
        print(f"set aside: {move.to} (from {move.name})")


COMMANDS = {
    one.__name__.replace("_", "-"): one
    for group in [
        [clear, adopt, save_files, merge, add_missing, claim, release, list_moves],
        [check_rollback, begin_rollback, put_back, end_rollback, show],
    ]
    for one in group
}


def read_mounts(root: str) -> dict[str, str]:
    """Returns the type of each file system, by its mount point below the root."""
    mounts = {}
    with open("/proc/self/mountinfo", errors="surrogateescape") as lines:
        for fields in (line.split(" ") for line in lines):
            path = re.sub(r"\\(\d{3})", lambda code: chr(int(code[1], 8)), fields[4])
            if is_within(path, root):
                mounts[join("/", path[len(root) :])] = fields[fields.index("-") + 1]
    return mounts


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("command", choices=COMMANDS)
    parser.add_argument("--root", default="/host", help="where the machine's file system is mounted")
    parser.add_argument("--state", required=True, help="the restore's own directory")
    parser.add_argument("--attempt", default="")
    parser.add_argument("--since", action="append", default=[], help="an attempt to roll back, the oldest first")
    parser.add_argument("--name", default="")
    parser.add_argument("--path", default="")
    parser.add_argument("--file", action="store_true")
    parser.add_argument("--beside", action="store_true", help="set aside next to the path")
    parser.add_argument("--keep", action="append", default=[], help="a relative path that stays")
    parser.add_argument("--seen", help="the identity that the directory must have")
    parser.add_argument("--item", dest="items", action="append", default=[])
    args = parser.parse_args()
    machine = Machine(args.state, read_mounts(args.root))
    if args.root != "/":
        # Symlinks then resolve as they do for the engine. Nothing can be imported afterwards.
        sys.path.clear()
        os.chroot(args.root)
        os.chdir("/")
    try:
        COMMANDS[args.command](machine, args)
    except Refusal as refusal:
        sys.exit(str(refusal))
    except OSError as error:
        # The names of users' files belong in no report.
        print(f"{args.name or args.state}: {error.strerror}", file=sys.stderr)
        sys.exit(CANNOT_SET_ASIDE if error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EREMOTE, errno.ENOTSUP) else 1)


if __name__ == "__main__":
    main()
