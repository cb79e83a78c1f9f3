# The program behind read-formats.ts. Usage: main.py FOLDER, with the options as JSON on standard input. Prints `FormatsRead` as JSON.
import json
import os
import sys
import tempfile
import time

from budget import Budget
from checks import glance, read
from listing import Listing
from results import Results
from sample import find_tracked, take_sample
from summary import summarize
from turns import Turns
from verdict import State
from workers import Workers

# Shares of the time, counted from its start: for a glance at repositories and databases, and for their own checks.
GLANCES_UNTIL = 0.2
STORES_UNTIL = 0.4
# The share that one file may take while others wait.
PATIENCE = 0.25


def read_in_order(listing: Listing, turns: Turns, results: Results, end: float) -> None:
    """Repositories and databases first, then the newest files, then the others in turn. What took too long gets the time that is left."""
    newest = listing.newest_first()
    budget = Budget(end - time.monotonic())
    workers = Workers(listing, results, budget)
    workers.run(glance, turns.stores, GLANCES_UNTIL, PATIENCE)
    workers.run(read, turns.stores, STORES_UNTIL, PATIENCE)
    workers.run(read, newest, (1 + budget.spent()) / 2, PATIENCE)
    workers.run(read, turns.files, 1, PATIENCE)
    workers.run(read, turns.stores, 1, PATIENCE)
    slow = sorted(results.having(State.SLOW), key=listing.sizes.__getitem__)
    for index in slow:
        results.mark(index, State.WAITING)
    workers.run(read, slow, 1, 1)
    for index in slow:
        results.mark_if_waiting(index, State.SLOW)


def main() -> None:
    options = json.load(sys.stdin)
    end = time.monotonic() + options["seconds"]
    os.chdir(sys.argv[1])
    listing = Listing(options["except"], options["writtenSince"] / 1000)
    turns = Turns(listing, options["turn"])
    sampled = {"sample": take_sample(listing), "tracked": find_tracked(listing, options.get("tracked", []))}
    # One folder for all workers: one that is killed can't remove its files.
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch:
        tempfile.tempdir = scratch
        results = Results(listing.kinds)
        read_in_order(listing, turns, results, end)
        print(json.dumps({**summarize(listing, results), **sampled, "turn": turns.next(results)}))


main()
