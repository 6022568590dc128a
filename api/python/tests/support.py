"""What the tests with brokers share. README.md names the variables that lead to the brokers."""

import contextlib
import logging
import os
import socket
import subprocess
import sys
import textwrap
import time
import unittest
import uuid
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import weirlog
from weirlog._handover import drain

ADDRESS = os.environ.get("WEIRLOG_TEST_ADDRESS", "")
DEADLINE = 30

# .ci/install puts OpenTelemetry here.
sys.path.append(str(Path(__file__).resolve().parents[3] / ".ci/target/python/lib/python3.11/site-packages"))

logging.getLogger("weirlog").addHandler(logging.NullHandler())


def new_name() -> str:
    return f"python-{uuid.uuid4().hex[:12]}"


def until(condition: Callable[..., object]) -> None:
    end = time.monotonic() + DEADLINE
    while not condition():
        assert time.monotonic() < end, "the condition did not come true"
        time.sleep(0.01)


def texts(consumer: weirlog.Consumer, count: int) -> list[str]:
    found: list[str] = []
    while len(found) < count:
        records = consumer.poll(DEADLINE, max_records=count - len(found))
        assert records, f"only {found} came"
        found += [record.text for record in records]
    return found


class LoggingTest(unittest.TestCase):
    """Its assertions also see the messages that the client's thread has handed over, and none of earlier tests."""

    @contextlib.contextmanager
    def assertLogs(self, logger: Any = None, level: Any = None) -> Iterator[Any]:  # type: ignore[override]
        drain()
        with super().assertLogs(logger, level) as logs:
            yield logs
            drain()

    @contextlib.contextmanager
    def assertNoLogs(self, logger: Any = None, level: Any = None) -> Iterator[None]:  # type: ignore[override]
        drain()
        with super().assertNoLogs(logger, level):
            yield
            drain()


@unittest.skipUnless(ADDRESS, "needs a broker in WEIRLOG_TEST_ADDRESS")
class BrokerTest(LoggingTest):
    def setUp(self) -> None:
        self.client = self.enterContext(weirlog.Client(ADDRESS))
        self.name = new_name()

    def topic(
        self, *values: str | weirlog.NewRecord, partitions: int = 1, configs: dict[str, str] | None = None
    ) -> str:
        name = new_name()
        self.client.create_topic(name, partitions, configs=configs)
        if values:
            self.client.append(name, 0, values)
        return name

    def stored(self, topic: str) -> list[str]:
        return [record.text for record in self.client.fetch(topic, 0, 0).records]

    def committed(self) -> list[int]:
        return list(self.client.describe_group(self.name).committed.values())

    def unserved_address(self, listening: bool = False) -> str:
        own = self.enterContext(socket.socket())
        own.bind(("127.0.0.1", 0))
        if listening:
            own.listen()
        return f"127.0.0.1:{own.getsockname()[1]}"

    def program(self, source: str) -> subprocess.Popen[str]:
        """Starts a program that has a `client`."""
        source = f"import os, sys, weirlog\nclient = weirlog.Client({ADDRESS!r})\n{textwrap.dedent(source)}"
        command = [sys.executable, "-u", "-c", source]
        process = self.enterContext(subprocess.Popen(command, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process
