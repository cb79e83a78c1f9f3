# The time for reading. It is over when the clock says so and the workers have had some processor time, as a busy machine gives it late.
import os
import time
from contextlib import suppress

# In seconds: the processor time that is enough for a small volume, and how long to wait for it beyond the budget.
LEAST_WORK = 1.5
LONGEST_OVERTIME = 20


class Budget:
    def __init__(self, seconds: float) -> None:
        self._seconds = max(seconds, 0.001)
        self._start = time.monotonic()
        self._work: dict[int, float] = {}

    def note_work(self, worker: int, seconds: float) -> None:
        """Takes the processor time that a worker has used so far."""
        self._work[worker] = max(seconds, self._work.get(worker, 0))

    def spent(self) -> float:
        """Returns the share that is used: 1 or more when the time is over."""
        passed = time.monotonic() - self._start
        work = sum(self._work.values())
        return max(min(passed / self._seconds, work / LEAST_WORK), passed / (self._seconds + LONGEST_OVERTIME))


def work_of_group(group: int) -> float:
    """Returns the seconds of processor time of a process group, with its ended children. `os.times` lacks those that still run."""
    ticks = 0
    for process in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError):
            if os.getpgid(int(process)) == group:
                with open(f"/proc/{process}/stat", "rb") as file:
                    # proc_pid_stat(5): utime, stime, cutime and cstime.
                    ticks += sum(map(int, file.read().rpartition(b")")[2].split()[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")
