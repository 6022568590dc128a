"""A transaction in one call."""

import uuid
from collections.abc import Mapping, Sequence

from ._base_consumer import BaseConsumer
from ._cluster import Cluster
from ._errors import WeirlogError
from ._guest import to_client_thread
from ._proto import transactions_pb2 as pb
from ._queues import Job
from ._reading import lost
from ._records import Data, NewRecord, Written, encode_all
from ._tickets import call_with_ticket
from ._tracing import send_spans

_WRITE = "TransactionService/Write"


async def write(
    cluster: Cluster,
    records: Mapping[str, Sequence[NewRecord | Data]],
    *,
    commit: BaseConsumer | None = None,
    done: Sequence[Job] = (),
    request_id: uuid.UUID | None = None,
) -> list[Written]:
    """Atomically writes records by topic, commits a group consumer's offsets, and marks jobs as done.

    On failure, the consumer rewinds to its committed offsets. A repeated `request_id` is written only once.
    """
    consumer = commit._core if commit else None
    if consumer and (consumer.subscription.auto_commit or consumer.session.cluster is not cluster):
        raise ValueError("`commit` must be a consumer of this client with a group and auto_commit=False")
    if consumer:
        await to_client_thread()
    try:
        request = _request(records, done, request_id or uuid.uuid4())
        offsets = consumer.offsets_to_write() if consumer else {}
        if consumer and offsets:
            group = request.offsets
            group.group_id = consumer.subscription.group or ""
            group.member_id, group.member_epoch = consumer.streams.member_id, consumer.reading.member_epoch
            for cursor, (offset, epoch) in offsets.items():
                topic, partition = cursor.key
                group.offsets.add(
                    topic=topic,
                    topic_id=cursor.topic_id,
                    partition=partition,
                    next_offset=offset,
                    leader_epoch=epoch,
                    epoch_read_from=cursor.read_from((offset, epoch)),
                )
        if not (request.records or offsets or request.receipts.done):
            return []
        # A broker refuses a repeated request id whose headers differ, so such records carry no trace context.
        with send_spans(cluster.tracing, {one.topic: [] if request_id else one.records for one in request.records}):
            if len(request.records) == 1 and not (offsets or done or request_id):
                answer = await call_with_ticket(cluster, request.records[0].topic, _WRITE, request, pb.WriteResponse)
            else:
                answer = await _send(cluster, request, consumer.streams.site if consumer and offsets else None)
        cluster.counters.add_sent(sum(one.record_count for one in answer.records))
    except BaseException:
        if consumer:
            consumer.rewind()
        raise
    for cursor, mark in offsets.items():
        cursor.committed = mark
    return [
        Written(one.topic, one.partition, one.base_offset, one.record_count, answer.repeated) for one in answer.records
    ]


async def _send(cluster: Cluster, request: pb.WriteRequest, site: int | None) -> pb.WriteResponse:
    """A member's offsets are valid only in its `site`, so such a write waits for no other primary."""
    try:
        return await cluster.retry(
            lambda to, timeout: to.call(_WRITE, request, pb.WriteResponse, timeout),
            writes="repeatable",
            expected=None if site is None else "POLICY_VIOLATION",
            site=site,
        )
    except WeirlogError as error:
        if site is not None and error.outcome == "NOT_APPENDED" and cluster.follower.awaits_primary(error.metadata):
            raise lost() from error
        raise


def _request(
    records: Mapping[str, Sequence[NewRecord | Data]], done: Sequence[Job], name: uuid.UUID
) -> pb.WriteRequest:
    request = pb.WriteRequest(request_id=name.bytes)
    for topic, values in records.items():
        if encoded := encode_all(values):
            request.records.add(topic=topic, records=encoded)
    for job in done:
        if request.receipts.queue not in ("", job.queue):
            raise ValueError("the jobs of one write must belong to one queue")
        request.receipts.queue = job.queue
        request.receipts.done.append(job.receipt)
    return request
