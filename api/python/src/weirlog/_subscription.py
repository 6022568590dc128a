"""What a consumer reads, and how its streams open."""

import asyncio
import inspect
import math
from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import KW_ONLY, dataclass
from functools import partial
from typing import Literal

from ._cluster import Attempt, Cluster
from ._connection import Connection
from ._cursor import Assignment
from ._duplex import Stream
from ._partitions import find_offset
from ._proto import cluster_pb2, common_pb2
from ._proto import consumer_pb2 as pb
from ._records import Position, duration, isolation, start_position
from ._runtime import check_positive

_TOPICS_PER_CALL = 1000

Listener = Callable[[list[Assignment]], object]
Opened = tuple[Stream[pb.ConsumeResponse], pb.ConsumeInitialized]


def check_seconds(**waits: float | None) -> None:
    """A negative wait is one that has passed. With NaN, the wait would never end."""
    for name, seconds in waits.items():
        if seconds is not None and math.isnan(seconds):
            raise ValueError(f"{name} must be a number of seconds, not {seconds}")


@dataclass(frozen=True)
class Subscription:
    topics: str | Sequence[str]
    _: KW_ONLY
    group: str | None = None
    start: Position = "earliest"
    partitions: Sequence[int] | None = None
    read_committed: bool = True
    idle_timeout: float | None = None
    auto_commit: bool = True
    repeat_unfinished: bool = True
    always_repeat: bool = False
    instance_id: str | None = None
    session_timeout: float | None = None
    rebalance_timeout: float | None = None
    buffer_bytes: int = 8 << 20
    pattern: str | None = None
    until_end: bool = False
    rack: str | None = None
    compression: Literal["gzip"] | None = None
    on_assigned: Listener | None = None
    on_revoked: Listener | None = None
    on_lost: Listener | None = None
    reset_to: Position | Literal["error"] | None = None

    def __post_init__(self) -> None:
        check_positive(buffer_bytes=self.buffer_bytes)
        check_seconds(idle_timeout=self.idle_timeout)
        for name in ("session_timeout", "rebalance_timeout"):
            if self.group and getattr(self, name):
                check_positive(**{name: getattr(self, name)})
        if self.always_repeat and not self.repeat_unfinished:
            raise ValueError("give either always_repeat=True or repeat_unfinished=False")
        start_position(self.start)
        if isinstance(self.reset_to, int):
            raise TypeError(f'reset_to is "earliest", "latest", a datetime or "error", not the offset {self.reset_to}')
        if self.reset_to is not None and self.reset_to != "error":
            start_position(self.reset_to)
        if (
            not (self.topics or self.pattern)
            or self.group == ""
            or (self.partitions is not None and not self.partitions)
        ):
            raise ValueError("topics, group and partitions must not be empty")
        if self.group and self.partitions:
            raise ValueError("a group assigns the partitions: give either `group` or `partitions`")
        for name in ("instance_id", "pattern", "reset_to", "always_repeat", "on_assigned", "on_revoked", "on_lost"):
            if getattr(self, name) and not self.group:
                raise ValueError(f"{name} needs a `group`")
        if not (isinstance(self.pattern, str | None) and isinstance(self.rack, str | None)):
            raise TypeError("pattern and rack must be strings")
        if not all(map(callable, self.listeners)):
            raise TypeError("on_assigned, on_revoked and on_lost must be functions")
        if any(inspect.isgeneratorfunction(one) or inspect.isasyncgenfunction(one) for one in self.listeners):
            raise TypeError("a listener must not contain `yield`, because calling it would not run its body")
        if self.compression not in (None, "gzip"):
            raise ValueError(f'a consumer\'s compression is "gzip" or None, not {self.compression!r}')
        if self.until_end and self.idle_timeout is not None:
            raise ValueError("give either `until_end` or `idle_timeout`")

    @property
    def commits_automatically(self) -> bool:
        return bool(self.group) and self.auto_commit

    @property
    def repeats_records(self) -> bool:
        """Whether a new loop begins with the record at which the last one was left."""
        return bool(self.group) and self.repeat_unfinished

    @property
    def reset_position(self) -> Position | None:
        """Where a group continues if its offset is no longer in the log; None if the program has to seek."""
        return None if self.reset_to == "error" else self.reset_to or "earliest"

    @property
    def listeners(self) -> list[Listener]:
        return [one for one in (self.on_assigned, self.on_revoked, self.on_lost) if one is not None]

    @property
    def names(self) -> list[str]:
        return [self.topics] if self.topics and isinstance(self.topics, str) else list(dict.fromkeys(self.topics))

    async def resolve(self, cluster: Cluster, topic: str, partition: int, position: Position) -> int:
        """Returns an offset, so that a stream that opens later begins at the same record."""
        if isinstance(position, int):
            return start_position(position).offset
        # The end comes first: a record that arrives between the two lookups must not be skipped.
        end = await find_offset(cluster, topic, partition, "latest", read_committed=self.read_committed) or 0
        if position == "latest":
            return end
        found = await find_offset(cluster, topic, partition, position, read_committed=self.read_committed)
        return end if found is None else found

    async def discover(
        self, cluster: Cluster, known: Container[tuple[str, int]], start: Position
    ) -> list[tuple[str, int, bytes, int | None]]:
        """Returns the topic, number, topic id and first offset of each partition that is not known yet."""

        async def locate(topic: str, partition: int, topic_id: bytes) -> tuple[str, int, bytes, int | None]:
            offset = None if start == "earliest" else await self.resolve(cluster, topic, partition, start)
            return topic, partition, topic_id, offset

        added = []
        for name in self.names:
            found = await cluster.leaders(name)
            numbers = [one for one in self.partitions or range(len(found.partitions)) if (name, one) not in known]
            added += await asyncio.gather(*(locate(name, number, found.topic_id) for number in numbers))
        return added

    async def leaders(self, cluster: Cluster) -> list[cluster_pb2.TopicLeaders]:
        names = self.names
        topics: list[cluster_pb2.TopicLeaders] = []
        for first in range(0, len(names), _TOPICS_PER_CALL):
            request = cluster_pb2.DescribeClusterRequest(topics=names[first : first + _TOPICS_PER_CALL])
            found = await cluster.call("ClusterService/DescribeCluster", request, cluster_pb2.DescribeClusterResponse)
            topics += found.topics
        return topics

    def open_main(
        self, cluster: Cluster, partitions: Iterable[pb.ExplicitPartition], member_id: str
    ) -> Attempt[Opened]:
        initial = self._initial(cluster)
        if self.group:
            initial.start.CopyFrom(start_position(self.start))
            initial.group.CopyFrom(self._membership(member_id))
            initial.group.direct_reads = not cluster.bootstrap_only
        else:
            initial.partitions.partitions.extend(partitions)
        return partial(_open, initial)

    async def open_direct(self, cluster: Cluster, address: str, first: pb.ExplicitPartition) -> Opened:
        """Makes one attempt, and raises its Failure."""
        initial = self._initial(cluster)
        initial.routing = common_pb2.ROUTING_LEADER_ONLY
        initial.partitions.partitions.append(first)
        return await cluster.attempt_at(address, partial(_open, initial))

    def _initial(self, cluster: Cluster) -> pb.ConsumeInitial:
        return pb.ConsumeInitial(
            client_id=cluster.client_id,
            isolation=isolation(self.read_committed),
            rack=self.rack,
            columns=True,
            gzip=self.compression == "gzip",
        )

    def _membership(self, member_id: str) -> pb.GroupSubscription:
        return pb.GroupSubscription(
            group_id=self.group,
            topics=self.names,
            topic_pattern=self.pattern,
            member_id=member_id,
            instance_id=self.instance_id,
            session_timeout=duration(self.session_timeout),
            rebalance_timeout=duration(self.rebalance_timeout),
        )


async def _open(initial: pb.ConsumeInitial, to: Connection, timeout: float) -> Opened:
    initial.cluster_id = to.cluster_id
    request = pb.ConsumeRequest(initial=initial)
    stream, answer = await to.open("ConsumerService/Consume", request, pb.ConsumeResponse, timeout)
    return stream, answer.initial
