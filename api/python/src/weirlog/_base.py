"""Base classes and options shared by the blocking and asyncio interfaces."""

import signal
from collections.abc import Callable, Sequence
from typing import TypedDict

from ._cluster import Cluster
from ._connection import Tls
from ._login import Login
from ._records import Compression
from ._runtime import Runtime, check_fork, check_positive
from ._session import Session


class ProducerOptions(TypedDict, total=False):
    compression: Compression | None
    linger: float
    batch_bytes: int
    buffer_bytes: int
    max_block: float
    delivery_timeout: float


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
    ) -> None:
        """Connects at the first use. One address is enough. `timeout` limits a call with its retries, in seconds."""
        check_fork()
        check_positive(timeout=timeout)
        if isinstance(addresses, str):
            addresses = [address.strip() for address in addresses.split(",")]
        self._session = Session(Cluster(addresses, tls, Login(token, user, password), client_id, timeout))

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
