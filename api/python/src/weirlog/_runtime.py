"""The client's thread. Its event loop runs all protocol work, for blocking and asyncio callers alike."""

import asyncio
import contextlib
import os
import sys
import threading
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from math import inf
from time import monotonic
from typing import Any, ClassVar, TypeVar, cast

from ._errors import ClosedError, ForkedError, closed
from ._failure import Failure
from ._forks import NativeThreads
from ._handover import ClientThread, hand_over

T = TypeVar("T")
Work = Coroutine[Any, Any, T]

_JOIN_SECONDS = 5.0
# A signal that arrives just before a wait, or at another thread, is handled only when the main thread wakes.
_WAKE_SECONDS = 0.5
_WAIT_IN_CALLBACK = "a callback runs on the client's thread and must not wait for the client"


def under_gevent() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return bool(monkey and monkey.is_module_patched("threading"))


class _LoopThread:
    """Serves one client. Under gevent it serves all, because greenlets share a thread, which can run only one loop."""

    live: ClassVar[set["_LoopThread"]] = set()
    native: ClassVar = NativeThreads()

    def __init__(self, predecessors: list["_LoopThread"]) -> None:
        self.loop = asyncio.new_event_loop()
        # The loop would log by itself in these two cases.
        self.loop.set_debug(False)
        self.loop.set_exception_handler(lambda loop, facts: hand_over(lambda: loop.default_exception_handler(facts)))
        self.thread = ClientThread(target=self._serve, args=(predecessors,), name="weirlog", daemon=True)
        self.users = 1
        self._join_others: Callable[[float], None] = lambda _: None

    @classmethod
    def acquire(cls) -> "_LoopThread":
        shared = list(cls.live) if under_gevent() else []
        if host := next((one for one in shared if one.users), None):
            host.users += 1
            return host
        if not cls.live:
            cls.native.before_first_client()
        cls.live.add(host := cls(shared))
        try:
            host.thread.start()
        except RuntimeError:
            cls.live.discard(host)
            raise
        return host

    def release(self, join_others: Callable[[float], None]) -> None:
        self.users -= 1
        if not self.users:
            self._join_others = join_others
            self.loop.call_soon_threadsafe(self.loop.stop)

    def _serve(self, predecessors: list["_LoopThread"]) -> None:
        for ending in predecessors:
            ending.thread.join()
        self.loop.run_forever()
        self.loop.run_until_complete(_finish_tasks())
        self.loop.close()
        self._join_others(_JOIN_SECONDS)
        self.native.after_client()
        self.live.discard(self)


class Runtime:
    """Lives from its first work until its threads have ended. A process may fork while no runtime lives."""

    forked = False

    def __init__(self, join_others: Callable[[float], None]) -> None:
        self._join_others = join_others
        self._lock = threading.RLock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._host: _LoopThread | None = None
        self._stopped = False
        # An event loop holds its tasks only weakly.
        self._running: set[Future[Any]] = set()
        # The closes whose wait Ctrl-C has ended. The program's exit does not wait for them either.
        self.abandoned: set[Future[None]] = set()

    @property
    def started(self) -> bool:
        return self._loop is not None

    @property
    def is_current(self) -> bool:
        return self._host is not None and threading.current_thread() is self._host.thread

    def submit(self, work: Work[T]) -> Future[T]:
        try:
            check_fork()
            with self._lock:
                if self._stopped:
                    raise closed("client")
                future = asyncio.run_coroutine_threadsafe(work, self._loop or self._start())
        except Exception:
            work.close()
            raise
        self._running.add(future)
        future.add_done_callback(self._running.discard)
        return future

    def begin_close(self, closing: Work[None]) -> Future[None]:
        """Starts to close something. Nothing is left to close in a forked process, or after the client's close."""
        if not self.forked:
            with contextlib.suppress(ClosedError):
                return self.submit(closing)
        closing.close()
        nothing: Future[None] = Future()
        nothing.set_result(None)
        return nothing

    def run(self, work: Work[T]) -> T:
        """Blocks until the work is done. An interruption cancels it."""
        if self.is_current:
            work.close()  # Submitted work would send its request before it is cancelled.
            raise RuntimeError(_WAIT_IN_CALLBACK)
        future = self.submit(work)
        try:
            return self.wait(future)
        finally:
            future.cancel()

    def run_as_guest(self, work: Work[T]) -> T:
        """As `run`, but the work begins on this thread: see `_guest.py`."""
        if self.forked or self._stopped or isinstance(threading.current_thread(), ClientThread):
            return self.run(work)
        try:
            while True:
                work.send(None)
                with self._lock:
                    # After a close, only the work itself knows whether it has written anything.
                    if not self._stopped:
                        future = self.submit(work)
                        break
        except StopIteration as end:
            return cast(T, end.value)
        except Failure as failure:
            raise failure.error() from None
        try:
            return self.wait(future)
        finally:
            future.cancel()

    async def run_async(self, work: Work[T]) -> T:
        with waking_for_signals():
            return await asyncio.wrap_future(self.submit(work))

    def wait(self, future: Future[T], timeout: float | None = None) -> T:
        check_fork()
        if self.is_current and not future.done():
            raise RuntimeError(_WAIT_IN_CALLBACK)
        end = inf if timeout is None else monotonic() + timeout
        while not future.done() and (left := end - monotonic()) > 0:
            with contextlib.suppress(TimeoutError):
                future.exception(min(left, _WAKE_SECONDS))
        return future.result(0)

    def soon(self, action: Callable[[], object]) -> None:
        """Takes no lock, so signal handlers may call it. Does nothing unless the loop runs."""
        if self._loop and not self.forked:
            with contextlib.suppress(RuntimeError):
                self._loop.call_soon_threadsafe(action)

    def stop(self) -> None:
        """Refuses new work. The thread ends when the accepted work is done."""
        with self._lock:
            if self._host and not self._stopped:
                self._host.release(self._join_others)
            self._stopped = True

    @property
    def ending(self) -> bool:
        return not self.forked and self._host is not None and not self._host.users and self._host.thread.is_alive()

    def join(self) -> None:
        if self._host and self.ending and not self.is_current:
            self._host.thread.join(_JOIN_SECONDS)

    async def join_async(self) -> None:
        """Polls, because an executor's thread would outlive the client."""
        end = monotonic() + _JOIN_SECONDS
        while self.ending and monotonic() < end:
            await asyncio.sleep(0.001)

    def _start(self) -> asyncio.AbstractEventLoop:
        self._host = _LoopThread.acquire()
        self._loop = self._host.loop
        return self._loop

    @staticmethod
    def _before_fork() -> None:
        if not _LoopThread.live:
            _LoopThread.native.wait()

    @classmethod
    def _after_fork(cls) -> None:
        cls.forked = bool(_LoopThread.live)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=Runtime._before_fork, after_in_child=Runtime._after_fork)


@contextlib.contextmanager
def waking_for_signals() -> Iterator[None]:
    """Wakes the program's event loop regularly while the block waits."""
    loop = asyncio.get_running_loop()
    timer: asyncio.TimerHandle

    def wake() -> None:
        nonlocal timer
        timer = loop.call_later(_WAKE_SECONDS, wake)

    timer = loop.call_later(_WAKE_SECONDS, wake)
    try:
        yield
    finally:
        timer.cancel()


def from_any_thread(action: Callable[[Any], object]) -> Callable[[Any], None]:
    loop = asyncio.get_running_loop()

    def schedule(argument: Any) -> None:
        with contextlib.suppress(RuntimeError):  # The client has closed its loop.
            loop.call_soon_threadsafe(action, argument)

    return schedule


async def _finish_tasks() -> None:
    while others := asyncio.all_tasks() - {asyncio.current_task()}:
        await asyncio.wait(others)


def check_fork() -> None:
    if Runtime.forked:
        raise ForkedError(
            "FORKED",
            "this process was forked while a client was connected, and gRPC's threads do not survive a fork: "
            'close clients before the fork, first use them after it, or start processes with the method "spawn"',
        )


async def wait_for(event: asyncio.Event, seconds: float | None) -> bool:
    """Returns whether the event was set in time."""
    try:
        async with asyncio.timeout(seconds):
            return await event.wait()
    except TimeoutError:
        return False


def check_positive(**options: float) -> None:
    for name, value in options.items():
        if not 0 < value < float("inf"):
            raise ValueError(f"{name} must be positive and finite, not {value}")
