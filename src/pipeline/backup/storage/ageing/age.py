"""Makes what a backup job has written some days older: `age.py`, with a request as JSON on its input. See age.ts.

The lab can't move the clock forward, so it moves the job's past back. Python, because it runs in a container beside the files.
"""

import json
import os
import re
import stat
import subprocess
import sys
import tempfile
import time
from datetime import UTC, datetime, timedelta
from fnmatch import fnmatchcase
from glob import glob

REQUEST = json.load(sys.stdin)
HOUR, DAY = 3600, 86400
NOW, SHIFT = time.time(), REQUEST["days"] * DAY
# The job may run in any time zone.
MOMENTS = [at + zone * HOUR - days * DAY for zone in (0, 14, -12) for days in REQUEST["aged"] for at in (NOW, REQUEST["since"])]
ORDERS = ("Ymd", "dmY", "mdY", "ymd", "dmy", "mdy", "dbY", "Ybd", "bdY", "dBY", "BdY", "md", "dm")
DATES = [gap.join(f"%{part}" for part in order) for order in ORDERS for gap in ("-", "_", ".", "/", " ", "")]
# A checksum, as in a repository, may contain any digits.
HASH = re.compile(r"[0-9a-f]{32}")
LONGEST_STAMP = 256
# `borg recreate` records the host on which it runs, and has no option for that.
BORG_ON_HOST = "import socket, sys; host = sys.argv.pop(1); socket.gethostname = lambda: host; from borg.archiver import main; main()"


def spell(form, at):
    return datetime.fromtimestamp(at, UTC).strftime(form)


def spellings(forms):
    """Maps each way to write one of the lab's days to that of the earlier day. Of two readings, the first counts."""
    pairs = [(spell(form, at), spell(form, at - SHIFT)) for at in MOMENTS for form in forms]
    return dict(reversed([*pairs, *((old.lower(), new.lower()) for old, new in pairs)]))


def any_of(texts):
    return "|".join(map(re.escape, sorted(texts, key=len, reverse=True)))


EARLIER = spellings([*DATES, "%A", "%a"])
DATE = rf"(?<!\d)(?:{any_of(spellings(DATES))})(?=(?:\d\d){{0,3}}(?!\d))"
NAMED = re.compile(rf"{DATE}|(?<![A-Za-z])(?:{any_of(spellings(['%A', '%a']))})(?![A-Za-z])|(?<!\d)\d{{10}}(?=(?:\d{{3}})?(?!\d))")
WITH_TIME = re.compile(rf"{DATE}[T_ .-]?\d\d[:_.-]?\d\d")


def earlier(name):
    """Returns the name as the job would have written it then."""

    def shift(match):
        text = match[0]
        if text in EARLIER:
            return EARLIER[text]
        return str(int(text) - SHIFT) if min(MOMENTS) <= int(text) <= NOW + HOUR else text

    return NAMED.sub(shift, name)


def numbered_days(root, patterns):
    """Finds names such as dump-3.sql on a Wednesday. After two nights, a rotation by counting has more than one match."""
    for pattern in patterns:
        head, star, tail = pattern.partition("*")
        start = head + star + tail.split("/")[0]
        for form in ("%u", "%w", "%d", "%j"):
            if star and glob(start, root_dir=root) == [start.replace("*", spell(form, NOW))]:
                yield start.replace("*", spell(form, NOW)), start.replace("*", spell(form, NOW - SHIFT))
                break


class Tree:
    """A directory with backups, or one in which the job prepares them."""

    def __init__(self, root, data=(), excluded=(), patterns=(), since=0, has_catalogue=False):
        self.root, self.data, self.excluded, self.since, self.has_catalogue = root, data, excluded, since, has_catalogue
        self.numbered = dict(numbered_days(root, patterns))

    def walk(self, path="", is_data=False):
        """Yields each path with its status, and whether it is a copy of the application's data."""
        try:
            names = os.listdir(os.path.join(self.root, path))
        except OSError:
            return
        is_data = is_data or any(name.startswith(REQUEST["markerPrefix"]) for name in names) or self.is_restored(path)
        for child in (os.path.join(path, name) for name in names):
            try:
                seen = os.lstat(os.path.join(self.root, child))
            except FileNotFoundError:
                continue
            if child in self.excluded:
                continue
            if seen.st_ctime >= self.since:
                yield child, seen, is_data
            if stat.S_ISDIR(seen.st_mode):
                yield from self.walk(child, is_data)

    def is_restored(self, path):
        return any(one.count("/") == path.count("/") and bool(one) == bool(path) and fnmatchcase(path, one) for one in self.data)

    def rename(self, path):
        # A tool such as pgBackRest finds its backups by names with a time, which no later night needs again.
        directory, name = os.path.split(path)
        if HASH.search(name) or (self.has_catalogue and WITH_TIME.search(name)):
            return os.path.join(self.rename(directory), name)
        if HASH.search(directory) or (self.has_catalogue and WITH_TIME.search(directory)):
            return os.path.join(self.rename(directory), self.rename(name))
        for old, new in self.numbered.items():
            path = re.sub(rf"(?<![^/]){re.escape(old)}(?![^/])", lambda _, new=new: new, path)
        return earlier(path)

    def has_own_date(self, path):
        """Whether it needs more than the new name of its directory."""
        directory, name = os.path.split(path)
        return self.rename(path) != os.path.join(self.rename(directory), name)

    def age(self):
        """Returns the files that record a date of the lab in their contents."""
        entries = list(self.walk())
        own = [(path, seen) for path, seen, is_data in entries if not is_data]
        stamps = [self.rename(path) for path, seen in own if self.is_stamp(path, seen)]
        times = {seen.st_ino: (seen.st_atime_ns - SHIFT * 10**9, seen.st_mtime_ns - SHIFT * 10**9) for _, seen, _ in entries}
        for path, seen in own:
            if stat.S_ISLNK(seen.st_mode):
                times[self.relink(os.path.join(self.root, path), seen)] = times[seen.st_ino]
        self.move([path for path, _ in own if self.has_own_date(path)])
        for path, seen, _ in self.walk():
            if seen.st_ino in times:
                os.utime(os.path.join(self.root, path), ns=times[seen.st_ino], follow_symlinks=False)
        return stamps

    def is_stamp(self, path, seen):
        # Tools such as borg keep their own state in hidden directories.
        is_hidden = "/." in f"/{os.path.dirname(path)}"
        if not stat.S_ISREG(seen.st_mode) or seen.st_size > LONGEST_STAMP or path.endswith(".log") or is_hidden:
            return False
        with open(os.path.join(self.root, path), errors="replace") as file:
            text = file.read()
        return earlier(text) != text and not HASH.search(text)

    def relink(self, link, seen):
        """Returns the inode of the link."""
        target = os.readlink(link)
        if self.rename(target) != target:
            os.remove(link)
            os.symlink(self.rename(target), link)
            os.lchown(link, seen.st_uid, seen.st_gid)
        return os.lstat(link).st_ino

    def move(self, paths):
        """In two steps, since today's backup takes the name that yesterday's gives up. Parents come first in `paths`."""
        if not paths:
            return
        aside = tempfile.mkdtemp(dir=self.root)
        for index, path in reversed(list(enumerate(paths))):
            os.rename(os.path.join(self.root, path), f"{aside}/{index}")
        for index, path in enumerate(paths):
            new = os.path.join(self.root, self.rename(path))
            os.makedirs(os.path.dirname(new), exist_ok=True)
            os.rename(f"{aside}/{index}", new)
        os.rmdir(aside)


def run(*argv):
    environment = {**os.environ, **REQUEST["env"], "TZ": "UTC", "BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK": "yes"}
    environment |= {"BORG_REPO": os.getcwd(), "BORG_RELOCATED_REPO_ACCESS_IS_OK": "yes", "RESTIC_REPOSITORY": os.getcwd()}
    return subprocess.run(argv, env=environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, check=True).stdout


def time_before(text, form):
    at = datetime.fromisoformat(text)
    return ((at.astimezone(UTC) if at.tzinfo else at) - timedelta(seconds=SHIFT)).strftime(form)


def age_restic():
    """Yields the old and the new id of each snapshot."""
    if not glob("snapshots/*"):
        return
    for snapshot in json.loads(run("restic", "snapshots", "--no-cache", "--no-lock", "--json")):
        known = set(os.listdir("snapshots"))
        run("restic", "rewrite", "--no-cache", "--forget", "--new-time", time_before(snapshot["time"], "%F %T"), snapshot["id"])
        yield snapshot["id"], (set(os.listdir("snapshots")) - known).pop()


def age_borg():
    """Yields the old and the new name of each archive, the oldest first."""
    if not os.path.exists("config"):
        return
    for archive in json.loads(run("borg", "list", "--json", "--format", "{comment}{hostname}"))["archives"]:
        old, new = archive["name"], earlier(archive["name"])
        if new != old:
            run("borg", "rename", f"::{old}", new)
        # Without a comment, older versions see nothing to do.
        options = ["--timestamp", time_before(archive["time"], "%FT%T"), f"--comment={archive['comment']}"]
        run(sys.executable, "-c", BORG_ON_HOST, archive["hostname"], "recreate", *options, f"::{new}")
        yield old, new


os.umask(0)
if tool := {"restic": age_restic, "borg": age_borg}.get(REQUEST.get("tool")):
    points = list(tool())
    # The job may run as any user.
    run("chmod", "-R", "a+rwX", ".")
    print(json.dumps({"points": points, "stamps": []}))
else:
    trees = [Tree(**one) for one in REQUEST["trees"]]
    print(json.dumps({"points": [], "stamps": [[index, path] for index, tree in enumerate(trees) for path in tree.age()]}))
