"""What a connection remembers of each open call, so that it can end those at a broker that hangs."""

import asyncio
from collections.abc import Callable
from time import monotonic

from ._failure import Failure

# A call that is open for this long may wait for a broker that hangs.
SLOW_SECONDS = 1.0
# A shunned broker gets this long for an answer, before the client asks another.
MOVE_SECONDS = 2.0
# A former site gets this long to answer a call, so that its outcome is known.
_LEAVE_SECONDS = 3.0


class Call:
    """A call or a stream. The function `end` makes it fail at once."""

    def __init__(self, end: Callable[[Failure], object], *, pinned: bool) -> None:
        self._end: Callable[[Failure], object] | None = end
        self.began = monotonic()
        # The broker that serves it, once that has answered.
        self.at: int | None = None
        # A pinned call stays at a shunned broker.
        self.pinned = pinned
        self.was_moved = False

    def end(self, failure: Failure) -> None:
        if self._end:
            self._end(failure)

    def ended(self) -> None:
        """Breaks the reference cycles, which would keep gRPC's objects until a garbage collection."""
        self._end = None

    def on_fenced(self, broker: int, route: str, is_only_peer: bool) -> None:
        """A call that another broker may be serving gets the time for a usual answer."""

        def end() -> None:
            if self.at in (None, broker):
                message = f"the cluster has fenced broker {broker} at {route}: check that broker"
                self.end(Failure("UNAVAILABLE", message, uncertain=True))

        self._at_age(0 if is_only_peer or self.at == broker else SLOW_SECONDS, end)

    def on_shunned(self, address: str) -> None:
        """The reason is transient and does not make the client avoid the address."""

        def move() -> None:
            self.was_moved = True
            message = f"the broker at {address} is slow or cut off, so the client uses another: try again"
            self.end(Failure("OVERLOADED", message, uncertain=True))

        if not self.pinned:
            self.pinned = True
            self._at_age(MOVE_SECONDS, move)

    def on_site_left(self) -> None:
        failure = Failure("UNAVAILABLE", "the client has moved to another site", uncertain=True)
        self._at_age(_LEAVE_SECONDS, lambda: self.end(failure))

    def _at_age(self, seconds: float, action: Callable[[], object]) -> None:
        asyncio.get_running_loop().call_later(self.began + seconds - monotonic(), action)
