"""Keeps the remains of gRPC's native core out of processes that are forked after the clients have closed."""

import os
import sys
import threading
import time
from math import inf

import grpc

_SHUTDOWN_SECONDS = 5.0

# Older releases keep their epoll descriptor after the last channel has closed. Forked children would share it, receive
# each other's events, and crash. gRPC reads this variable once, at its first use.
if sys.platform == "linux" and [int(part) for part in grpc.__version__.split(".")[:2]] < [1, 62]:
    os.environ.setdefault("GRPC_POLL_STRATEGY", "poll")


class NativeThreads:
    """Newer releases shut down in the background, and a child that is forked meanwhile hangs at its first call."""

    def __init__(self) -> None:
        self._foreign: set[int] = set()
        self._deadline = -inf

    def before_first_client(self) -> None:
        if time.monotonic() > self._deadline:
            self._foreign = _native_threads()

    def after_client(self) -> None:
        self._deadline = time.monotonic() + _SHUTDOWN_SECONDS

    def wait(self) -> None:
        while time.monotonic() < self._deadline and _native_threads() - self._foreign:
            time.sleep(0.005)


def _native_threads() -> set[int]:
    """Returns the threads that Python has not started. Only Linux lists them."""
    try:
        return set(map(int, os.listdir("/proc/self/task"))) - {one.native_id for one in threading.enumerate()}
    except OSError:
        return set()
