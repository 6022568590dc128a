"""A consumer's assignment and commits, without threads, clock or network."""

import itertools
from collections.abc import Collection, Iterable
from typing import Literal, NamedTuple

from ._cursor import Assignment, Cursor, Mark
from ._errors import PartitionLostError
from ._handover import log
from ._proto import common_pb2
from ._proto import consumer_pb2 as pb
from ._records import Record
from ._routes import Routes
from ._subscription import Subscription

Offsets = dict[Cursor, Mark]


class Change(NamedTuple):
    """A change of the assignment, named as its listener."""

    kind: Literal["on_assigned", "on_revoked", "on_lost"]
    cursors: list[Cursor]


class Reading:
    def __init__(self, subscription: Subscription, routes: Routes) -> None:
        self.routes = routes
        self.prefetch = routes.prefetch
        self.cursors: dict[tuple[str, int], Cursor] = {}
        # The partitions that the program knows of.
        self.visible: list[Cursor] = []
        self.member_epoch = 0
        # The id of the main stream's broker.
        self.broker_id = 0
        # Whether `next_change` may have something to report.
        self.changed = False
        # The kinds of changes that took partitions with uncommitted records, until a commit has reported that.
        self.forfeited: set[str] = set()
        self._subscription = subscription
        self._auto_commit = subscription.commits_automatically
        self._ids = itertools.count(1)
        self._commits: dict[int, Offsets] = {}
        self._unannounced: list[Cursor] = []
        self._draining = False

    @property
    def at_goals(self) -> bool:
        return all(cursor.at_goal for cursor in self.cursors.values())

    @property
    def has_records(self) -> bool:
        """With `until_end`, records stay in the buffer once all goals are reached, so that a busy topic ends too."""
        return bool(self.prefetch.chunks) and not (self._subscription.until_end and self.at_goals)

    def add(self, topic: str, partition: int, topic_id: bytes, offset: int | None) -> Cursor:
        cursor = self.cursors[topic, partition] = Cursor(Assignment(topic, partition, next(self._ids)), topic_id)
        if offset is not None:
            cursor.begin(offset)
        self.changed = True
        return cursor

    def take(self, limit: int) -> list[Record] | Change:
        """Confirms the records of the last call. Returns the next ones, or a change that awaits its listener."""
        self.prefetch.confirm()
        while self.changed and (change := self._next_change()):
            if getattr(self._subscription, change.kind):
                return change
            self.complete(change)
        records = self.prefetch.take(limit) if self.has_records else []
        if records and self._auto_commit:
            self.forfeited.clear()  # Such a program expects repetitions, and may call `commit` only hours later.
        return records

    def complete(self, change: Change) -> None:
        """Applies a change whose listener has returned."""
        if change.kind == "on_assigned":
            self._unannounced = []
            return
        commits = change.kind == "on_revoked" and self._auto_commit
        if not commits:
            self.forfeited |= {
                "moved" if one.moved else change.kind for one in change.cursors if one.has_uncommitted_records
            }
        if change.kind == "on_revoked":
            self.commit_done()
            self._release(change.cursors)
        gone = set(change.cursors)
        self.visible = [cursor for cursor in self.visible if cursor not in gone]

    def uncommitted(self, rest: Collection[Record] = (), *, omit_moved: bool = False) -> Offsets:
        """Confirms the records that the program has got before `rest`, and returns the offsets after them."""
        self.prefetch.confirm(rest)
        offsets = {one: one.done for one in self.visible if one.done and one.done != one.committed}
        if omit_moved:
            offsets = {cursor: mark for cursor, mark in offsets.items() if not cursor.moved}
        if any(cursor.number is None for cursor in offsets):
            raise lost()
        return offsets

    def report_forfeited(self) -> None:
        """Raises after a loss. A rebalance is routine, so it must not end a program that commits now and then."""
        if "on_lost" in self.forfeited:
            raise lost()
        if "on_revoked" in self.forfeited:
            log.warning("a rebalance took partitions before their records were committed: commit in on_revoked")
        moved = [one for one in self.visible if one.moved and one.has_uncommitted_records]
        if moved or "moved" in self.forfeited:
            log.warning("the member left a slow broker before its records were committed: they may come again")
        for cursor in moved:
            cursor.returned = 0
        self.forfeited.clear()

    def on_loss_reported(self) -> None:
        self.forfeited.clear()
        for cursor in self.visible:
            if cursor.number is None:
                cursor.returned = 0

    def commit(self, offsets: Offsets) -> int | None:
        """Returns the id of the commit, if there is anything to commit."""
        if not offsets:
            return None
        commit = pb.Commit(commit_id=next(self._ids))
        for cursor, (offset, epoch) in offsets.items():
            commit.positions.add(
                assignment=cursor.number,
                next_offset=offset,
                last_leader_epoch=epoch,
                epoch_read_from=cursor.read_from((offset, epoch)),
            )
        self._commits[commit.commit_id] = offsets
        self.routes.main.request(pb.ConsumeRequest(commit=commit))
        return commit.commit_id

    def due(self, cursors: Iterable[Cursor]) -> Offsets:
        """Returns the offsets that an automatic commit has yet to store."""
        return {one: one.done for one in cursors if self._auto_commit and one.done and one.done != one.committed}

    def commit_done(self) -> None:
        self.commit(self.due(self.routes.main.by_number.values()))

    def last_changes(self) -> list[Change]:
        """Returns what the listeners learn when the consumer closes."""
        changes = [
            Change("on_lost", [one for one in self.visible if one.number is None]),
            Change("on_revoked", [one for one in self.visible if one.number is not None]),
        ]
        return [change for change in changes if change.cursors and getattr(self._subscription, change.kind)]

    def leave(self) -> None:
        self.commit_done()
        self.routes.main.request(None)

    def on_assigned(self, assigned: pb.Assigned) -> None:
        self.member_epoch = assigned.member_epoch
        self.routes.update([self._assign(one) for one in assigned.partitions])
        self.routes.main.grant()

    def on_leader(self, cursor: Cursor, leader: common_pb2.Leader | pb.PreferredReplica) -> None:
        """Sets the source for a consumer without a group. A member gets its sources from its broker."""
        near = isinstance(leader, pb.PreferredReplica)
        if not self._subscription.group and (near or not cursor.near):
            cursor.source, cursor.near = "" if leader.broker_id == self.broker_id else leader.address, near

    def on_revoking(self, revoking: pb.Revoking) -> None:
        owned = self.routes.main.by_number
        cursors = [owned[number] for number in revoking.assignments if number in owned]
        self._stop(cursors)
        if not revoking.deadline.ToNanoseconds():
            self._release(cursors)

    def on_committed(self, answer: pb.Committed) -> None:
        for cursor, offset in self._commits.pop(answer.commit_id, {}).items():
            if not answer.HasField("problem"):
                cursor.committed = offset

    def on_draining(self) -> None:
        """A member first finishes the records that it has in hand, so that its last commit includes them."""
        if self._subscription.group:
            self._draining = True
            self._stop(list(self.cursors.values()))
        if self._draining and (self.prefetch.in_hand or self._subscription.on_revoked):
            self.commit_done()
        else:
            self.leave()

    def on_stream_end(self, *, moved: bool = False) -> None:
        """A member loses its partitions. Any other consumer continues after the records that the program has got."""
        self.routes.on_main_end()
        self._commits.clear()
        if self._subscription.group:
            for cursor in self.cursors.values():
                cursor.moved = moved
            self.cursors.clear()
        self._draining, self.changed = False, True

    def _assign(self, one: pb.AssignedPartition) -> Cursor:
        if self._subscription.group:
            self.add(one.topic, one.partition, one.topic_id, None)
        cursor = self.routes.main.by_number[one.assignment] = self.cursors[one.topic, one.partition]
        cursor.number, cursor.start_offset, cursor.revoking = one.assignment, one.start_offset, self._draining
        cursor.topic_id = one.topic_id
        if one.HasField("last_leader_epoch"):
            cursor.begin(one.start_offset, one.last_leader_epoch)
        if one.HasField("epoch_read_from"):
            cursor.enter(one.last_leader_epoch, one.epoch_read_from)
        if one.source:
            cursor.source = one.source
            cursor.begin(one.start_offset)
            return cursor
        cursor.link, cursor.link_number = self.routes.main, one.assignment
        self.on_leader(cursor, one.leader)
        if cursor.received and cursor.received[0] != one.start_offset:
            self.routes.read_on(cursor)  # The program has sought while the stream opened.
        return cursor

    def _next_change(self) -> Change | None:
        if gone := [one for one in self.visible if self.cursors.get(one.key) is not one]:
            return Change("on_lost", gone)
        if revoked := [one for one in self.visible if one.revoking]:
            return Change("on_revoked", revoked)
        self._release([one for one in self.cursors.values() if one.revoking])
        announced = set(self.visible).difference(self._unannounced)
        self.visible = list(self.cursors.values())
        self._unannounced = [one for one in self.visible if one not in announced]
        if self._unannounced:
            return Change("on_assigned", self._unannounced)
        if self._draining:
            self.leave()
        self.changed = False
        return None

    def _stop(self, cursors: list[Cursor]) -> None:
        for cursor in cursors:
            cursor.revoking = True
        self.routes.detach(cursors)
        self.changed = True

    def _release(self, cursors: list[Cursor]) -> None:
        numbers = [cursor.number for cursor in cursors if cursor.number is not None]
        for number in numbers:
            self.routes.main.by_number.pop(number).number = None
        if numbers:
            self.cursors = {key: cursor for key, cursor in self.cursors.items() if cursor.number is not None}
            if not self._draining:  # The stream's end releases all partitions.
                self.routes.main.request(pb.ConsumeRequest(revoked=pb.Revoked(assignments=numbers)))


def lost() -> PartitionLostError:
    message = "the consumer has lost partitions: keep reading, their records after the last commit come again"
    return PartitionLostError("PARTITION_NOT_OWNED", message)
