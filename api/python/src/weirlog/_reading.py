"""The state of a consumer, without threads, clock or network.

A partition's offsets advance in this order, and only `done` is committed automatically:

    received    the broker has sent the records before it
    given       the program has got them
    done        the program has asked for more since
    committed   the group has stored it
"""

import itertools
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import NamedTuple

from ._errors import PartitionLostError, WeirlogError
from ._proto import consumer_pb2 as pb
from ._records import Record

# An idle partition sends nothing when it has recovered, so a problem after this many seconds counts as a new one.
_RECOVERED_SECONDS = 60


class Assignment(NamedTuple):
    """An assigned partition. Its `generation` increases if the member loses it and is assigned it again."""

    topic: str
    partition: int
    generation: int


@dataclass(eq=False)
class Cursor:
    name: Assignment
    topic_id: bytes
    received: int | None = None
    given: int | None = None
    done: int | None = None
    committed: int | None = None
    # The number that stands for the partition in the current stream.
    number: int | None = None
    seek_id: int = 0
    # The position comes from a broker, so a leader whose log ends earlier is probably catching up.
    reached: bool = True
    failing_since: float | None = None
    failed_at: float = 0

    def failed(self, now: float) -> float:
        """Notes a problem, and returns for how long the partition has had problems."""
        if self.failing_since is None or now - self.failed_at > _RECOVERED_SECONDS:
            self.failing_since = now
        self.failed_at = now
        return now - self.failing_since


@dataclass
class _Chunk:
    cursor: Cursor
    records: list[Record]
    next_offset: int = 0
    credit: pb.Credit | None = None
    error: WeirlogError | None = None
    taken: int = 0


Offsets = dict[Cursor, int]


class Reading:
    """`send` passes a request to the current stream; None ends the stream."""

    def __init__(self, send: Callable[[pb.ConsumeRequest | None], None], *, in_group: bool, auto_commit: bool) -> None:
        self.cursors: dict[tuple[str, int], Cursor] = {}
        self.by_number: dict[int, Cursor] = {}
        # The partitions as of the last `take`.
        self.visible: list[Cursor] = []
        self.member_epoch = 0
        self._send = send
        self._in_group = in_group
        self._auto_commit = in_group and auto_commit
        self._ids = itertools.count(1)
        self._chunks: deque[_Chunk] = deque()
        self._in_hand: list[Cursor] = []
        self._revoking: list[int] = []
        self._commits: dict[int, Offsets] = {}
        self._changed = False
        self._draining = False

    @property
    def needs_take(self) -> bool:
        return self._changed or bool(self._chunks)

    def add(self, topic: str, partition: int, topic_id: bytes, offset: int | None) -> Cursor:
        cursor = Cursor(Assignment(topic, partition, next(self._ids)), topic_id, received=offset, given=offset)
        self.cursors[topic, partition] = cursor
        self._changed = True
        return cursor

    def take(self, limit: int) -> list[Record]:
        """Confirms the records of the last call, and returns the next ones."""
        self.confirm()
        if self._changed:
            self._apply_changes()
        taken: list[Record] = []
        while self._chunks and len(taken) < limit:
            chunk = self._chunks[0]
            if chunk.error:
                if taken:
                    break
                self._chunks.popleft()
                raise chunk.error
            end = chunk.taken + limit - len(taken)
            taken += chunk.records[chunk.taken : end]
            chunk.taken = end
            self._in_hand.append(chunk.cursor)
            if end < len(chunk.records):
                chunk.cursor.given = taken[-1].offset + 1
            else:
                chunk.cursor.given = chunk.next_offset
                self._refund(self._chunks.popleft())
        if not taken:
            self.confirm()  # Markers and aborted records need no processing.
        return taken

    def confirm(self) -> None:
        while self._in_hand:
            cursor = self._in_hand.pop()
            cursor.done = cursor.given

    def uncommitted(self) -> Offsets:
        """Returns the offsets after all records that the program has got."""
        offsets = {one: one.given for one in self.visible if one.given is not None and one.given != one.committed}
        if any(cursor.number is None for cursor in offsets):
            raise lost()
        return offsets

    def commit(self, offsets: Offsets) -> int | None:
        """Returns the id of the commit, if there is anything to commit."""
        if not offsets:
            return None
        commit = pb.Commit(commit_id=next(self._ids))
        for cursor, offset in offsets.items():
            commit.positions.add(assignment=cursor.number, next_offset=offset)
        self._commits[commit.commit_id] = offsets
        self._send(pb.ConsumeRequest(commit=commit))
        return commit.commit_id

    def commit_done(self) -> None:
        if self._auto_commit:
            owned = self.by_number.values()
            self.commit({one: one.done for one in owned if one.done is not None and one.done != one.committed})

    def seek(self, cursor: Cursor, offset: int) -> None:
        self._drop([cursor])
        cursor.received = cursor.given = offset
        self._in_hand.append(cursor)
        self._send_seek(cursor)

    def restart(self, cursor: Cursor, offset: int) -> None:
        """Continues at the offset after the buffered records, which a seek would skip."""
        cursor.received = offset
        self._chunks.append(_Chunk(cursor, [], offset))
        self._send_seek(cursor)

    def resume(self, cursor: Cursor) -> None:
        if cursor.seek_id:
            self._send_seek(cursor)  # After a failed seek, brokers before 0.3.0 resume at the old position.
        elif cursor.number is not None:
            self._send(pb.ConsumeRequest(resume=pb.Resume(assignments=[cursor.number])))

    def fail(self, cursor: Cursor, error: WeirlogError) -> None:
        """Lets `take` raise the error after the records that came before it."""
        self._forget_error(cursor)
        self._chunks.append(_Chunk(cursor, [], error=error))

    def leave(self) -> None:
        self._chunks.clear()
        self.commit_done()
        self._send(None)

    def on_assigned(self, assigned: pb.Assigned) -> None:
        self.member_epoch = assigned.member_epoch
        for one in assigned.partitions:
            if self._in_group:
                self.add(one.topic, one.partition, one.topic_id, None)
            cursor = self.by_number[one.assignment] = self.cursors[one.topic, one.partition]
            cursor.number = one.assignment
            if cursor.given is not None and cursor.given != one.start_offset:
                self.seek(cursor, cursor.given)  # The program has sought while the stream opened.

    def on_batch(self, batch: pb.Batch, records: list[Record]) -> None:
        credit = pb.Credit(records=batch.record_count, bytes=batch.records.ByteSize())
        cursor = self.by_number.get(batch.assignment)
        if not cursor or batch.seek_id != cursor.seek_id:
            self._send(pb.ConsumeRequest(credit=credit))
            return
        if cursor.failing_since is not None:
            self._forget_error(cursor)
        cursor.received, cursor.reached, cursor.failing_since = batch.next_offset, True, None
        # A batch without records takes no credit, so it must not take memory either.
        earlier = None if records else next((one for one in reversed(self._chunks) if one.cursor is cursor), None)
        if earlier:
            earlier.next_offset = batch.next_offset
        else:
            self._chunks.append(_Chunk(cursor, records, batch.next_offset, credit))

    def on_end(self, end: pb.EndOfPartition) -> None:
        if (cursor := self.by_number.get(end.assignment)) and cursor.received == end.next_offset:
            cursor.reached = True

    def on_revoking(self, revoking: pb.Revoking) -> None:
        self._drop([self.by_number[number] for number in revoking.assignments if number in self.by_number])
        self._changed = True
        if revoking.deadline.ToNanoseconds():
            self._revoking += revoking.assignments
        else:
            self._release(list(revoking.assignments))

    def on_committed(self, answer: pb.Committed) -> None:
        for cursor, offset in self._commits.pop(answer.commit_id, {}).items():
            if not answer.HasField("problem"):
                cursor.committed = offset

    def on_draining(self) -> None:
        """A member first finishes the records that it has in hand, so that its last commit includes them."""
        if self._in_group and self._in_hand:
            self._chunks.clear()
            self._draining = self._changed = True
        else:
            self.leave()

    def on_stream_end(self) -> None:
        """A member loses its partitions. Any other consumer continues after the records that the program has got."""
        for cursor in self.cursors.values():
            cursor.number, cursor.seek_id, cursor.received = None, 0, cursor.given
        for state in (self.by_number, self._chunks, self._revoking, self._commits):
            state.clear()
        if self._in_group:
            self.cursors.clear()
        self._draining, self._changed = False, True

    def _send_seek(self, cursor: Cursor) -> None:
        if cursor.number is not None:
            cursor.seek_id = next(self._ids)
            seek = pb.Seek(seek_id=cursor.seek_id, assignment=cursor.number, position={"offset": cursor.received})
            self._send(pb.ConsumeRequest(seek=seek))

    def _apply_changes(self) -> None:
        if self._draining:
            self.leave()
        elif self._revoking:
            self.commit_done()
            self._release(self._revoking)
        self.visible = list(self.cursors.values())
        self._revoking = []
        self._draining = self._changed = False

    def _release(self, numbers: Iterable[int]) -> None:
        released = {number: self.by_number.pop(number) for number in numbers if number in self.by_number}
        self._drop(list(released.values()))
        for cursor in released.values():
            cursor.number = None
        self.cursors = {key: cursor for key, cursor in self.cursors.items() if cursor.number is not None}
        if released:
            self._send(pb.ConsumeRequest(revoked=pb.Revoked(assignments=list(released))))

    def _drop(self, cursors: list[Cursor]) -> None:
        for chunk in self._chunks:
            if chunk.cursor in cursors:
                self._refund(chunk)
        self._chunks = deque(chunk for chunk in self._chunks if chunk.cursor not in cursors)

    def _forget_error(self, cursor: Cursor) -> None:
        self._chunks = deque(chunk for chunk in self._chunks if not (chunk.error and chunk.cursor is cursor))

    def _refund(self, chunk: _Chunk) -> None:
        if chunk.records:
            self._send(pb.ConsumeRequest(credit=chunk.credit))


def lost() -> PartitionLostError:
    message = "the consumer has lost its partitions: keep reading, the records after the last commit come again"
    return PartitionLostError("PARTITION_NOT_OWNED", message)
