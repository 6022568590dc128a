"""Keeps the program's logging handlers and span exporters off the client's thread.

They may block, or wait for a lock whose holder waits for the client. One helper thread runs them in order. It lives
only while it has work, so a closed client leaves no thread behind.
"""

import asyncio
import atexit
import contextlib
import contextvars
import logging
import os
import sys
import threading
import traceback
from collections import deque
from collections.abc import Callable
from functools import partial, partialmethod
from time import monotonic

_BYTES_MAX = 32 << 20
# An estimate of the memory that an action keeps, without its text.
_ACTION_BYTES = 1024
_DRAIN_SECONDS = 2.0
_EXIT_SECONDS = 5.0

_logger = logging.getLogger("weirlog")


class ClientThread(threading.Thread):
    """A thread that must never wait for the program."""


class _Helper:
    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        """A forked child has no helper thread, and must not repeat its parent's messages."""
        # A finalizer may log while its thread holds the lock.
        self._lock = threading.RLock()
        self._actions: deque[tuple[Callable[[], object], int]] = deque()
        self._bytes = self._dropped = 0
        self._thread: threading.Thread | None = None
        self._action_began = 0.0

    def add(self, action: Callable[[], object], size: int) -> None:
        with self._lock:
            if self._bytes + size > _BYTES_MAX:
                self._dropped += 1
            else:
                self._actions.append((action, size))
                self._bytes += size
            if not self._thread:
                self._action_began = monotonic()
                self._thread = threading.Thread(target=self._serve, name="weirlog-report", daemon=True)
                try:
                    self._thread.start()
                except RuntimeError:  # The interpreter refuses new threads at its exit.
                    self._thread = None

    def after_queued(self, notify: Callable[[], object], *, at_exit: bool = False) -> float:
        """Returns how long to wait for `notify`. An action that hangs delays the exit, but not each further call."""
        current = threading.current_thread()
        with self._lock:
            if isinstance(current, ClientThread) or current is self._thread:
                return 0
            if self._thread:
                seconds = _EXIT_SECONDS if at_exit else max(0, self._action_began + _DRAIN_SECONDS - monotonic())
                if seconds:
                    self._actions.append((notify, 0))
                return seconds
            if not self._actions:
                return 0
            self._thread = current
        self._serve()  # The helper thread could not start.
        return 0

    def _serve(self) -> None:
        while action := self._next():
            try:
                action()
            except BaseException:  # A SystemExit would end the thread, and strand the other actions.
                with contextlib.suppress(Exception):  # The standard error may be closed.
                    traceback.print_exc()

    def _next(self) -> Callable[[], object] | None:
        with self._lock:
            self._action_began = monotonic()
            if self._dropped and self._bytes <= _BYTES_MAX // 2:
                count, self._dropped = self._dropped, 0
                message = "%d messages or spans were dropped, because a logging handler or an exporter is too slow"
                return partial(_logger.warning, message, count)
            if not self._actions:
                self._thread = None
                return None
            action, size = self._actions.popleft()
            self._bytes -= size
            return action


_helper = _Helper()


def hand_over(action: Callable[[], object], text_bytes: int = 0) -> None:
    """Runs the action at once, unless this is the client's thread."""
    if isinstance(threading.current_thread(), ClientThread):
        _helper.add(partial(contextvars.copy_context().run, action), _ACTION_BYTES + text_bytes)
    else:
        action()


def drain(*, at_exit: bool = False) -> None:
    """Waits for the actions so far. The wait is short, because the caller may hold a lock that they need."""
    done = threading.Event()
    done.wait(_helper.after_queued(done.set, at_exit=at_exit))


async def drain_async() -> None:
    loop, done = asyncio.get_running_loop(), asyncio.Event()

    def notify() -> None:
        with contextlib.suppress(RuntimeError):  # The caller has given up, and closed its loop.
            loop.call_soon_threadsafe(done.set)

    if seconds := _helper.after_queued(notify):
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await done.wait()


class _Log:
    def _log(self, level: int, message: str, *args: object, exc_info: BaseException | None = None) -> None:
        # An exception would keep its frames, and their records, while it waits.
        args = tuple(str(one) if isinstance(one, BaseException) else one for one in args)
        size = sum(map(sys.getsizeof, args))
        hand_over(partial(_logger.log, level, message, *args, exc_info=exc_info, stacklevel=3), size)

    info = partialmethod(_log, logging.INFO)
    warning = partialmethod(_log, logging.WARNING)
    error = partialmethod(_log, logging.ERROR)


log = _Log()

# This runs after the clients' own exit functions, and before `logging` closes its handlers.
atexit.register(drain, at_exit=True)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_helper.reset)
