"""Chooses the stream that delivers each partition, without threads, clock or network.

The main stream has all partitions, and its broker forwards the records of other brokers. A partition that is read at
its source is paused there, and returns after any problem: only the main stream reports errors. `Sources` in
consumer.proto has the rules. A partition that changes its stream drops its prefetched records, so that each buffered
record holds the credit of an open stream.
"""

import itertools
import math
from collections.abc import Callable, Iterable

from ._cursor import Cursor, Link, Send
from ._prefetch import Chunk, Prefetch
from ._proto import consumer_pb2 as pb
from ._records import Record

# A new partition waits this long for the stream to its source.
_CONNECT_SECONDS = 1.0
_RELAY_SECONDS = 5.0


class Routes:
    """`usable` returns whether the client may use an address. `connect` begins a stream that names one partition."""

    def __init__(
        self, window_bytes: int, usable: Callable[[str], bool], connect: Callable[[Link, pb.ExplicitPartition], None]
    ) -> None:
        self.prefetch = Prefetch()
        self.main = Link("", window_bytes)
        self.direct: dict[str, Link] = {}
        # The time of the latest event, in seconds.
        self.now = 0.0
        self._usable = usable
        self._connect = connect
        self._lease_end = math.inf
        self._seek_ids = itertools.count(1)
        # The keys are (), (topic,) and (topic, partition). The longest one that matches decides.
        self._pauses: dict[tuple[str | int, ...], bool] = {}

    def is_paused(self, cursor: Cursor) -> bool:
        pauses = self._pauses
        return bool(pauses) and pauses.get(cursor.key, pauses.get(cursor.key[:1], pauses.get((), False)))

    def set_paused(self, scope: tuple[str | int, ...], paused: bool) -> None:
        self._pauses = {key: value for key, value in self._pauses.items() if key[: len(scope)] != scope}
        self._pauses[scope] = paused
        self.update()

    def update(self, new: Iterable[Cursor] = ()) -> None:
        """Moves each partition to the stream where it belongs. The `new` ones have delivered nothing yet."""
        cursors, unread = self.main.by_number.values(), set(new)
        sources = {one.source for one in cursors} - {""}
        targets = {one: self._choose(one, one in unread or not one.link, len(sources)) for one in cursors}
        moving = {cursor: link for cursor, link in targets.items() if link is not cursor.link}
        self.detach(moving)
        for link in (self.main, *self.direct.values()):
            if arriving := [cursor for cursor, target in moving.items() if target is link]:
                self._attach(link, arriving)
        for address in self.direct.keys() - sources:
            self.direct.pop(address).request(None)

    def detach(self, cursors: Iterable[Cursor]) -> None:
        leaving = {cursor: cursor.link for cursor in cursors if cursor.link}
        for link in dict.fromkeys(leaving.values()):
            numbers = [one.link_number for one in leaving if one.link is link and one.link_number is not None]
            if link is self.main:
                link.request(pb.ConsumeRequest(pause=pb.Pause(assignments=numbers)))
            elif numbers:
                link.request(pb.ConsumeRequest(unassign=pb.Unassign(assignments=numbers)))
                for number in numbers:
                    del link.by_number[number]
        for cursor in leaving:
            cursor.link, cursor.link_number, cursor.seek_id = None, None, 0
            cursor.moves += 1
        if leaving:
            self.prefetch.rewind(leaving)

    def seek(self, cursor: Cursor, offset: int) -> None:
        self.prefetch.seek(cursor, offset)
        cursor.validated = cursor.halted = False
        if cursor.link_number is not None:
            self.read_on(cursor)
        elif cursor.link:
            self.detach([cursor])
            self.update()

    def restart(self, cursor: Cursor, offset: int) -> None:
        """Continues at the offset after the buffered records, which a seek would skip."""
        cursor.received, cursor.goal = (offset, None), None
        cursor.given, cursor.done = cursor.given or cursor.received, cursor.done or cursor.received
        self.prefetch.add(Chunk(cursor, [], cursor.received))
        self.read_on(cursor)

    def read_on(self, cursor: Cursor) -> None:
        """Lets the partition's stream continue at `received`, also after a problem."""
        if not cursor.link or cursor.link_number is None:
            return
        cursor.moves += 1
        if cursor.received:
            offset, epoch = cursor.received
            cursor.seek_id = next(self._seek_ids)
            seek = pb.Seek(
                seek_id=cursor.seek_id,
                assignment=cursor.link_number,
                last_leader_epoch=epoch,
                epoch_read_from=cursor.read_from(cursor.received),
            )
            seek.position.offset = offset
            cursor.link.request(pb.ConsumeRequest(seek=seek))

    def retry(self, cursor: Cursor) -> None:
        """Continues a partition that a problem has stopped on the main stream."""
        # A seek that has failed is repeated. With an epoch, only a seek reports an offset beyond the log's end as
        # truncated.
        if cursor.seek_id or (cursor.received and cursor.received[1] is not None):
            self.read_on(cursor)
        elif cursor.number is not None:
            self.main.request(pb.ConsumeRequest(resume=pb.Resume(assignments=[cursor.number])))

    def on_batch(self, link: Link, batch: pb.Batch, records: list[Record]) -> None:
        size = batch.credit_bytes if batch.HasField("credit_bytes") else batch.records.ByteSize()
        if cursor := link.by_number.get(batch.assignment):
            cursor.begin(batch.base_offset)
        if not cursor or cursor.link is not link or batch.seek_id != cursor.seek_id:
            link.refund(batch.record_count, size)
            return
        self._on_read(cursor)
        epoch = batch.leader_epoch if batch.HasField("leader_epoch") else None
        cursor.enter(epoch, batch.base_offset)
        cursor.gap_offsets = max(batch.gap_offsets, 0 if cursor.given == cursor.received else cursor.gap_offsets)
        cursor.received, cursor.high_watermark = (batch.next_offset, epoch), batch.high_watermark
        self.prefetch.add(Chunk(cursor, records, cursor.received, epoch, link, size))

    def on_end(self, link: Link, end: pb.EndOfPartition) -> None:
        if cursor := link.by_number.get(end.assignment):
            cursor.begin(end.next_offset)
            if cursor.link is link and cursor.received and cursor.received[0] == end.next_offset:
                cursor.blocked_at = end.next_offset if end.high_watermark > end.next_offset else None
                self._on_read(cursor)

    def on_sources(self, sources: pb.Sources) -> None:
        if sources.HasField("lease"):
            self._lease_end = self.now + sources.lease.ToMilliseconds() / 1000
        for one in sources.partitions:
            if cursor := self.main.by_number.get(one.assignment):
                cursor.source = one.address
        self.update()

    def on_direct_open(self, link: Link, send: Send, first: pb.Assigned) -> None:
        """Removes the partition with which the stream had to open: its position may be outdated by now."""
        link.send = send
        if self.direct.get(link.address) is not link:
            link.request(None)
            return
        link.request(pb.ConsumeRequest(unassign=pb.Unassign(assignments=[one.assignment for one in first.partitions])))
        self.update()
        link.grant()

    def on_direct_assigned(self, link: Link, assigned: pb.Assigned) -> None:
        for one in assigned.partitions:
            cursor, moves = link.requested.popleft()
            if cursor.moves == moves:
                link.by_number[one.assignment], cursor.link_number = cursor, one.assignment
            else:
                link.request(pb.ConsumeRequest(unassign=pb.Unassign(assignments=[one.assignment])))

    def on_direct_end(self, link: Link) -> None:
        link.send = None
        if self.direct.get(link.address) is link:
            del self.direct[link.address]
            self.relay([cursor for cursor in self.main.by_number.values() if cursor.source == link.address])

    def relay(self, cursors: Iterable[Cursor]) -> None:
        """Returns partitions to the main stream for a while."""
        for cursor in cursors:
            cursor.relayed_until, cursor.near = self.now + _RELAY_SECONDS, False
        self.update()

    def on_main_end(self) -> None:
        for link in (self.main, *self.direct.values()):
            link.send = None
        self.detach(self.main.by_number.values())
        for cursor in self.main.by_number.values():
            cursor.number, cursor.validated, cursor.near = None, False, False
        self.direct.clear()
        self.main = Link("", self.main.window_bytes)

    def _on_read(self, cursor: Cursor) -> None:
        if cursor.failing_since is not None:
            self.prefetch.forget_error(cursor)
        cursor.reached, cursor.validated, cursor.halted, cursor.failing_since = True, True, False, None

    def _choose(self, cursor: Cursor, may_wait: bool, sources: int) -> Link | None:
        if cursor.revoking or self.is_paused(cursor):
            return None
        if (
            not cursor.source
            or cursor.failing_since is not None
            or not cursor.relayed_until <= self.now < self._lease_end
        ):
            return self.main
        if cursor.received is None and self._lease_end < math.inf:
            return self.main  # A member begins at the group's offset, which only the main stream can look up.
        if not (link := self.direct.get(cursor.source)):
            if not self._usable(cursor.source):
                return self.main
            link = self.direct[cursor.source] = Link(cursor.source, self.main.window_bytes // sources + 1, self.now)
            self._connect(link, cursor.explicit())
        if link.send:
            return link
        return None if may_wait and self.now < link.created_at + _CONNECT_SECONDS else self.main

    def _attach(self, link: Link, cursors: list[Cursor]) -> None:
        for cursor in cursors:
            cursor.link = link
        if link is self.main:
            for cursor in cursors:
                cursor.link_number = cursor.number
                self.read_on(cursor)
            numbers = [cursor.number for cursor in cursors if cursor.number is not None]
            link.request(pb.ConsumeRequest(resume=pb.Resume(assignments=numbers)))
        else:
            link.requested += [(cursor, cursor.moves) for cursor in cursors]
            link.request(pb.ConsumeRequest(assign=pb.Assign(partitions=map(Cursor.explicit, cursors))))
