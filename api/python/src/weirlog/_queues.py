"""Single calls of work queues."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Literal, get_args

from ._admin import new_request_id
from ._cluster import Cluster
from ._errors import AlreadyExistsError
from ._failure import of_problem
from ._handover import log
from ._proto import queue_pb2 as pb
from ._records import Data, NewRecord, Record, decode, duration, encode_all
from ._tickets import call_with_ticket
from ._tracing import send_spans

JobOutcome = Literal["done", "retry", "bury", "extend", "release"]

_REASON_CHARACTERS_MAX = 1_000


@dataclass(frozen=True)
class Job:
    """A leased record. `attempt` is 1 for the first delivery, and `lease` is in seconds."""

    queue: str
    record: Record
    attempt: int
    lease: float
    receipt: bytes = field(repr=False)

    @property
    def suspect(self) -> bool:
        """Whether the job may have crashed a worker. A caller of `take` should then run it alone."""
        return isinstance(self, SuspectJob)


class SuspectJob(Job):
    """A further field in `Job` would break programs that unpack its fields."""


def to_job(queue: str, leased: pb.Job, lease: float) -> Job:
    record = decode(leased.topic, leased.partition, leased.record)
    return (SuspectJob if leased.suspect else Job)(queue, record, leased.attempt, lease, leased.receipt)


def name_of(job: Job) -> str:
    return f"the job {job.record.topic}-{job.record.partition}@{job.record.offset}"


def settlement(job: Job, outcome: JobOutcome, seconds: float | None = None, reason: str = "") -> pb.Settlement:
    return pb.Settlement(
        receipt=job.receipt,
        outcome=f"JOB_OUTCOME_{outcome.upper()}",
        duration=duration(seconds),
        reason=reason[:_REASON_CHARACTERS_MAX].encode(errors="replace").decode(),
    )


async def create_queue(
    cluster: Cluster,
    name: str,
    *,
    topics: Sequence[str] = (),
    lease: float | None = None,
    max_attempts: int | None = None,
    max_crashes: int | None = None,
    backoff: float | None = None,
    order_by_key: bool = False,
    dead_topic: str | None = None,
    hold: bool = True,
    exist_ok: bool = False,
) -> None:
    """Creates a queue over existing `topics`, or over a topic of its own name, which is created if it is missing.

    The dead topic is created too. It is NAME.dead by default; with "" dead jobs are only counted.

    Retention keeps the unfinished jobs unless `hold` is False. A hold needs the right to alter or create the topics.
    """
    # A broker of version 0.6.0 has no default, and would create a queue that drops its dead jobs.
    dead_topic = f"{name}.dead" if dead_topic is None else dead_topic
    settings = pb.QueueSettings(
        lease=duration(lease),
        max_attempts=max_attempts,
        max_crashes=max_crashes,
        backoff=duration(backoff),
        order_by_key=order_by_key,
        dead_topic=dead_topic,
    )
    if not hold:
        settings.hold = False
    request = pb.CreateQueueRequest(queue=name, settings=settings, request_id=new_request_id())
    for topic in [topics] if isinstance(topics, str) else topics:
        request.topics.add(topic=topic)
    try:
        created = await cluster.call(
            "QueueService/CreateQueue", request, pb.CreateQueueResponse, expected="UNKNOWN_TOPIC"
        )
        for warning in created.warnings:
            log.info("%s", warning)
    except AlreadyExistsError:
        if not exist_ok:
            raise


async def delete_queue(cluster: Cluster, name: str) -> None:
    """Deletes a queue. Its topics stay."""
    await cluster.call("QueueService/DeleteQueue", pb.DeleteQueueRequest(queue=name), pb.DeleteQueueResponse)


async def put(cluster: Cluster, topic: str, *records: NewRecord | Data, delay: float = 0) -> None:
    """Writes records to a topic, all or none, now or after `delay` seconds."""
    request = pb.PutRequest(
        topic=topic, records=encode_all(records), delay=duration(delay or None), request_id=new_request_id()
    )
    with send_spans(cluster.tracing, {topic: request.records}):
        if delay:
            await cluster.call("QueueService/Put", request, pb.PutResponse, writes="repeatable")
        else:
            await call_with_ticket(cluster, topic, "QueueService/Put", request, pb.PutResponse)
    cluster.counters.add_sent(len(records))


async def take(
    cluster: Cluster, queue: str, *, max_jobs: int = 1, wait: float = 20, skip_suspects: bool = False
) -> list[Job]:
    """Leases jobs. Waits up to `wait` seconds, at most 60, for the first one."""
    request = pb.TakeRequest(queue=queue, max_jobs=max_jobs, max_wait=duration(wait), request_id=new_request_id())
    request.skip_suspects = skip_suspects
    taken = await cluster.retry(
        lambda to, timeout: to.call("QueueService/Take", request, pb.TakeResponse, timeout + wait)
    )
    cluster.counters.records_received += len(taken.jobs)
    return [to_job(queue, job, taken.lease.ToMilliseconds() / 1000) for job in taken.jobs]


async def settle(
    cluster: Cluster, job: Job, outcome: JobOutcome = "done", *, seconds: float | None = None, reason: str = ""
) -> None:
    """Settles a job. `seconds` is the wait of "retry", or the new lease of "extend".

    Fails with STALE_RECEIPT if the job has gone to another worker.
    """
    if outcome not in get_args(JobOutcome):
        raise ValueError(f"outcome must be one of {get_args(JobOutcome)}, not {outcome!r}")
    request = pb.SettleRequest(queue=job.queue, settlements=[settlement(job, outcome, seconds, reason)])
    answer = await cluster.call("QueueService/Settle", request, pb.SettleResponse)
    if answer.refused:
        raise of_problem(answer.refused[0].problem).error()
