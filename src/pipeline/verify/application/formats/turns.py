# The order in which all files have their turn over the nights: by the hash of the path, from where the drill before has stopped.
from array import array
from bisect import bisect_left
from collections.abc import Iterable

from listing import Listing
from results import Results
from verdict import State

# Stores and files advance at their own pace, so a turn holds two places: the upper bits of a store's hash, and below them a file's hash.
# Together they fit a number of JavaScript.
HASH_BITS = 32
DROPPED_BITS = 12


class Turns:
    def __init__(self, listing: Listing, turn: int) -> None:
        self._hashes = listing.hashes
        store, self._first_file = divmod(int(turn), 1 << HASH_BITS)
        self._first_store = store << DROPPED_BITS
        self.stores = self._in_turn(listing.stores(), self._first_store)
        self.files = self._in_turn(listing.files(), self._first_file)

    def next(self, results: Results) -> int:
        """Returns the turn of the next drill."""
        store = self._first_waiting(self.stores, results, self._first_store)
        file = self._first_waiting(self.files, results, self._first_file)
        return (store >> DROPPED_BITS << HASH_BITS) + file

    def _in_turn(self, indexes: Iterable[int], first: int) -> array:
        order = array("I", sorted(indexes, key=self._hashes.__getitem__))
        start = bisect_left(order, first, key=self._hashes.__getitem__)
        return order[start:] + order[:start]

    def _first_waiting(self, order: array, results: Results, otherwise: int) -> int:
        return next((self._hashes[index] for index in order if results.states[index] == State.WAITING), otherwise)
