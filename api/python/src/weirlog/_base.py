"""Base classes and options shared by the blocking and asyncio interfaces."""

import contextlib
import re
import signal
from collections.abc import Callable, Sequence
from typing import TypedDict

from ._cluster import Cluster
from ._login import Login
from ._metrics import Metrics
from ._records import Compression, Record
from ._runtime import Runtime, check_fork, check_positive
from ._session import Session
from ._tracing import TracerProvider, Tracing
from ._transport import Tls, Transport


class ProducerOptions(TypedDict, total=False):
    compression: Compression | None
    linger: float | None
    batch_bytes: int
    buffer_bytes: int
    max_block: float
    delivery_timeout: float


def parse_addresses(addresses: str | Sequence[str]) -> list[str]:
    """Returns each address as host:port. A string may list several, and the port defaults to 7171."""
    entries = (addresses if isinstance(addresses, str) else ",".join(addresses)).split(",")
    parsed = []
    for address in [entry.strip() for entry in entries if entry.strip()] or [""]:
        # A number alone is a port without its host.
        parts = re.fullmatch(r"(?!\d+$)([\w.-]+|\[[\w:.%]+\])(?::(\d{1,5}))?", address)
        if not parts or not 0 < int(port := parts[2] or "7171") < 65536:
            raise ValueError(f"an address must be host:port, such as 127.0.0.1:7171, not {address!r}")
        parsed.append(f"{parts[1]}:{port}")
    return parsed


class BaseClient:
    """The part of the blocking and the asyncio client that never waits."""

    def __init__(
        self,
        addresses: str | Sequence[str] = "127.0.0.1:7171",
        *,
        tls: Tls | None = None,
        token: str | Callable[[], str] | None = None,
        user: str | None = None,
        password: str | None = None,
        client_id: str = "weirlog-python",
        timeout: float = 30,
        bootstrap_only: bool = False,
        same_cluster: bool = False,
        rehearsal: bool = False,
        proxy: str | bool = True,
        tracing: bool | TracerProvider = False,
    ) -> None:
        """Connects at the first use. One address is enough. `timeout` limits a call with its retries, in seconds."""
        check_fork()
        check_positive(timeout=timeout)
        addresses = parse_addresses(addresses)
        login, transport = Login(token, user, password), Transport(tls, proxy, client_id, rehearsal=rehearsal)
        cluster = Cluster(
            addresses, transport, login, timeout, bootstrap_only=bootstrap_only, same_cluster=same_cluster
        )
        if tracing:
            cluster.tracing = Tracing(None if tracing is True else tracing, client_id)
        self._session = Session(cluster)

    def metrics(self) -> Metrics:
        """Returns the client's counters without asking a broker. Any thread may call it."""
        return self._session.metrics()

    def process_span(self, record: Record, group: str | None = None) -> contextlib.AbstractContextManager[object]:
        """Runs a `with` block in a span that continues the record's trace. Does nothing without `tracing`."""
        tracing = self._session.cluster.tracing
        return tracing.process(record, group) if tracing else contextlib.nullcontext()

    @property
    def stopping(self) -> bool:
        """Whether `stop` or `close` was called."""
        return self._session.stopping

    def stop(self) -> None:
        """Ends all consumer loops, and stops workers once their running jobs finish. Safe in a signal handler."""
        self._session.stop()

    def stop_on_signals(self) -> None:
        """Lets the first SIGINT or SIGTERM call `stop`. Later ones act as before. Call it on the main thread."""
        before = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}

        def handle(received: int, _frame: object) -> None:
            for number, handler in before.items():
                signal.signal(number, handler or signal.SIG_DFL)
            if self.stopping or Runtime.forked:
                signal.raise_signal(received)
            self.stop()

        for number in before:
            signal.signal(number, handle)
