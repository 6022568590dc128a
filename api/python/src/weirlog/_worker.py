"""Runs a handler for the jobs of a queue. A worker leases only as many jobs as it can begin at once."""

import asyncio
import contextlib
import threading
from collections.abc import Callable
from concurrent.futures import Future
from queue import SimpleQueue
from time import monotonic

from ._closing import CloseLimit
from ._errors import UnavailableError, WeirlogError, is_outage
from ._queues import Job, settle, take
from ._runtime import check_positive, log, wait_for
from ._session import Session
from ._suspect_turns import SuspectTurns

# A handler that hangs loses its job after this time.
_HOLD_SECONDS_MAX = 3600
# A take that passes over suspects ends soon, because the worker may have become idle.
_OTHERS_WAIT_SECONDS = 0.25
_JOBS_PER_TAKE_MAX = 10_000


def _name(job: Job) -> str:
    return f"the job {job.record.topic}-{job.record.partition}@{job.record.offset}"


class Retry(Exception):
    """A handler raises it to run the job again after `delay` seconds, or after the queue's backoff."""

    def __init__(self, reason: str = "", *, delay: float | None = None) -> None:
        super().__init__(reason)
        self.delay = delay


class Bury(Exception):
    """A handler raises it for a job that cannot succeed. The job is dead at once."""


class HandlerThreads:
    """Runs a blocking handler on daemon threads.

    A ThreadPoolExecutor refuses work once the main thread has ended, and a hung handler would keep its process alive.
    """

    def __init__(self, handle: Callable[[Job], BaseException | None], limit: int) -> None:
        self._handle = handle
        self._unstarted = limit
        self._jobs: SimpleQueue[tuple[Job, Future[BaseException | None]] | None] = SimpleQueue()

    def start(self, job: Job) -> Future[BaseException | None]:
        if self._unstarted > 0:
            threading.Thread(target=self._serve, name="weirlog-job", daemon=True).start()
            self._unstarted -= 1
        result: Future[BaseException | None] = Future()
        self._jobs.put((job, result))
        return result

    def close(self) -> None:
        self._jobs.put(None)

    def _serve(self) -> None:
        while taken := self._jobs.get():
            job, result = taken
            if result.set_running_or_notify_cancel():
                result.set_result(self._handle(job))
        self.close()  # The next thread ends too.


class Worker:
    """`start` begins the handler outside the client's thread. Its future returns what the handler raised."""

    def __init__(
        self, session: Session, queue: str, start: Callable[[Job], Future[BaseException | None]], concurrency: int
    ) -> None:
        check_positive(concurrency=concurrency)
        self._session = session
        self._cluster = session.cluster
        self._queue, self._start, self._concurrency = queue, start, concurrency
        self._running: dict[asyncio.Task[None], float] = {}  # Each task has the time at which its hold ends.
        self._handlers: set[asyncio.Future[BaseException | None]] = set()
        self._turns = SuspectTurns()
        self._stop = asyncio.Event()
        self._ended = asyncio.Event()
        self._failure: Exception | None = None

    def wake(self) -> None:
        self._stop.set()

    def lag(self) -> int:
        return 0

    async def close(self, limit: CloseLimit) -> None:
        """An interruption shortens only the wait for brokers: the running handlers may finish."""
        self.wake()
        end = min(limit.deadline, monotonic() + self._cluster.timeout)
        if self._handlers:
            await asyncio.wait(self._handlers, timeout=max(0, end - monotonic()))
        await wait_for(self._ended, limit.left(end - monotonic()))
        if abandoned := sum(task.cancel() for task in self._running):
            message = f"{abandoned} jobs did not end before the worker closed: they run again when their leases end"
            log.warning("%s", message)
            self._failure = UnavailableError("TIMED_OUT", message)
        self._session.readers.discard(self)

    async def run(self) -> None:
        self._session.add(self._session.readers, self)
        stop = asyncio.create_task(self._stop.wait())
        try:
            await self._take_jobs(stop)
        finally:
            stop.cancel()
            if self._running:
                await asyncio.wait(self._running)
            self._ended.set()
            self._session.readers.discard(self)
        if self._failure:
            raise self._failure

    @property
    def _stopping(self) -> bool:
        return self._stop.is_set() or self._session.stopping

    async def _take_jobs(self, stop: asyncio.Task[object]) -> None:
        connected = False
        while not self._stopping:
            self._running = {task: end for task, end in self._running.items() if not task.done()}
            free = min(self._concurrency - len(self._running), _JOBS_PER_TAKE_MAX)
            if not free:
                await asyncio.wait(self._running, return_when=asyncio.FIRST_COMPLETED)
                continue
            taking = asyncio.create_task(self._take(free, wait=20 if connected else 0))
            await asyncio.wait([taking, stop], return_when=asyncio.FIRST_COMPLETED)
            # The jobs of an answer in flight would stay leased if the call were cancelled at once.
            await asyncio.wait([taking], timeout=0.5)
            if taking.cancel():
                return
            try:
                for job in taking.result():
                    if job.suspect and self._concurrency > 1:
                        await self._work_alone(job, stop)
                    else:
                        self._launch(job)
                connected = True
            except WeirlogError as error:
                self._cluster.counters.failures += 1
                if not (connected and is_outage(error)):
                    raise
                log.warning("the worker of %s keeps trying: %s", self._queue, error)
                await wait_for(self._stop, 1)

    async def _take(self, free: int, wait: float) -> list[Job]:
        busy = bool(self._leased())
        if skips := self._turns.begin_take(busy=busy):
            wait = _OTHERS_WAIT_SECONDS if busy else 0
        jobs = await take(self._cluster, self._queue, max_jobs=free, wait=wait, skip_suspects=skips)
        if not jobs and not self._leased():
            self._turns.idle()
        return jobs

    def _launch(self, job: Job) -> asyncio.Task[None]:
        task = asyncio.create_task(self._work(job))
        self._running[task] = monotonic() + _HOLD_SECONDS_MAX
        return task

    def _leased(self) -> list[asyncio.Task[None]]:
        """Returns the running tasks, except hung ones that have lost their jobs."""
        now = monotonic()
        return [task for task, end in self._running.items() if now < end and not task.done()]

    async def _work_alone(self, job: Job, stop: asyncio.Task[object]) -> None:
        """Runs a suspect once the running jobs have ended, or releases it if they take too long."""
        began = monotonic()
        if self._leased():
            await self._drain(job, stop)
            busy = bool(self._leased())
            try:
                # The extension fails if the suspect was dropped or has gone to another worker meanwhile.
                await settle(self._cluster, job, "release" if busy else "extend")
            except WeirlogError as error:
                log.warning("%s was not begun: %s", _name(job), error)
                return
            if busy:
                self._turns.gave_up(_name(job), monotonic() - began)
                return
        self._turns.drained(monotonic() - began)
        await asyncio.wait([self._launch(job)], timeout=_HOLD_SECONDS_MAX)

    async def _drain(self, suspect: Job, stop: asyncio.Task[object]) -> None:
        extending = asyncio.create_task(self._extend(suspect))
        end = monotonic() + self._turns.patience(_name(suspect))
        try:
            for task in self._leased():
                seconds = min(end, self._running[task]) - monotonic()
                await asyncio.wait([task, stop], timeout=seconds, return_when=asyncio.FIRST_COMPLETED)
        finally:
            extending.cancel()

    async def _work(self, job: Job) -> None:
        name = _name(job)
        try:
            if self._stopping or not (running := self._begin(job)):
                await settle(self._cluster, job, "release")
                return
            match await self._handle(job, running):
                case None:
                    await settle(self._cluster, job)
                case Bury() as bury:
                    await settle(self._cluster, job, "bury", reason=str(bury))
                case Retry() as retry:
                    await settle(self._cluster, job, "retry", seconds=retry.delay, reason=str(retry))
                case raised:
                    log.error("attempt %d of %s failed", job.attempt, name, exc_info=raised)
                    await settle(self._cluster, job, "retry", reason=repr(raised))
        except WeirlogError as error:
            self._cluster.counters.failures += 1
            log.warning("%s was not settled and may run again: %s", name, error)

    def _begin(self, job: Job) -> Future[BaseException | None] | None:
        """A worker without threads or an event loop stops, or it would use up the attempts of every job."""
        try:
            return self._start(job)
        except RuntimeError as cause:
            self._failure = cause
            self.wake()
            return None

    async def _handle(self, job: Job, running: Future[BaseException | None]) -> BaseException | None:
        extending = asyncio.create_task(self._extend(job))
        began = monotonic()
        self._handlers.add(handler := asyncio.wrap_future(running))
        try:
            return await handler
        except (KeyboardInterrupt, SystemExit) as raised:
            self.wake()  # An async handler has ended the program's loop, and must not end the client's too.
            return raised
        finally:
            self._handlers.discard(handler)
            extending.cancel()
            self._turns.job_seconds = monotonic() - began

    async def _extend(self, job: Job) -> None:
        until = monotonic() + _HOLD_SECONDS_MAX
        while monotonic() < until:
            await asyncio.sleep(job.lease / 3)
            with contextlib.suppress(WeirlogError):  # The final settlement reports a lost lease.
                await settle(self._cluster, job, "extend")
