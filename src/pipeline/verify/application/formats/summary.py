# Turns the results into the numbers and examples of `FormatsRead`.
from collections import Counter
from itertools import chain, zip_longest

from listing import Listing
from results import Results
from verdict import Kind, State

MOST_EXAMPLES = 200


def summarize(listing: Listing, results: Results) -> dict[str, object]:
    counts = Counter(zip(results.kinds, results.states, strict=True))
    folders: dict[int, Counter[str]] = {kind: Counter() for kind in Kind}
    for index in chain(results.having(State.BROKEN), results.having(State.ZEROS)):
        folders[results.kinds[index]][top_folder(listing.path(index))] += 1

    def count(kind: Kind, least: State) -> int:
        return sum(counts[kind, state] for state in State if state >= least)

    kinds = {
        name_of(kind): {
            "all": count(kind, State.WAITING),
            "read": count(kind, State.UNRECOGNISED),
            "broken": count(kind, State.BROKEN),
            "zeros": count(kind, State.ZEROS),
            "folders": folders[kind],
        }
        for kind in Kind
        if count(kind, State.WAITING)
    }
    read = sum(size for size, state in zip(listing.sizes, results.states, strict=True) if state >= State.UNRECOGNISED)
    return {
        "kinds": kinds,
        "unrecognised": counts[Kind.OTHER_FILES, State.UNRECOGNISED],
        "blocks": sum(counts[kind, State.BLOCK] for kind in Kind),
        "staleIndexes": counts[Kind.DATABASES, State.STALE_INDEX],
        "bytes": {"all": sum(listing.sizes), "read": read},
        "examples": examples(listing, results),
    }


def examples(listing: Listing, results: Results) -> list[dict[str, str]]:
    """Takes them from the kinds in turn, so that many pictures don't crowd out one database."""
    by_kind: dict[int, list[dict[str, str]]] = {kind: [] for kind in reversed(Kind)}
    for index, reason in results.reasons():
        kind = results.kinds[index]
        if len(by_kind[kind]) < MOST_EXAMPLES:
            by_kind[kind].append({"kind": name_of(Kind(kind)), "path": listing.path(index).decode(errors="replace"), "reason": reason})
    return [example for example in chain(*zip_longest(*by_kind.values())) if example][:MOST_EXAMPLES]


def name_of(kind: Kind) -> str:
    return kind.name.lower().replace("_", " ")


def top_folder(path: bytes) -> str:
    folder, slash, _ = path.partition(b"/")
    return folder.decode(errors="replace") if slash else "."
