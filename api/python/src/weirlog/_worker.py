"""Connects a handler and its ledger to one `Work` stream after another.

The broker extends the leases and runs suspects alone. A worker asks only for as many jobs as it can begin at once.
"""

import asyncio
import math
import random
from collections.abc import Callable
from concurrent.futures import Future
from time import monotonic

from ._closing import GRACE_SECONDS, CloseLimit
from ._connection import Connection, Stream
from ._errors import UnavailableError, WeirlogError, is_outage
from ._failure import Failure, of_problem
from ._handlers import Handled
from ._handover import log
from ._proto import queue_pb2 as pb
from ._queues import Job, name_of, settlement, to_job
from ._runtime import check_positive, from_any_thread, wait_for
from ._session import Session
from ._work_ledger import WorkLedger

_JOBS_PER_STREAM_MAX = 10_000
_LOSSES_PER_WARNING = 10
# The brokers stop extending a lease after this time.
_HOLD_SECONDS = 3600.0
# The next stream may have a new token. Its opening reports a lasting refusal.
_OF_LOGIN = {"NOT_LOGGED_IN", "LOGIN_REFUSED"}


def _warn_of_hang(job: Job) -> None:
    log.warning("%s has run for an hour and may run again: its handler still occupies the worker", name_of(job))


class Worker:
    """`start` begins the handler outside the client's thread."""

    def __init__(self, session: Session, queue: str, start: Callable[[Job], Future[Handled]], concurrency: int) -> None:
        check_positive(concurrency=concurrency)
        self._session = session
        self._cluster = session.cluster
        self._queue, self._start = queue, start
        self._ledger = WorkLedger(min(math.ceil(concurrency), _JOBS_PER_STREAM_MAX))
        self._handlers: set[Future[Handled]] = set()
        self._stream: Stream[pb.WorkResponse] | None = None
        # The number of streams that have ended since the last job or heartbeat.
        self._losses = 0
        self._flush_due = self._has_succeeded = False
        # A stopping worker first waits for its handlers, and then for the brokers.
        self._handlers_over, self._brokers_over = asyncio.Event(), asyncio.Event()
        self._ended = asyncio.Event()
        self._failure: Exception | None = None

    def wake(self) -> None:
        self._ledger.stopping = True
        self._flush_soon()

    def lag(self) -> int:
        return 0

    async def close(self, limit: CloseLimit) -> None:
        """An interruption shortens only the wait for brokers: the running handlers may finish."""
        self.wake()
        end = min(limit.deadline, monotonic() + self._cluster.timeout)
        await wait_for(self._handlers_over, end - monotonic())
        await wait_for(self._ended, limit.left(end - monotonic()))
        if not self._ended.is_set() and (message := self._end()):
            self._failure = UnavailableError("TIMED_OUT", message)

    async def run(self) -> None:
        self._session.add(self._session.readers, self)
        self._flush()
        streams = asyncio.create_task(self._serve())
        try:
            await self._handlers_over.wait()
            # Without results, the worker waits only to release the jobs that are on their way to it.
            await wait_for(
                self._brokers_over, self._cluster.timeout if self._ledger.count_unsettled() else GRACE_SECONDS
            )
        finally:
            streams.cancel()
            self._end()
        if self._failure:
            raise self._failure

    def _end(self) -> str | None:
        """Returns the warning about the jobs that the worker abandons."""
        if self._ended.is_set():
            return None
        for event in self._ended, self._handlers_over, self._brokers_over:
            event.set()
        self._session.readers.discard(self)
        for handler in self._handlers:
            handler.cancel()
        if not (count := self._ledger.count_unsettled()):
            return None
        self._cluster.counters.failures += count
        message = f"{count} jobs did not end before the worker closed: they run again when their leases end"
        log.warning("%s", message)
        return message

    def _fail(self, cause: Exception) -> None:
        self._failure = self._failure or cause
        self.wake()

    async def _serve(self) -> None:
        try:
            await self._stay_connected()
        except Exception as cause:
            self._fail(cause)
            self._brokers_over.set()

    async def _stay_connected(self) -> None:
        """A wrong address must fail, but an outage must not end a worker."""
        connected = False
        while not self._ledger.is_drained:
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
        token = self._ledger.resume_token
        initial = pb.WorkInitial(queue=self._queue, client_id=self._cluster.client_id, resume_token=token)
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
            self._ledger.stream_ended()
            self._flush_soon()
        if not (failure.transient or failure.reason in _OF_LOGIN):
            raise failure.error()
        if failure.of_broker:
            self._cluster.avoid(stream.connection)
        self._cluster.counters.retries += 1
        self._losses += 1
        if self._losses % _LOSSES_PER_WARNING == 0:
            log.warning("the worker of %s keeps trying: %s", self._queue, failure.error())
        backoff = min(0.01 * 2 ** min(self._losses, 7), 1) * random.uniform(0.8, 1.2)
        await asyncio.sleep(max(backoff, failure.retry_delay or 0))

    def _on_response(self, response: pb.WorkResponse, lease: float) -> None:
        self._ledger.received(response)
        if response.HasField("jobs") or response.HasField("heartbeat"):
            self._losses = 0
        for leased in response.jobs.jobs:
            self._begin(to_job(self._queue, leased, lease))
        if response.HasField("settled"):
            for name, problem in self._ledger.confirmed(response.settled):
                self._cluster.counters.failures += 1
                log.warning("%s was not settled and may run again: %s", name, of_problem(problem).error())
        self._flush_soon()

    def _begin(self, job: Job) -> None:
        self._cluster.counters.records_received += 1
        self._ledger.arrived(job)
        if not (self._ledger.stopping or self._session.stopping):
            try:
                self._handlers.add(handler := self._start(job))
            except RuntimeError as cause:
                # A worker without threads or an event loop stops, or it would use up the attempts of every job.
                self._fail(cause)
            else:
                overdue = asyncio.get_running_loop().call_later(_HOLD_SECONDS, _warn_of_hang, job)
                handler.add_done_callback(from_any_thread(lambda done: self._on_handled(job, done, overdue)))
                return
        self._ledger.finished(job, settlement(job, "release"))

    def _on_handled(self, job: Job, handler: Future[Handled], overdue: asyncio.TimerHandle) -> None:
        overdue.cancel()
        self._handlers.discard(handler)
        if handler.cancelled():
            result = settlement(job, "release")
        elif raised := handler.exception():
            if isinstance(raised, KeyboardInterrupt | SystemExit):
                self.wake()  # An async handler has ended the program's loop.
            log.error("attempt %d of %s failed", job.attempt, name_of(job), exc_info=raised)
            result = settlement(job, "retry", reason=type(raised).__name__)
        else:
            result, not_run = handler.result()
            self._has_succeeded |= result.outcome == pb.JOB_OUTCOME_DONE
            # A handler that has done other jobs is wrong only for some, and those fail alone.
            if not_run and not self._has_succeeded:
                self._fail(not_run)
        self._ledger.finished(job, result)
        self._flush_soon()

    def _flush_soon(self) -> None:
        """The results of one turn of the event loop share a message."""
        if not self._flush_due:
            self._flush_due = True
            asyncio.get_running_loop().call_soon(self._flush)

    def _flush(self) -> None:
        self._flush_due = False
        self._ledger.stopping |= self._session.stopping
        while self._stream and not self._ended.is_set() and (update := self._ledger.next_update()):
            self._stream.send(pb.WorkRequest(update=update))
        if self._ledger.is_idle:
            self._handlers_over.set()
        if self._ledger.is_drained:
            self._brokers_over.set()
