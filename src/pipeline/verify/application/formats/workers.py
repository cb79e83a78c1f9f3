# Runs checks in a process of their own, so that no file can crash the reader, fill its memory or hold it beyond its time.
import os
import resource
import select
import signal
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import NoReturn

from budget import Budget, work_of_group
from listing import Listing
from results import Results, shared_bytes
from verdict import UNKNOWN, Kind, State, Verdict

Check = Callable[[Listing, int], tuple[Kind, Verdict]]

# Bytes that a worker may allocate beyond the listing that it inherits.
MOST_MEMORY = 300 << 20
# Seconds between two looks at a worker.
INTERVAL = 0.02


class Workers:
    """One worker at a time: the application and the other checks need a processor, too."""

    def __init__(self, listing: Listing, results: Results, budget: Budget) -> None:
        self._listing, self._results, self._budget = listing, results, budget
        # Where in its order the worker is.
        self._place = shared_bytes(8).cast("q")

    def run(self, check: Check, order: Sequence[int], until: float, patience: float) -> None:
        """Checks the files that still wait. `until` and `patience`, which is for one file, are shares of the budget."""
        states = self._results.states
        first = place = next((place for place, index in enumerate(order) if states[index] == State.WAITING), len(order))
        while place < len(order) and self._budget.spent() < until:
            state = self._supervise(check, order, place, until, patience)
            place = self._place[0]
            if place < len(order):
                # A file for which the whole pass was too short must not be the first one again on each night.
                self._results.mark_if_waiting(order[place], State.SLOW if state == State.WAITING and place == first else state)
            place += 1

    def _supervise(self, check: Check, order: Sequence[int], start: int, until: float, patience: float) -> State:
        """Returns the state of the file at which the worker has ended."""
        self._place[0] = start
        ended, alive = os.pipe()
        worker = os.fork()
        if worker == 0:
            self._work(check, order, start)
        os.close(alive)
        try:
            place, since = start, self._budget.spent()
            while not select.select([ended], [], [], INTERVAL)[0]:
                self._budget.note_work(worker, work_of_group(worker))
                spent = self._budget.spent()
                if self._place[0] != place:
                    place, since = self._place[0], spent
                elif spent - since > patience and place < len(order) - 1:
                    return State.SLOW
                if spent >= until:
                    return State.WAITING
            return State.UNKNOWN
        finally:
            os.close(ended)
            os.kill(worker, signal.SIGKILL)
            with suppress(ProcessLookupError):
                os.killpg(worker, signal.SIGKILL)
            usage = os.wait4(worker, 0)[2]
            self._budget.note_work(worker, usage.ru_utime + usage.ru_stime)

    def _work(self, check: Check, order: Sequence[int], start: int) -> NoReturn:
        try:
            os.setpgid(0, 0)
            limit_memory()
            for place in range(start, len(order)):
                self._place[0] = place
                if self._results.states[order[place]] == State.WAITING:
                    self._check(check, order[place])
            self._place[0] = len(order)
        finally:
            os._exit(0)

    def _check(self, check: Check, index: int) -> None:
        try:
            kind, verdict = check(self._listing, index)
        except Exception:
            # Checks name the errors that mean damage. Any other is trouble of a tool.
            kind, verdict = Kind(self._listing.kinds[index]), UNKNOWN
        self._results.record(index, kind, verdict)


def limit_memory() -> None:
    """The limit holds for each tool that this process starts, too. One that crashes at it writes no core file."""
    with open("/proc/self/statm", "rb") as file:
        most = int(file.read().split()[5]) * resource.getpagesize() + MOST_MEMORY
    resource.setrlimit(resource.RLIMIT_DATA, (most, most))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
