"""The records that a consumer has received and not returned yet. The streams' windows bound them."""

from collections import deque
from collections.abc import Collection
from dataclasses import dataclass

from ._cursor import Cursor, Link, Mark
from ._errors import UnavailableError, WeirlogError
from ._records import Record


@dataclass(slots=True)
class Chunk:
    """Records of one leader epoch, or an error."""

    cursor: Cursor
    records: list[Record]
    end: Mark | None = None
    epoch: int | None = None
    # The stream whose credit the records hold.
    link: Link | None = None
    size: int = 0
    error: WeirlogError | None = None
    taken: int = 0

    def refund(self) -> None:
        if self.link:
            self.link.refund(len(self.records), self.size)


class Prefetch:
    def __init__(self) -> None:
        self.chunks: deque[Chunk] = deque()
        # The partitions whose `given` is not confirmed yet.
        self.in_hand: list[Cursor] = []
        # The chunk of the last record that was returned, until that record is confirmed.
        self._last: Chunk | None = None

    def add(self, chunk: Chunk) -> None:
        if not chunk.records:
            # A batch without records needs no credit, so it must not take memory either.
            earlier = next((one for one in reversed(self.chunks) if one.cursor is chunk.cursor), None)
            if earlier and not earlier.error:
                earlier.end = chunk.end
                chunk.refund()
                return
        self.chunks.append(chunk)

    def take(self, limit: int) -> list[Record]:
        taken: list[Record] = []
        while self.chunks and len(taken) < limit:
            chunk = self.chunks[0]
            cursor = chunk.cursor
            if chunk.error:
                if taken:
                    break
                self.chunks.popleft()
                cursor.halted = not isinstance(chunk.error, UnavailableError)
                raise chunk.error
            end = min(chunk.taken + limit - len(taken), len(chunk.records))
            taken += chunk.records[chunk.taken : end]
            self.in_hand.append(cursor)
            if chunk.records:
                chunk.taken, cursor.returned, self._last = end, chunk.records[-1].offset + 1, chunk
            if end < len(chunk.records):
                cursor.given = taken[-1].offset + 1, chunk.epoch
            else:
                cursor.given = chunk.end
                self.chunks.popleft().refund()
        if not taken:
            self.confirm()  # Markers and aborted records need no processing.
        return taken

    def take_following(self) -> Record | None:
        """The fast path of `confirm` and `take(1)` within a chunk. Returns None where they are needed."""
        chunk = self._last
        if not (chunk and self.chunks and self.chunks[0] is chunk):
            return None
        if chunk.taken + 1 >= len(chunk.records) or len(self.in_hand) != 1:
            return None
        cursor, record = chunk.cursor, chunk.records[chunk.taken]
        chunk.taken += 1
        cursor.done, cursor.given = cursor.given, (record.offset + 1, chunk.epoch)
        return record

    def confirm(self) -> None:
        self._last = None
        while self.in_hand:
            cursor = self.in_hand.pop()
            cursor.done = cursor.given

    @property
    def unconfirmed(self) -> Record | None:
        """The record that `repeat_last` would repeat."""
        return self._last.records[self._last.taken - 1] if self._last else None

    def repeat_last(self) -> Record | None:
        """Undoes an unconfirmed `take(1)`, and returns its record."""
        if not (chunk := self._last):
            return None
        cursor, record = chunk.cursor, chunk.records[chunk.taken - 1]
        if cursor.link:
            self.chunks.appendleft(Chunk(cursor, [record], cursor.given))
        else:
            cursor.received = cursor.done
        cursor.given, self._last = cursor.done, None
        return record

    def seek(self, cursor: Cursor, offset: int) -> None:
        cursor.given, cursor.committed, cursor.returned = (offset, None), None, 0
        cursor.epoch_starts.clear()
        self.rewind([cursor])
        self.in_hand.append(cursor)
        if self._last and self._last.cursor is cursor:
            self._last = None

    def rewind(self, cursors: Collection[Cursor]) -> None:
        """Drops the partitions' chunks, so that reading continues after the records that the program has got."""
        for chunk in self.chunks:
            if chunk.cursor in cursors:
                chunk.refund()
        self.chunks = deque(chunk for chunk in self.chunks if chunk.cursor not in cursors)
        for cursor in cursors:
            cursor.received = cursor.given

    def fail(self, cursor: Cursor, error: WeirlogError) -> None:
        """Lets `take` raise the error after the records that came before it."""
        self.forget_error(cursor)
        self.chunks.append(Chunk(cursor, [], error=error))

    def forget_error(self, cursor: Cursor) -> None:
        self.chunks = deque(chunk for chunk in self.chunks if not (chunk.error and chunk.cursor is cursor))
