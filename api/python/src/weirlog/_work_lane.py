"""Connects a ledger to one `Work` stream after another."""

import asyncio
from collections.abc import Callable

from ._cluster import Cluster
from ._connection import Connection
from ._duplex import Stream
from ._errors import WeirlogError, is_outage
from ._failure import Failure, of_problem
from ._handover import log
from ._proto import queue_pb2 as pb
from ._queues import Job, to_job
from ._work_ledger import WorkLedger

_LOSSES_PER_WARNING = 10
# The next stream may have a new token. Its opening reports a lasting refusal.
_OF_LOGIN = {"NOT_LOGGED_IN", "LOGIN_REFUSED"}


class WorkLane:
    def __init__(
        self,
        cluster: Cluster,
        queue: str,
        on_job: Callable[["WorkLane", Job], None],
        on_change: Callable[[], None],
        *,
        lease_ahead: bool,
    ) -> None:
        self.ledger = WorkLedger(0)
        self._cluster, self._queue, self._lease_ahead = cluster, queue, lease_ahead
        self._on_job, self._on_change = on_job, on_change
        self._stream: Stream[pb.WorkResponse] | None = None
        # The number of streams that have ended since the last job or heartbeat.
        self._losses = 0

    def flush(self) -> None:
        while self._stream and (update := self.ledger.next_update()):
            self._stream.send(pb.WorkRequest(update=update))

    async def run(self, *, connected: bool) -> None:
        """A wrong address must fail, but an outage must not end a worker."""
        while not self.ledger.is_drained:
            try:
                stream, first = await self._cluster.retry(self._open)
                connected = True
                await self._work(stream, first)
            except WeirlogError as error:
                self._cluster.counters.failures += 1
                if not (connected and is_outage(error)):
                    raise
                log.warning("the worker of %s keeps trying: %s", self._queue, error)
                await asyncio.sleep(1)

    async def _open(self, to: Connection, timeout: float) -> tuple[Stream[pb.WorkResponse], pb.WorkResponse]:
        """The stream opens without credit, so an attempt that fails strands no job."""
        token = self.ledger.resume_token
        initial = pb.WorkInitial(queue=self._queue, client_id=self._cluster.client_id, resume_token=token)
        initial.lease_ahead = self._lease_ahead
        return await to.open("QueueService/Work", pb.WorkRequest(initial=initial), pb.WorkResponse, timeout)

    async def _work(self, stream: Stream[pb.WorkResponse], response: pb.WorkResponse) -> None:
        """Returns when the next stream is due."""
        lease = response.initial.lease.ToMilliseconds() / 1000
        silence = max(4 * response.initial.heartbeat_interval.seconds, 10)
        self._stream = stream
        try:
            while not response.HasField("draining"):
                self._on_response(response, lease)
                response = await stream.receive(silence)
            failure = Failure("SHUTTING_DOWN", f"{stream.connection.address} is stopping")
        except Failure as caught:
            failure = caught
        finally:
            self._stream = None
            stream.cancel()
            self.ledger.stream_ended()
            self._on_change()
        self._cluster.follower.advise(failure)
        if not (failure.transient or failure.reason in _OF_LOGIN):
            raise failure.error()
        if failure.of_broker:
            self._cluster.avoid(stream.connection)
        self._cluster.counters.retries += 1
        self._losses += 1
        if self._losses % _LOSSES_PER_WARNING == 0:
            log.warning("the worker of %s keeps trying: %s", self._queue, failure.error())
        await asyncio.sleep(failure.backoff(self._losses))

    def _on_response(self, response: pb.WorkResponse, lease: float) -> None:
        self.ledger.received(response)
        if response.HasField("jobs") or response.HasField("heartbeat"):
            self._losses = 0
        for leased in response.jobs.jobs:
            self._cluster.counters.records_received += 1
            self.ledger.arrived(job := to_job(self._queue, leased, lease))
            self._on_job(self, job)
        if response.HasField("settled"):
            for name, problem in self.ledger.confirmed(response.settled):
                self._cluster.counters.failures += 1
                log.warning("%s was not settled and may run again: %s", name, of_problem(problem).error())
        self._on_change()
