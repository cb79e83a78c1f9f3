# Reads the first bytes of a stable sample, and of the files that the last drill recognised. Unlike the full checks, it does not rotate.
import heapq
import os
import zlib
from collections import Counter
from collections.abc import Iterator

from appearance import HEAD, Appearance, appearance_of
from checks import open_plain
from listing import Listing
from names import promised_kind
from summary import name_of
from verdict import Kind

SAMPLED = 1000
# Databases are few and important, so they are tracked outside the sample, too.
DATABASES = 16
# The most files to read as possible new names of one tracked file.
SUCCESSORS = 8


def look_at(path: bytes) -> Appearance:
    try:
        with open_plain(path) as file:
            return appearance_of(file.read(HEAD), path)
    except OSError:
        return Appearance.UNKNOWN


def id_of(path: bytes) -> str:
    """Returns the hashes of the path with and without its extension: the history must not contain file names."""
    return f"{zlib.crc32(path):08x}{zlib.crc32(os.path.splitext(path)[0]):08x}"


def stems_of(path: bytes) -> Iterator[bytes]:
    """Yields `a.png.locked`, `a.png` and `a`."""
    name = path.rfind(b"/") + 1
    end = len(path)
    while end > name:
        yield path[:end]
        end = path.rfind(b".", name, end)


def take_sample(listing: Listing) -> dict[str, object]:
    """Returns a `FormatSample`."""
    by_hash = listing.hashes.__getitem__
    looks = {path: look_at(path) for path in map(listing.path, heapq.nsmallest(SAMPLED, listing.files(), key=by_hash))}
    indexes = (index for index in listing.stores() if listing.kinds[index] == Kind.DATABASES)
    databases = map(listing.path, heapq.nsmallest(DATABASES, indexes, key=by_hash))
    candidates = {path: look_at(path) for path in databases} | looks
    named: dict[str, dict[str, int]] = {}
    for path, look in looks.items():
        kind = next(filter(None, map(promised_kind, stems_of(path) if look == Appearance.RANDOM else [path])), None)
        if kind and look != Appearance.UNKNOWN:
            counts = named.setdefault(name_of(kind), {"all": 0, "unrecognised": 0, "random": 0})
            counts["all"] += 1
            counts["unrecognised"] += look != Appearance.RECOGNISED
            counts["random"] += look == Appearance.RANDOM
    totals = Counter(looks.values())
    return {
        "weight": max(1, sum(1 for _ in listing.files()) / SAMPLED),
        "recognised": totals[Appearance.RECOGNISED],
        "random": totals[Appearance.RANDOM],
        "ids": [id_of(path) for path, look in candidates.items() if look == Appearance.RECOGNISED],
        "named": named,
    }


def find_tracked(listing: Listing, ids: list[str]) -> dict[str, dict[str, str]]:
    """Returns a `TrackedFile` for each id that still has a file, or an encrypted successor with another or a further extension."""
    hashes = {int(one[:8], 16) for one in ids}
    paths = {id_of(path): path for path in (listing.path(index) for index, found in enumerate(listing.hashes) if found in hashes)}
    states = {one: (look_at(paths[one]).name.lower(), paths[one]) for one in ids if one in paths}
    gone = {one: int(one[8:], 16) for one in ids if one not in paths}
    successors: dict[int, list[bytes]] = {stem: [] for stem in gone.values()}
    for path in map(listing.path, listing.files() if gone else []):
        for stem in map(zlib.crc32, stems_of(path)):
            if stem in successors and len(successors[stem]) < SUCCESSORS:
                successors[stem].append(path)
    for one, stem in gone.items():
        if successor := next((path for path in successors[stem] if look_at(path) == Appearance.RANDOM), None):
            states[one] = ("renamed", successor)
    return {one: {"state": state, "path": path.decode(errors="replace")} for one, (state, path) in states.items()}
