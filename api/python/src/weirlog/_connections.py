"""Keeps one connection in use for each address, chooses among them, and applies the cluster's verdict.

a broker becomes   its calls and streams                           new calls
fenced             end as if it had been killed                    go there only if no other address is known
shunned            move to a sound broker, if that can serve them  go there for what it leads
"""

from collections.abc import Callable, Iterable, Sequence
from math import inf
from time import monotonic

from ._connection import Connection
from ._identity import Identity
from ._login import Login
from ._sites import SiteReport
from ._transport import Transport
from ._verdict import Verdict
from ._watch import BrokerWatch

AVOID_SECONDS = 30.0


class Connections:
    """Belongs to the client's thread, but any thread may call `usable` and `ready`."""

    def __init__(self, addresses: Sequence[str], transport: Transport, login: Login, *, bootstrap_only: bool) -> None:
        self.addresses = list(addresses)
        self._given = frozenset(addresses)
        self.identity: Identity | None = None
        self.in_use: dict[str, Connection] = {}
        self.failed_at: dict[str, float] = {}
        self.on_report: Callable[[str, SiteReport], None] | None = None
        self.watch = BrokerWatch(self, login)
        self._transport = transport
        self._bootstrap_only = bootstrap_only
        # These include the spare connections of watches, and the retired ones that still have calls.
        self._open: set[Connection] = set()

    def usable(self, address: str) -> bool:
        """Returns whether the address is known, is not that of a fenced broker, and has not failed lately."""
        return address in self.addresses and not (self._failed(address) or self.watch.verdict.is_fenced_at(address))

    def best(self, addresses: Iterable[str]) -> str:
        """The verdict and recent failures decide first, and then the oldest failure."""

        def rank(address: str) -> tuple[bool, bool, bool, float]:
            fenced, failed = self.watch.verdict.is_fenced_at(address), self._failed(address)
            return fenced, failed, not failed and self._is_shunned(address), self.failed_at.get(address, -inf)

        return min(addresses, key=rank)

    def ready(self) -> Connection | None:
        """Returns the connection to the best address, if it exists and nothing is known against its broker."""
        address = min(self.addresses, key=lambda one: self.failed_at.get(one, -inf))
        current = self.in_use.get(address)
        is_sound = current and self.usable(address) and not self.watch.verdict.avoids(tuple(current.seen))
        return current if is_sound else None

    def get(self, address: str) -> Connection:
        current = self.in_use.get(address)
        # A new connection through a balancer might reach the same broker again.
        spare = None if current and not self.watch.verdict.avoids(current.seen) else self._spare_at(address)
        if current and not spare:
            return current
        self.retire(address)
        connection = self.in_use[address] = spare or self.open_spare(address)
        connection.is_spare = False
        return connection

    def avoid(self, connection: Connection) -> None:
        """The failure of an older connection says nothing about the one in use."""
        if self.in_use.get(connection.address) is connection:
            self.failed_at[connection.address] = monotonic()
            connection.verified_at = -inf  # Another process may answer next.

    def retire(self, address: str) -> None:
        if connection := self.in_use.pop(address, None):
            connection.retire()

    def leave_site(self, cluster: str) -> None:
        """Starts over with the cluster of this identity."""
        self.identity = Identity("", cluster)
        self.watch.reset()
        self.failed_at.clear()
        self.in_use.clear()
        for connection in list(self._open):
            connection.leave_site()

    def close(self) -> None:
        for connection in list(self._open):
            connection.close()
        self.in_use.clear()
        self.watch.close()

    def allowed(self, advertised: list[str]) -> list[str]:
        return self.addresses if self._bootstrap_only else [*dict.fromkeys(filter(None, self.addresses + advertised))]

    def oldest_call_at(self) -> float:
        return min((one.oldest_call_at for one in list(self._open) if not one.is_spare), default=inf)

    def open_spare(self, address: str) -> Connection:
        connection = Connection(address, self._transport, self.watch.call_began, self._open.discard)
        connection.expected, connection.is_learned = self.identity, address not in self._given
        connection.on_report = self.on_report
        self._open.add(connection)
        return connection

    def judged(self, before: Verdict, *, by_message: bool) -> None:
        verdict = self.watch.verdict
        for broker in verdict.fenced - before.fenced:
            self._leave(broker)
        for one in verdict.brokers:
            if by_message and not one.fenced and one.broker_id in before.fenced:
                self.failed_at.pop(one.address, None)
        for connection in list(self._open):
            connection.move_calls(verdict.shunned)

    def _leave(self, broker: int) -> None:
        reached = {one.address for one in self.watch.sound}
        for connection in list(self._open):
            if leads := self.watch.verdict.leads(broker, connection.address, connection.seen):
                if connection.address not in reached:
                    self.avoid(connection)
                if self.in_use.get(connection.address) is connection:
                    del self.in_use[connection.address]
                connection.cut(broker, is_only_peer=leads == "surely")

    def _failed(self, address: str) -> bool:
        return monotonic() - self.failed_at.get(address, -inf) < AVOID_SECONDS

    def _is_shunned(self, address: str) -> bool:
        verdict, current = self.watch.verdict, self.in_use.get(address)
        avoided = verdict.avoids(verdict.at(address)) or verdict.avoids(current.seen if current else ())
        return avoided and not self._spare_at(address)

    def _spare_at(self, address: str) -> Connection | None:
        return next(
            (one for one in self.watch.sound if one.is_spare and one.address == address and not one.retired), None
        )
