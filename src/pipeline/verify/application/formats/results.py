# What the workers have found, kept where it outlives a worker that crashes or is killed: in shared memory, and the reasons in a file.
import json
import mmap
import tempfile
from collections.abc import Iterator

from verdict import Kind, State, Verdict

LONGEST_REASON = 200


def shared_bytes(size: int) -> memoryview:
    """Returns zeros that this process shares with those that it forks."""
    return memoryview(mmap.mmap(-1, size + 1))[:size]


class Results:
    """`kinds` and `states` have a byte for each file of the listing."""

    def __init__(self, kinds: bytearray) -> None:
        self.states = shared_bytes(len(kinds))
        self.kinds = shared_bytes(len(kinds))
        self.kinds[:] = kinds
        self._reasons = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115 (it is open as long as the program runs)

    def record(self, index: int, kind: Kind, verdict: Verdict) -> None:
        if verdict.is_broken:
            self._reasons.write(json.dumps([index, verdict.reason[:LONGEST_REASON]]).encode() + b"\n")
        self.kinds[index] = kind
        self.states[index] = verdict.state

    def mark(self, index: int, state: State) -> None:
        self.states[index] = state

    def mark_if_waiting(self, index: int, state: State) -> None:
        if self.states[index] == State.WAITING:
            self.states[index] = state

    def having(self, state: State) -> Iterator[int]:
        return (index for index, found in enumerate(self.states) if found == state)

    def reasons(self) -> Iterator[tuple[int, str]]:
        """Yields the broken files in the order in which they were found."""
        self._reasons.seek(0)
        with open(self._reasons.fileno(), "rb", closefd=False) as lines:
            for line in lines:
                try:
                    index, reason = json.loads(line)
                except ValueError:
                    # The disk was full, or the worker was killed within the line.
                    continue
                if self.states[index] >= State.BROKEN:
                    yield index, reason
