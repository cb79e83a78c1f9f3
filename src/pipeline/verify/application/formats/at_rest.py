# The program behind `checkAtRest`. Usage: at_rest.py FOLDER, with `paths` of possible SQLite files and `seconds` as JSON on standard input.
import json
import os
import sys
from concurrent.futures import Future, ThreadPoolExecutor, wait

from checks import open_plain
from databases import HEADER, check_at_rest
from listing import start_of
from verdict import Verdict


def check(path: str) -> Verdict:
    with open_plain(os.fsencode(path)) as file:
        return check_at_rest(file)


def describe(path: str, checking: Future[Verdict]) -> dict[str, str | bool]:
    if not checking.done():
        return {"path": path, "isUnchecked": True}
    verdict = checking.result()
    return {"path": path, **({"reason": verdict.reason} if verdict.is_broken else {})}


def main() -> None:
    os.chdir(sys.argv[1])
    asked = json.load(sys.stdin)
    paths = [path for path in asked["paths"] if start_of(os.fsencode(path), len(HEADER)) == HEADER]
    worker = ThreadPoolExecutor(1)
    # The smallest come first, so that one large file does not use up the time of the others.
    checks = {path: worker.submit(check, path) for path in sorted(paths, key=os.path.getsize)}
    wait(checks.values(), asked["seconds"])
    print(json.dumps([describe(*one) for one in checks.items()]), flush=True)
    # A normal exit would wait for the check that is still running.
    os._exit(0)


main()
