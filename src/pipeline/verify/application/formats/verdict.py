# The words that all parts of the reader share: the kinds of files, and what a check can say about one.
from enum import IntEnum
from typing import NamedTuple


class Kind(IntEnum):
    """In lower case, the names are those of `FileKind`."""

    OTHER_FILES = 0
    PICTURES = 1
    DOCUMENTS = 2
    ARCHIVES = 3
    REPOSITORIES = 4
    DATABASES = 5


# One broken store is a finding, so stores have a share of the time to themselves.
STORES = (Kind.REPOSITORIES, Kind.DATABASES)


class State(IntEnum):
    WAITING = 0
    # It took more than its share of the time.
    SLOW = 1
    # The check could not tell: a tool had trouble, or the application changed the file.
    UNKNOWN = 2
    # It was read, but has no format to compare it with.
    UNRECOGNISED = 3
    WHOLE = 4
    # Warnings: the checker complains about a block of a larger file, or only about a full-text index.
    BLOCK = 5
    STALE_INDEX = 6
    BROKEN = 7
    ZEROS = 8


class Verdict(NamedTuple):
    state: State
    reason: str = ""

    @property
    def is_broken(self) -> bool:
        return self.state >= State.BROKEN


WAITING = Verdict(State.WAITING)
UNKNOWN = Verdict(State.UNKNOWN)
UNRECOGNISED = Verdict(State.UNRECOGNISED)
WHOLE = Verdict(State.WHOLE)
BLOCK = Verdict(State.BLOCK)
STALE_INDEX = Verdict(State.STALE_INDEX)


def broken(reason: str) -> Verdict:
    return Verdict(State.BROKEN, reason)


def zeros(reason: str) -> Verdict:
    return Verdict(State.ZEROS, reason)
