"""Passes jobs from the client's thread to the handlers, and their results back.

A handler goes on to the next waiting job by itself. Waking the client's thread for each job would cost more than a
short job does.
"""

import asyncio
import threading
from collections import deque
from collections.abc import Callable, Coroutine
from queue import SimpleQueue
from time import monotonic
from typing import Any, NamedTuple

from ._handlers import Handled
from ._queues import Job
from ._work_lane import WorkLane

# None for a job that has not run.
Outcome = Handled | BaseException | None


class Held(NamedTuple):
    lane: WorkLane
    job: Job
    begin_by: float
    overdue: asyncio.TimerHandle


class Handoff:
    """Thread-safe, because each change of a deque is atomic."""

    def __init__(self, is_stopping: Callable[[], bool]) -> None:
        self.waiting: deque[Held] = deque()
        self.wake: Callable[[None], None] = lambda _: None
        # The client's thread will collect the results soon without being woken.
        self.gathers = False
        self._results: deque[tuple[Held, Outcome]] = deque()
        self._is_stopping = is_stopping
        self._woken = False

    def _next(self) -> Held | None:
        try:
            return self.waiting.popleft()
        except IndexError:
            return None

    def begin(self) -> Held | None:
        """Returns the next job, unless it must be released."""
        held = self._next()
        if held and (self._is_stopping() or monotonic() > held.begin_by):
            self.waiting.appendleft(held)
            self._wake_once()
            return None
        return held

    def end(self, held: Held, outcome: Outcome) -> None:
        self._results.append((held, outcome))
        if not (self.gathers and self.waiting):
            self._wake_once()

    def _wake_once(self) -> None:
        if not self._woken:
            self._woken = True
            self.wake(None)

    def is_late(self) -> bool:
        now = monotonic()
        return any(now > held.begin_by for held in self.waiting.copy())

    def collect(self, *, with_waiting: bool) -> list[tuple[Held, Outcome]]:
        ended = [self._results.popleft() for _ in range(len(self._results))]
        while with_waiting and (held := self._next()):
            ended.append((held, None))
        return ended

    def listen(self) -> None:
        """Call it before `collect`, so that each later result wakes the client's thread."""
        self.gathers = self._woken = False


class HandlerThreads:
    """Runs a blocking handler on daemon threads.

    A ThreadPoolExecutor refuses work once the main thread has ended, and a hung handler would keep its process alive.
    """

    def __init__(self, handle: Callable[[Job], Handled], limit: int) -> None:
        self._handle = handle
        self._unstarted = limit
        self._calls: SimpleQueue[Handoff | None] = SimpleQueue()

    def start(self, handoff: Handoff) -> None:
        if self._unstarted > 0:
            threading.Thread(target=self._serve, name="weirlog-job", daemon=True).start()
            self._unstarted -= 1
        self._calls.put(handoff)

    def close(self) -> None:
        self._calls.put(None)

    def _serve(self) -> None:
        while handoff := self._calls.get():
            if held := handoff.begin():
                try:
                    handoff.end(held, self._handle(held.job))
                except BaseException as raised:  # A logging handler has failed.
                    handoff.end(held, raised)
        self.close()  # The next thread ends too.


class HandlerTasks:
    """Runs an async handler on the event loop that creates this object, in one task for each job."""

    def __init__(self, handle: Callable[[Job], Coroutine[Any, Any, Handled]], limit: int) -> None:
        self._handle, self._limit = handle, limit
        self._loop = asyncio.get_running_loop()
        self._tasks: dict[asyncio.Task[Handled], Held] = {}

    def start(self, handoff: Handoff) -> None:
        if len(self._tasks) < self._limit:
            self._loop.call_soon_threadsafe(self._begin, handoff)

    def close(self) -> None:
        for task in self._tasks:
            task.cancel()

    def _begin(self, handoff: Handoff) -> None:
        if len(self._tasks) < self._limit and (held := handoff.begin()):
            self._tasks[task := self._loop.create_task(self._handle(held.job))] = held
            task.add_done_callback(lambda done: self._end(handoff, done))

    def _end(self, handoff: Handoff, task: asyncio.Task[Handled]) -> None:
        outcome = None if task.cancelled() else task.exception() or task.result()
        handoff.end(self._tasks.pop(task), outcome)
        # These two end the program's loop.
        if not isinstance(outcome, KeyboardInterrupt | SystemExit):
            self._begin(handoff)
