# Runs `git fsck` on a stand-in that links to the objects and refs of a repository. Its config, which can name commands, never reaches git.
import os
import re
import subprocess
import tempfile

from listing import entries_of, start_of
from verdict import UNKNOWN, WHOLE, Verdict, broken

# What git gets to see.
PARTS = (b"HEAD", b"objects", b"refs", b"packed-refs", b"reftable", b"shallow")
# Little memory, and none of the caches that git can do without.
CONFIG = """[core]
bare = true
repositoryFormatVersion = 1
commitGraph = false
multiPackIndex = false
bigFileThreshold = 16m
deltaBaseCacheLimit = 32m
packedGitLimit = 64m
packedGitWindowSize = 16m
[extensions]
"""
# Production has these, too: what old programs have written into commits, and a remote whose default branch is gone.
HARMLESS = re.compile(r"notice:|warning|error in \w+ \w+: \w+: |error: refs/remotes/\S+/HEAD: invalid sha1 pointer 0+$")
TROUBLE = re.compile(
    "out of memory|cannot allocate|mmap failed|too many open|permission denied|input/output error|repository extension", re.IGNORECASE
)


def setting(folder: bytes, pattern: bytes) -> bool:
    return re.search(rb"^\s*" + pattern, start_of(os.path.join(folder, b"config"), 1 << 20), re.IGNORECASE | re.MULTILINE) is not None


def hash_length(folder: bytes) -> int:
    return 32 if setting(folder, rb"objectformat\s*=\s*sha256") else 20


def fsck(folder: bytes) -> Verdict:
    with tempfile.TemporaryDirectory() as stand_in:
        fill(os.fsencode(stand_in), os.path.abspath(folder))
        environment = {"PATH": os.environ["PATH"], "LC_ALL": "C", "GIT_DIR": stand_in, "GIT_CONFIG_NOSYSTEM": "1"}
        command = ["git", "fsck", "--no-dangling", "--no-progress"]
        result = subprocess.run(command, env=environment, cwd=stand_in, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if result.returncode == 0:
        return WHOLE
    said = (result.stderr + result.stdout).decode(errors="replace").replace(stand_in + "/", "").splitlines()
    errors = [line for line in said if not HARMLESS.match(line)]
    if result.returncode < 0 or not said or any(map(TROUBLE.search, errors)):
        return UNKNOWN
    return broken(f"git fsck: {errors[0]}") if errors else WHOLE


def fill(stand_in: bytes, folder: bytes) -> None:
    config = CONFIG + ("objectFormat = sha256\n" if hash_length(folder) == 32 else "")
    if borrows_objects(folder):
        link_objects_only(stand_in, folder)
    else:
        config += "refStorage = reftable\n" if setting(folder, rb"refstorage\s*=\s*reftable") else ""
        for entry in entries_of(folder):
            if entry.name in PARTS and entry.name != b"HEAD":
                os.symlink(entry.path, os.path.join(stand_in, entry.name))
        # Git takes a link in this place for the name of a branch.
        write(stand_in, b"HEAD", start_of(os.path.join(folder, b"HEAD"), 4096))
    write(stand_in, b"config", config.encode())


def borrows_objects(folder: bytes) -> bool:
    """Whether it is a fork that shares the objects of another repository, or a partial clone."""
    is_partial = setting(folder, rb"(promisor\s*=\s*true|partialclone\s*=)")
    return is_partial or bool(start_of(os.path.join(folder, b"objects/info/alternates"), 1))


def link_objects_only(stand_in: bytes, folder: bytes) -> None:
    """Without refs, git checks each object that is there, and misses none. `info` would lead it to other folders."""
    for name in (b"objects", b"refs"):
        os.mkdir(os.path.join(stand_in, name))
    for entry in entries_of(os.path.join(folder, b"objects")):
        if entry.name != b"info":
            os.symlink(entry.path, os.path.join(stand_in, b"objects", entry.name))
    write(stand_in, b"HEAD", b"ref: refs/heads/main\n")


def write(folder: bytes, name: bytes, content: bytes) -> None:
    with open(os.path.join(folder, name), "wb") as file:
        file.write(content)
