"""An operator's calls about a queue."""

from dataclasses import dataclass
from operator import index

from ._admin import new_request_id
from ._cluster import Cluster
from ._proto import queue_pb2 as pb
from ._proto.queue_pb2 import ControlQueueRequest as Control
from ._runtime import check_positive


@dataclass(frozen=True, kw_only=True)
class QueueInfo:
    """Numbers of jobs: put + repeated + kicked = ready + leased + waiting + dying + done + dead + gone.

    `gone_by` has the known reasons, such as "retention". `put` and `delayed` are None if the broker does not know them.
    """

    paused: bool
    put: int | None
    repeated: int
    kicked: int
    delayed: int | None
    ready: int
    leased: int
    waiting: int
    dying: int
    done: int
    dead: int
    dead_letters: int
    gone: int
    gone_by: dict[str, int]
    holds: bool = False


async def describe_queue(cluster: Cluster, name: str) -> QueueInfo:
    """Returns whether a queue is paused, and its jobs by state."""
    request = pb.DescribeQueueRequest(queue=name)
    summary = (await cluster.call("QueueService/DescribeQueue", request, pb.DescribeQueueResponse)).summary
    jobs = summary.figures
    return QueueInfo(
        paused=summary.paused,
        holds=summary.holds,
        put=jobs.put if jobs.HasField("put") else None,
        repeated=jobs.repeated,
        kicked=jobs.kicked,
        delayed=jobs.delayed if jobs.HasField("delayed") else None,
        ready=jobs.ready,
        leased=jobs.leased,
        waiting=jobs.waiting,
        dying=jobs.dying,
        done=jobs.done,
        dead=jobs.dead,
        dead_letters=jobs.dead_letters,
        gone=jobs.gone,
        gone_by={reason.name: count for reason, count in jobs.gone_by.ListFields()},
    )


async def pause_queue(cluster: Cluster, name: str) -> None:
    """Stops handing out jobs. Puts and settlements go on."""
    await _control(cluster, Control(queue=name, pause=Control.Pause()))


async def resume_queue(cluster: Cluster, name: str) -> None:
    """Hands out the jobs of a paused queue again."""
    await _control(cluster, Control(queue=name, resume=Control.Resume()))


async def kick_queue(cluster: Cluster, name: str, *, max_jobs: int | None = None, redrive: bool = False) -> int:
    """Hands out dead jobs again, and returns their number. `redrive` appends them to their original topics."""
    if max_jobs is not None:
        check_positive(max_jobs=max_jobs)
    if redrive:
        return await _control(cluster, Control(queue=name, redrive=Control.Redrive(max_jobs=max_jobs)))
    request = pb.KickQueueRequest(queue=name, max_jobs=max_jobs, request_id=new_request_id())
    return (await cluster.call("QueueService/KickQueue", request, pb.KickQueueResponse)).kicked


async def drop_job(cluster: Cluster, queue: str, topic: str, partition: int, offset: int) -> bool:
    """Removes a job, which then counts as gone. Returns False if it was finished."""
    return await _control(cluster, Control(queue=queue, drop_job=_position(topic, partition, offset))) > 0


async def retry_job(cluster: Cluster, queue: str, topic: str, partition: int, offset: int) -> bool:
    """Ends a job's wait for its retry. Returns False if it was not waiting for one."""
    return await _control(cluster, Control(queue=queue, retry_job=_position(topic, partition, offset))) > 0


async def retry_all_jobs(cluster: Cluster, queue: str) -> int:
    """Ends the waits of all jobs for their retries, and returns their number."""
    return await _control(cluster, Control(queue=queue, retry_all=Control.RetryAll()))


def _position(topic: str, partition: int, offset: int) -> pb.QueuePosition:
    # Protobuf would take None for 0, which names another job.
    return pb.QueuePosition(topic=topic, partition=index(partition), offset=index(offset))


async def _control(cluster: Cluster, request: Control) -> int:
    request.request_id = new_request_id()
    return (await cluster.call("QueueService/ControlQueue", request, pb.ControlQueueResponse)).jobs
