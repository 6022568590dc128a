"""Runs a handler for the jobs of a queue.

The broker extends the leases, runs suspects alone, and leases ahead of the credit while the handlers are fast.
A stream holds a limited number of jobs. So a full lane only finishes its jobs, and a new one takes the further jobs.
"""

import asyncio
import math
from collections.abc import Callable
from time import monotonic

from ._closing import GRACE_SECONDS, CloseLimit
from ._errors import UnavailableError
from ._handoff import Handoff, Held, Outcome
from ._handover import log
from ._proto import queue_pb2 as pb
from ._queues import Job, name_of, settlement
from ._runtime import Work, check_positive, from_any_thread, wait_for
from ._session import Session
from ._work_lane import WorkLane

_JOBS_PER_STREAM_MAX = 10_000
_PATIENCE_SECONDS_MIN = 1.0
# The brokers stop extending a lease after this time.
_HOLD_SECONDS = 3600.0
# The longest wait of a job that the broker has leased ahead.
_WAIT_SECONDS_MAX = 0.1
# While jobs wait, results gather for this time, because each message costs the broker a commit.
_GATHER_SECONDS = 0.004


def _warn_of_hang(job: Job) -> None:
    log.warning("%s has run for an hour and may run again: its handler still occupies the worker", name_of(job))


class Worker:
    """`start` has a handler begin the next waiting job, outside the client's thread."""

    def __init__(self, session: Session, queue: str, start: Callable[[Handoff], None], concurrency: int) -> None:
        check_positive(concurrency=concurrency)
        self._session = session
        self._cluster = session.cluster
        self._queue, self._start = queue, start
        self._concurrency = math.ceil(concurrency)
        # Only the last lane takes jobs.
        self._lanes: dict[WorkLane, asyncio.Task[None]] = {}
        self._tasks: set[asyncio.Task[None]] = set()
        self._handoff = Handoff(lambda: self._stopping or session.stopping)
        self._gathering: asyncio.TimerHandle | None = None
        self._stopping = self._flush_due = self._has_succeeded = False
        # A suspect waits for the handlers of the earlier lanes, at most for `_patience` seconds.
        self._earlier_over = asyncio.Event()
        self._patience = _PATIENCE_SECONDS_MIN
        # A stopping worker first waits for its handlers, and then for the brokers.
        self._handlers_over, self._brokers_over = asyncio.Event(), asyncio.Event()
        self._ended = asyncio.Event()
        self._failure: Exception | None = None

    def wake(self) -> None:
        self._stopping = True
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
        self._handoff.wake = from_any_thread(lambda _: self._flush())
        self._add_lane()
        self._flush()
        try:
            await self._handlers_over.wait()
            # Without results, the worker waits only to release the jobs that are on their way to it.
            await wait_for(self._brokers_over, self._cluster.timeout if self._count_unsettled() else GRACE_SECONDS)
        finally:
            for task in self._tasks:
                task.cancel()
            self._end()
        if self._failure:
            raise self._failure

    def _end(self) -> str | None:
        """Returns the warning about the jobs that the worker abandons."""
        if self._ended.is_set():
            return None
        self._stopping = True
        for event in self._ended, self._handlers_over, self._brokers_over:
            event.set()
        self._session.readers.discard(self)
        if not (count := self._count_unsettled()):
            return None
        self._cluster.counters.failures += count
        message = f"{count} jobs did not end before the worker closed: they run again when their leases end"
        log.warning("%s", message)
        return message

    def _count_unsettled(self) -> int:
        return sum(lane.ledger.count_unsettled() for lane in self._lanes)

    def _fail(self, cause: Exception) -> None:
        self._failure = self._failure or cause
        self.wake()

    def _spawn(self, work: Work[None]) -> asyncio.Task[None]:
        self._tasks.add(task := asyncio.create_task(work))
        task.add_done_callback(self._tasks.discard)
        return task

    def _add_lane(self) -> None:
        is_alone = self._concurrency <= _JOBS_PER_STREAM_MAX
        lane = WorkLane(self._cluster, self._queue, self._on_job, self._flush_soon, lease_ahead=is_alone)
        self._lanes[lane] = self._spawn(self._serve(lane, connected=bool(self._lanes)))

    async def _serve(self, lane: WorkLane, *, connected: bool) -> None:
        try:
            await lane.run(connected=connected)
        except Exception as cause:
            self._fail(cause)
            self._brokers_over.set()

    def _on_job(self, lane: WorkLane, job: Job) -> None:
        if job.suspect and not self._earlier_over.is_set():
            self._spawn(self._begin_alone(lane, job))
        else:
            self._begin(lane, job)

    async def _begin_alone(self, lane: WorkLane, suspect: Job) -> None:
        """The broker knows only the suspect's own lane. The first wait is short, as another worker may be idle."""
        if await wait_for(self._earlier_over, self._patience):
            self._patience = _PATIENCE_SECONDS_MIN
            self._begin(lane, suspect)
        else:
            self._patience = min(2 * self._patience, _HOLD_SECONDS / 2)
            lane.ledger.finished(suspect, settlement(suspect, "release"))
        self._flush_soon()

    def _begin(self, lane: WorkLane, job: Job) -> None:
        if self._stopping or self._session.stopping or lane.ledger.releasing:
            lane.ledger.finished(job, settlement(job, "release"))
            return
        begin_by = monotonic() + _WAIT_SECONDS_MAX if lane.ledger.count_running() > self._concurrency else math.inf
        overdue = asyncio.get_running_loop().call_later(_HOLD_SECONDS, _warn_of_hang, job)
        self._handoff.waiting.append(Held(lane, job, begin_by, overdue))
        try:
            self._start(self._handoff)
        except RuntimeError as cause:
            # A worker without threads or an event loop stops, or it would use up the attempts of every job.
            self._fail(cause)

    def _result(self, job: Job, outcome: Outcome) -> pb.Settlement:
        if outcome is None:
            return settlement(job, "release")
        if isinstance(outcome, BaseException):
            if isinstance(outcome, KeyboardInterrupt | SystemExit):
                self.wake()  # An async handler has ended the program's loop.
            log.error("attempt %d of %s failed", job.attempt, name_of(job), exc_info=outcome)
            return settlement(job, "retry", reason=type(outcome).__name__)
        self._has_succeeded |= outcome.result.outcome == pb.JOB_OUTCOME_DONE
        # A handler that has done other jobs is wrong only for some, and those fail alone.
        if outcome.not_run and not self._has_succeeded:
            self._fail(outcome.not_run)
        return outcome.result

    def _flush_soon(self) -> None:
        """The results of one turn of the event loop share a message."""
        if not self._flush_due:
            self._flush_due = True
            asyncio.get_running_loop().call_soon(self._flush)

    def _flush(self) -> None:
        self._flush_due = False
        self._stopping |= self._session.stopping
        if self._ended.is_set() or not self._lanes:
            return
        self._collect()
        self._share_concurrency()
        for lane in self._lanes:
            lane.flush()
        if all(lane.ledger.is_idle for lane in self._lanes):
            self._handlers_over.set()
        if all(lane.ledger.is_drained for lane in self._lanes):
            self._brokers_over.set()

    def _collect(self) -> None:
        handoff, ledger = self._handoff, next(reversed(self._lanes)).ledger
        handoff.listen()
        if is_late := handoff.is_late():
            ledger.congested()
        for held, outcome in handoff.collect(with_waiting=is_late or self._stopping):
            held.overdue.cancel()
            held.lane.ledger.finished(held.job, self._result(held.job, outcome))
        if self._gathering:
            self._gathering.cancel()
        if ledger.count_running() > self._concurrency:
            handoff.gathers = True
            self._gathering = asyncio.get_running_loop().call_later(_GATHER_SECONDS, self._flush)

    def _share_concurrency(self) -> None:
        running = [lane.ledger.count_running() for lane in self._lanes]
        if running[-1] >= _JOBS_PER_STREAM_MAX and sum(running) < self._concurrency and not self._stopping:
            self._add_lane()
        *earlier, last = self._lanes
        for lane in earlier:
            lane.ledger.stopping = True
            if lane.ledger.is_drained:
                self._lanes.pop(lane).cancel()
        elsewhere = sum(running[: len(earlier)])
        last.ledger.concurrency = min(self._concurrency - elsewhere, _JOBS_PER_STREAM_MAX)
        last.ledger.stopping = self._stopping
        if elsewhere and not self._stopping:
            self._earlier_over.clear()
        else:
            self._earlier_over.set()
