"""Single calls that write to or read from one partition."""

from collections.abc import Sequence
from typing import NamedTuple

from ._cluster import Cluster
from ._connection import Connection
from ._failure import Failure, of_problem
from ._proto import common_pb2, consumer_pb2, producer_pb2
from ._records import (
    Data,
    NewRecord,
    Position,
    Record,
    Written,
    decode,
    duration,
    encode_all,
    isolation,
    start_position,
)
from ._tracing import send_spans

_LOOKUPS_PER_CALL = 1000


class Fetched(NamedTuple):
    records: list[Record]
    next_offset: int


def written_of(topic: str, partition: int, count: int, result: producer_pb2.AppendResult) -> Written:
    """Raises the Failure of an append that has not succeeded."""
    if not result.HasField("appended"):
        failure = of_problem(result.failure.problem)
        failure.uncertain = result.failure.outcome != common_pb2.APPEND_OUTCOME_NOT_APPENDED
        raise failure
    done = result.appended
    return Written(topic, partition, done.base_offset if done.HasField("base_offset") else None, count, done.repeated)


async def append(
    cluster: Cluster,
    topic: str,
    partition: int,
    records: Sequence[NewRecord | Data],
    *,
    expected_offset: int | None = None,
    sequence: tuple[str, int] | None = None,
) -> Written:
    """Appends one batch; with `expected_offset` only if the partition ends there.

    `sequence` is a writer's name and the number of records that it has written to the partition before. Without it
    the call is not repeated after a lost answer, and raises OutcomeUnknownError.
    """
    request = producer_pb2.AppendRequest(topic=topic, partition=partition, expected_base_offset=expected_offset)
    request.records.SetInParent()
    (encoded := request.records.records).extend(encode_all(records))
    if sequence:
        request.producer.client_id, request.producer.base_sequence = sequence

    async def attempt(to: Connection, timeout: float) -> Written:
        response = producer_pb2.AppendResponse
        (result,) = (await to.call("ProducerService/Append", request, response, timeout, pinned=not sequence)).results
        return written_of(topic, partition, len(encoded), result)

    # A broker refuses a repeated sequence whose headers differ, so such records carry no trace context.
    with send_spans(cluster.tracing, {topic: [] if sequence else encoded}):
        written = await cluster.retry(attempt, writes="repeatable" if sequence else "once")
    cluster.counters.add_sent(written.count)
    return written


async def fetch(
    cluster: Cluster, topic: str, partition: int, offset: int, *, wait: float = 0, read_committed: bool = True
) -> Fetched:
    """Reads about 1 MiB from an offset on. Waits up to `wait` seconds for the first record."""
    request = consumer_pb2.FetchRequest(min_bytes=1, max_wait=duration(wait), isolation=isolation(read_committed))
    request.partitions.add(topic=topic, partition=partition, offset=offset)

    async def attempt(to: Connection, timeout: float) -> Fetched:
        (read,) = (
            await to.call("ConsumerService/Fetch", request, consumer_pb2.FetchResponse, timeout + wait)
        ).partitions
        if read.HasField("problem"):
            raise of_problem(read.problem)
        cluster.counters.records_received += len(read.records.records)
        return Fetched([decode(topic, partition, record) for record in read.records.records], read.next_offset)

    return await cluster.retry(attempt)


async def find_offset(
    cluster: Cluster, topic: str, partition: int, position: Position, *, read_committed: bool = True
) -> int | None:
    """Returns the offset of a position, or None for a time after the last record."""
    request = consumer_pb2.ListOffsetsRequest(isolation=isolation(read_committed))
    request.partitions.add(topic=topic, partition=partition, position=start_position(position))

    async def attempt(to: Connection, timeout: float) -> int | None:
        (found,) = (
            await to.call("ConsumerService/ListOffsets", request, consumer_pb2.ListOffsetsResponse, timeout)
        ).offsets
        if found.HasField("problem"):
            raise of_problem(found.problem)
        return found.offset if found.HasField("offset") else None

    return await cluster.retry(attempt)


async def find_ends(cluster: Cluster, partitions: Sequence[tuple[str, int]]) -> list[int | Failure]:
    """Returns the high watermark of each partition, or its own failure."""
    ends: list[int | Failure] = []
    for first in range(0, len(partitions), _LOOKUPS_PER_CALL):
        request = consumer_pb2.ListOffsetsRequest(isolation=isolation(read_committed=False))
        for topic, partition in partitions[first : first + _LOOKUPS_PER_CALL]:
            request.partitions.add(topic=topic, partition=partition, position=start_position("latest"))
        found = await cluster.call("ConsumerService/ListOffsets", request, consumer_pb2.ListOffsetsResponse)
        ends += [of_problem(one.problem) if one.HasField("problem") else one.offset for one in found.offsets]
    return ends
