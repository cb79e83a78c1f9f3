# The program behind `checkAtRest`. Usage: at_rest.py FOLDER, with the paths of possible SQLite files as JSON on standard input.
import json
import os
import sys

from checks import open_plain
from databases import HEADER, check_at_rest
from listing import start_of


def main() -> None:
    os.chdir(sys.argv[1])
    found = []
    for name in json.load(sys.stdin):
        path = os.fsencode(name)
        if start_of(path, len(HEADER)) == HEADER:
            with open_plain(path) as file:
                verdict = check_at_rest(file)
            found.append({"path": name, **({"reason": verdict.reason} if verdict.is_broken else {})})
    print(json.dumps(found))


main()
