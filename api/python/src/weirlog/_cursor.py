"""A consumer's state of one partition, and of one stream.

A partition's positions advance in this order, and only `done` is committed automatically:

    received    a broker has sent the records before it
    given       the program has got them
    done        the program has asked for more since
    committed   the group has stored it
"""

from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import NamedTuple

from ._proto import consumer_pb2 as pb
from ._records import start_position

# An idle partition sends nothing when it has recovered, so a problem after this many seconds counts as a new one.
_RECOVERED_SECONDS = 60
# Small records cost more memory as objects than as bytes, so a window also has a limit in records.
_BYTES_PER_RECORD = 256
_REFUNDS_PER_WINDOW = 4

# An offset, and the leader epoch of the record before it if that is known. Brokers detect truncation by the epoch.
Mark = tuple[int, int | None]
# Passes a request to a stream; None ends the stream.
Send = Callable[[pb.ConsumeRequest | None], None]


class Assignment(NamedTuple):
    """An assigned partition. Its `generation` increases if the member loses it and is assigned it again."""

    topic: str
    partition: int
    generation: int


@dataclass(eq=False, slots=True)
class Cursor:
    name: Assignment
    topic_id: bytes
    received: Mark | None = None
    given: Mark | None = None
    done: Mark | None = None
    committed: Mark | None = None
    # The first offset that the consumer or its group has read in each leader epoch since that of `done`.
    epoch_starts: dict[int, int] = field(default_factory=dict)
    # The offset after the last batch from which the program got records. Later offsets hold only markers.
    returned: int = 0
    # The broker's estimate of the start. The lag counts from here until `given` is known.
    start_offset: int = 0
    high_watermark: int = 0
    # The offsets that failovers have skipped, from the oldest buffered batch on.
    gap_offsets: int = 0
    # The offset that a finite loop has to reach.
    goal: int | None = None
    # The offset at which a broker has last said that an open transaction holds back further records.
    blocked_at: int | None = None

    # The partition's number in the main stream; None once the partition is lost or released.
    number: int | None = None
    revoking: bool = False
    # The member has lost the partition only because the client left a shunned broker.
    moved: bool = False
    # The address of the leader or of a near follower; empty for the main stream's broker.
    source: str = ""
    # The source is a follower that the leader has named, so a lookup of leaders does not replace it.
    near: bool = False
    # The stream that delivers the records, and the partition's number there.
    link: "Link | None" = None
    link_number: int | None = None
    seek_id: int = 0
    # Counts the changes of link and position, so that late answers are recognized.
    moves: int = 0
    # The partition stays on the main stream until this time, after a problem at its source.
    relayed_until: float = 0

    # The position comes from a broker, so a leader whose log ends earlier is probably catching up.
    reached: bool = True
    # A broker has read at the position since the last seek or reconnection.
    validated: bool = False
    # The program has got an error that only a seek ends.
    halted: bool = False
    failing_since: float | None = None
    failed_at: float = 0

    @property
    def key(self) -> tuple[str, int]:
        return self.name[:2]

    @property
    def lag(self) -> int:
        offsets = max(0, self.high_watermark - (self.given[0] if self.given else self.start_offset))
        # Fewer offsets are left once the position has passed the gap.
        return offsets - self.gap_offsets if offsets >= self.gap_offsets else offsets

    @property
    def at_goal(self) -> bool:
        if self.halted or not (self.validated and self.given and self.received and self.goal is not None):
            return self.halted
        # After a truncation, `given` belongs to the former log until the program has emptied the buffer.
        return self.goal <= self.given[0] <= self.received[0]

    @property
    def has_uncommitted_records(self) -> bool:
        return bool(self.given and min(self.returned, self.given[0]) > (self.committed[0] if self.committed else 0))

    def begin(self, offset: int, epoch: int | None = None) -> None:
        """Sets the start, unless it is known."""
        if self.received is None:
            self.received = self.given = self.done = self.committed = offset, epoch

    def enter(self, epoch: int | None, offset: int) -> None:
        """Notes that the offset was read in this epoch."""
        if epoch is not None and epoch not in self.epoch_starts:
            oldest = (self.done and self.done[1]) or 0
            self.epoch_starts = {one: start for one, start in self.epoch_starts.items() if one >= oldest}
            self.epoch_starts[epoch] = offset

    def read_from(self, mark: Mark | None) -> int | None:
        """Returns the offset at which reading continues if an unclean election has lost the mark's whole epoch."""
        if not mark or mark[1] is None:
            return None
        start = self.epoch_starts.get(mark[1], mark[0])
        return start if start < mark[0] else None

    def change_site(self) -> None:
        """Keeps the offsets, which a copy shares with its original. Its id and its leader epochs differ."""
        self.topic_id, self.source, self.epoch_starts = b"", "", {}
        self.received, self.given, self.done = (
            one and (one[0], None) for one in (self.received, self.given, self.done)
        )

    def failed(self, now: float) -> float:
        """Notes a problem, and returns for how long the partition has had problems."""
        if self.failing_since is None or now - self.failed_at > _RECOVERED_SECONDS:
            self.failing_since = now
        self.failed_at = now
        return now - self.failing_since

    def explicit(self) -> pb.ExplicitPartition:
        offset, epoch = self.received or (None, None)
        return pb.ExplicitPartition(
            topic=self.name.topic,
            topic_id=self.topic_id or None,
            partition=self.name.partition,
            start=start_position("earliest" if offset is None else offset),
            last_leader_epoch=epoch,
            epoch_read_from=self.read_from(self.received),
        )


@dataclass(eq=False)
class Link:
    """One Consume stream. It opens without credit, so that no records come before their routes are chosen."""

    address: str
    window_bytes: int
    created_at: float = 0
    # None unless the stream is open.
    send: Send | None = None
    by_number: dict[int, Cursor] = field(default_factory=dict)
    # The partitions whose `assigned` is awaited, each with its `moves` at the time of the request.
    requested: deque[tuple[Cursor, int]] = field(default_factory=deque)
    _granted: bool = False
    _owed_records: int = 0
    _owed_bytes: int = 0

    def request(self, request: pb.ConsumeRequest | None) -> None:
        if self.send:
            self.send(request)
        if request is None:
            self.send = None

    def grant(self) -> None:
        """Grants the whole window, once."""
        if not self._granted:
            self._granted = True
            self.refund(self.window_bytes // _BYTES_PER_RECORD + 1, self.window_bytes)

    def refund(self, records: int, size: int) -> None:
        """Returns credit in large steps, because each request wakes several threads."""
        self._owed_records += records
        self._owed_bytes += size
        if max(self._owed_records * _BYTES_PER_RECORD, self._owed_bytes) * _REFUNDS_PER_WINDOW >= self.window_bytes:
            self.request(pb.ConsumeRequest(credit=pb.Credit(records=self._owed_records, bytes=self._owed_bytes)))
            self._owed_records = self._owed_bytes = 0
