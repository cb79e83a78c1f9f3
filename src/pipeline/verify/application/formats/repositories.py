# Checks a git folder: at a glance for lost parts, zeros and cut packs, which takes no longer for a large one, and then with `git fsck`.
import os
import re
from itertools import islice

from fsck import PARTS, fsck, hash_length
from lengths import end_of
from listing import entries_below, entries_of, start_of
from verdict import UNKNOWN, Verdict, broken, zeros

# So many loose objects are looked at in a glance.
SAMPLE = 20
LOOSE = re.compile(rb"[0-9a-f]{2}")


def glance(folder: bytes) -> Verdict | None:
    """Returns no verdict if nothing shows."""
    if any(os.path.islink(os.path.join(folder, part)) for part in (*PARTS, b"objects/pack")):
        return UNKNOWN
    return find_lost_part(folder) or find_zeros(folder) or find_cut_pack(folder)


def check(folder: bytes) -> Verdict:
    if verdict := glance(folder):
        return verdict
    before = files_of(folder)
    # Git would follow a link out of the volume, and wait at a pipe.
    if not all(is_plain for _, _, is_plain in before):
        return UNKNOWN
    verdict = fsck(folder)
    # The application may have packed the repository meanwhile.
    return UNKNOWN if verdict.is_broken and files_of(folder) != before else verdict


def files_of(folder: bytes) -> set[tuple[bytes, int, bool]]:
    """Returns path, inode and whether it is a plain file, of all that git reads. Git never changes a file in place."""
    tops = [entry for entry in entries_of(folder) if entry.name in PARTS]
    entries = [entry for top in tops for entry in (entries_below(top.path) if top.is_dir(follow_symlinks=False) else [top])]
    return {(entry.path, entry.inode(), entry.is_file(follow_symlinks=False)) for entry in entries}


def find_lost_part(folder: bytes) -> Verdict | None:
    for part in ("HEAD", "objects/", "refs/"):
        if not os.path.lexists(os.path.join(folder, part.encode())):
            return broken(f"has no {part}, so git does not take it for a repository")
    return None


def find_zeros(folder: bytes) -> Verdict | None:
    paths = [os.path.join(folder, name) for name in (b"HEAD", b"config", b"packed-refs", b"index")]
    paths += [path + ending for path in packs_of(folder) for ending in (b".pack", b".idx")]
    objects = entries_of(os.path.join(folder, b"objects"))
    loose = [entry.path for entry in objects if LOOSE.fullmatch(entry.name) and entry.is_dir(follow_symlinks=False)]
    paths += [entry.path for path in loose[:SAMPLE] for entry in islice(entries_of(path), 1) if not entry.name.startswith(b"tmp")]
    for path in paths:
        start = start_of(path, 16)
        if start and not any(start):
            return zeros(f"{os.path.relpath(path, folder).decode(errors='replace')} begins with zeros")
    return None


def find_cut_pack(folder: bytes) -> Verdict | None:
    """A pack ends with its checksum, which its index repeats before its own (gitformat-pack(5))."""
    length = hash_length(folder)
    for path in packs_of(folder):
        with open(path + b".pack", "rb") as pack, open(path + b".idx", "rb") as index:
            if end_of(pack, length) != end_of(index, 2 * length)[:length]:
                return broken(f"{os.path.basename(path).decode(errors='replace')}.pack or its index is cut")
    return None


def packs_of(folder: bytes) -> list[bytes]:
    """Returns the paths, without ending, of the packs that have an index. Git writes that last."""
    files = {entry.path for entry in entries_of(os.path.join(folder, b"objects/pack")) if entry.is_file(follow_symlinks=False)}
    paths = [path.removesuffix(b".pack") for path in sorted(files) if path.endswith(b".pack")]
    return [path for path in paths if path + b".idx" in files and os.path.basename(path).startswith(b"pack-")]
