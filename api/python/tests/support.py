"""What the tests with brokers share. README.md names the variables that lead to the brokers."""

import logging
import os
import socket
import subprocess
import sys
import textwrap
import time
import unittest
import uuid
from collections.abc import Callable
from pathlib import Path

import weirlog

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


@unittest.skipUnless(ADDRESS, "needs a broker in WEIRLOG_TEST_ADDRESS")
class BrokerTest(unittest.TestCase):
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
