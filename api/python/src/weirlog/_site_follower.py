"""Carries out the decisions of `Sites`.

Once the client has met a site of a pair, it keeps asking the other given addresses, because a lost primary cannot
report its successor.
"""

import asyncio
import contextlib
from collections.abc import Callable, Mapping, Sequence
from math import inf
from time import monotonic

from ._connection import Connection
from ._failure import Failure
from ._handover import log
from ._runtime import wait_for
from ._sites import SiteReport, Sites
from ._transport import Transport

_TURN_SECONDS = 0.5
# The addresses are asked in each turn for this long after a refusal, and otherwise in every tenth.
_HURRY_SECONDS = 60.0
_TURNS_PER_SEARCH = 10
_PROBE_SECONDS = 5.0
# The first calls wait this long for the other site, which may be the primary of a later term.
_SURVEY_SECONDS = 2.0
_RETRY_SECONDS = 0.1


def left() -> Failure:
    message = "the client has moved to another site, which knows nothing of the earlier requests"
    return Failure("POLICY_VIOLATION", message, {"not_primary": "true"})


class SiteFollower:
    """Belongs to the client's thread. `on_change` learns whether the client has moved."""

    def __init__(
        self, given: Sequence[str], transport: Transport, on_change: Callable[[bool], None], *, follows: bool
    ) -> None:
        self.sites = Sites(given)
        # Rises with each move.
        self.site = 0
        self._given, self._transport, self._on_change, self._follows = given, transport, on_change, follows
        self._searches: dict[str, asyncio.Task[None]] = {}
        self._connections: dict[str, Connection] = {}
        self._unanswered: set[str] = set()
        self._surveyed = asyncio.Event()
        self._survey_until = self._hurry_until = -inf

    def meet(self, address: str, found: SiteReport) -> None:
        if not self._follows:
            return
        is_first = not self.sites.own.cluster
        moves = self.sites.meet(address, found) == "move"
        if not self.sites.has_met_site:
            return
        if moves:
            log.info("%s leads to the primary of term %d: moving there", address, found.term)
            self.site += 1
        self._on_change(moves)
        if is_first and self.sites.others:
            self._unanswered, self._survey_until = set(self.sites.others), monotonic() + _SURVEY_SECONDS
        self._search()

    async def admit(self, to: Connection, site: int) -> None:
        """Raises a Failure unless the connection, which has just answered, leads to the site where it was chosen."""
        if self._transport.rehearsal and to.report.role != "REHEARSING":
            raise Failure("UNAVAILABLE", f"{to.address} is not in a rehearsal")
        if (seconds := self._survey_until - monotonic()) > 0:
            await wait_for(self._surveyed, seconds)
        if site != self.site or (self.sites.has_met_site and to.report.cluster != self.sites.own.cluster):
            raise Failure("UNAVAILABLE", f"{to.address} is not the primary, or the client has just moved there")

    async def check_refusal(self, to: Connection, failure: Failure, site: int, timeout: float) -> None:
        """Raises another Failure if a login was refused by a site that the client should not use anyway.

        A refusal does not name its site, and a former primary lacks the logins that were made since its loss.
        """
        has_choice = len(self._given) > 1 and (self._follows or self._transport.rehearsal)
        if failure.reason != "LOGIN_REFUSED" or not has_choice or to.address not in self._given:
            return
        with contextlib.suppress(Failure):
            await to.probe(min(timeout, _PROBE_SECONDS))
        if to.report.cluster:
            await self.admit(to, site)

    def awaits_primary(self, metadata: Mapping[str, str]) -> bool:
        """Returns whether the metadata are those of a site's refusal, and another site may take over."""
        if not ("not_primary" in metadata and self._follows and self.sites.others):
            return False
        self._hurry_until = monotonic() + _HURRY_SECONDS
        self._search()
        return True

    def advise(self, failure: Failure) -> None:
        """Makes such a refusal transient."""
        if self.awaits_primary(failure.metadata):
            failure.retry_delay = _RETRY_SECONDS

    def close(self) -> None:
        self._follows = False
        for search in self._searches.values():
            search.cancel()
        while self._connections:
            self._connections.popitem()[1].close()

    def _search(self) -> None:
        for address in self.sites.others:
            if address not in self._searches or self._searches[address].done():
                self._searches[address] = asyncio.create_task(self._keep_asking(address))

    async def _keep_asking(self, address: str) -> None:
        while address in self.sites.others:
            await self._ask(address)
            self._unanswered.discard(address)
            if self.sites.elsewhere or self._unanswered.isdisjoint(self.sites.others):
                self._surveyed.set()
            for _ in range(_TURNS_PER_SEARCH):
                await asyncio.sleep(_TURN_SECONDS)
                if monotonic() < self._hurry_until:
                    break
        self._hang_up(address)

    async def _ask(self, address: str) -> None:
        if address not in self._connections:
            self._connections[address] = Connection(address, self._transport, lambda: None, lambda _: None)
        with contextlib.suppress(Failure):
            self.meet(address, await self._connections[address].probe(_PROBE_SECONDS))
            if address in self.sites.others:
                return
        # A channel that has failed would refuse calls during gRPC's backoff.
        self._hang_up(address)

    def _hang_up(self, address: str) -> None:
        if connection := self._connections.pop(address, None):
            connection.retire()
