"""Chooses brokers and retries calls. Any broker answers any request, so a leader's address is only a hint.

Only a given address decides which cluster the client belongs to. A learned address may lead to another one, as behind
a tunnel. Each connection is therefore verified before its first call, and each call names its cluster.
"""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from math import inf
from time import monotonic
from typing import Literal

from google.protobuf.message import Message

from ._connection import Connection
from ._connections import AVOID_SECONDS, Connections
from ._duplex import R
from ._errors import AccessError, ClosedError, NotFoundError, WeirlogError
from ._failure import Failure
from ._guest import is_guest, to_client_thread
from ._handover import log
from ._identity import Identity
from ._login import Login
from ._metrics import Counters
from ._proto import admin_pb2, cluster_pb2
from ._runtime import T, wait_for
from ._site_follower import SiteFollower, left
from ._tracing import Tracing
from ._transport import Transport

METADATA_MAX_AGE = 60.0
_ATTEMPT_SECONDS = 10.0
# A broker may not know a new topic or partition yet.
_PROPAGATION_SECONDS = 1.0
# A topic counts as unknown if no broker says within this time why the metadata leaves it out.
_REASON_SECONDS = 2.0
# A broker that is cut off from the controllers may be alone with these.
_OF_STALE_BROKER = {"NO_LEADER", "NOT_LEADER", "NOT_COORDINATOR"}
# Any broker gives one or two of those during an election.
_STALE_REFUSALS_MAX = 3

Attempt = Callable[[Connection, float], Awaitable[T]]
# A "repeatable" write has a sequence or a request id. A write "once" is repeated only after a certain refusal.
Writes = Literal["repeatable", "once"] | None


class Cluster:
    """Belongs to the client's thread, but a guest may begin `retry`. Times are seconds."""

    def __init__(
        self,
        addresses: Sequence[str],
        transport: Transport,
        login: Login,
        timeout: float,
        *,
        bootstrap_only: bool,
        same_cluster: bool,
    ) -> None:
        self.client_id = transport.client_id
        self.transport = transport
        self.bootstrap_only = bootstrap_only
        self.counters = Counters()
        self.tracing: Tracing | None = None
        self.timeout = timeout
        self.tickets: dict[str, list[bytes]] = {}
        self._bootstrap = list(addresses)
        self._same_cluster = same_cluster
        self._login = login
        self._pool = Connections(addresses, transport, login, bootstrap_only=bootstrap_only)
        self.usable, self.avoid = self._pool.usable, self._pool.avoid
        follows = not (same_cluster or transport.rehearsal)
        self.follower = SiteFollower(addresses, transport, self._on_sites, follows=follows)
        self._pool.on_report = self.follower.meet
        self._advertised: list[str] = []
        self._foreign_at: dict[str, float] = {}
        self._closed = asyncio.Event()

    async def call(
        self, method: str, request: Message, response: type[R], *, writes: Writes = None, expected: str | None = None
    ) -> R:
        return await self.retry(
            lambda to, timeout: to.call(method, request, response, timeout), writes=writes, expected=expected
        )

    async def retry(
        self,
        attempt: Attempt[T],
        *,
        deadline: float | None = None,
        prefer: str = "",
        writes: Writes = None,
        expected: str | None = None,
        site: int | None = None,
    ) -> T:
        """Repeats an attempt as long as that may help, and raises a WeirlogError otherwise.

        A failure with the `expected` reason is raised at once. The attempts end when the client leaves `site`.
        """
        started = monotonic()
        deadline = deadline or started + self.timeout
        limit = self.timeout if writes == "once" else _ATTEMPT_SECONDS
        attempts, maybe_stored = 0, False
        if not (ready := is_guest() and not prefer and self._pool.ready()):
            await to_client_thread()
        while not self._closed.is_set():
            if site not in (None, chosen_in := self.follower.site):
                raise left().error(maybe_stored=maybe_stored)
            self.counters.retries += attempts > 0
            attempts += 1
            connection, ready = ready or self._connection(prefer), None
            try:
                return await self._attempt(attempt, connection, started, min(deadline, monotonic() + limit))
            except Failure as caught:
                failure = caught
            maybe_stored |= failure.uncertain and writes is not None
            if maybe_stored:
                site = chosen_in  # Only that site can recognize a repetition.
            if failure.reason == "DEADLINE_EXCEEDED":
                limit *= 2  # A slow network or a quota may need longer.
            if failure.reason in _OF_STALE_BROKER and attempts >= _STALE_REFUSALS_MAX:
                prefer = self._after(connection.address)
            delay = failure.backoff(attempts)
            # An attempt that the deadline cuts off would make a certain outcome unknown.
            late = monotonic() + delay + 0.1 >= deadline
            final = failure.reason == expected or (maybe_stored and writes == "once")
            if late or final or not self._may_pass(failure, attempts, started):
                raise failure.error(maybe_stored=maybe_stored)
            await wait_for(self._closed, delay)
        raise Failure("CLOSED", "the client is closed: create a new one").error(maybe_stored=maybe_stored)

    async def attempt_at(self, address: str, attempt: Attempt[T]) -> T:
        """Makes one attempt at exactly this broker. Raises a Failure."""
        if self._closed.is_set() or not self.usable(address):
            raise Failure("UNAVAILABLE", f"the client does not use {address} at present")
        now = monotonic()
        return await self._attempt(attempt, self._connection(address), now, now + min(self.timeout, _ATTEMPT_SECONDS))

    async def leaders(self, topic: str, deadline: float | None = None) -> cluster_pb2.TopicLeaders:
        """Raises a NotFoundError for a missing topic, and an AccessError for a forbidden one."""

        async def attempt(connection: Connection, timeout: float) -> cluster_pb2.TopicLeaders:
            found = await self._describe(connection, [topic], timeout)
            if not found.topics:
                message = f"there is no topic {topic!r} that this user may see: create it, or check the user's rights"
                raise Failure("UNKNOWN_TOPIC", message, {"topic": topic})
            return found.topics[0]

        deadline = deadline or monotonic() + self.timeout
        while True:
            try:
                return await self.retry(attempt, deadline=deadline)
            except NotFoundError as error:
                unknown = error
            # The question follows the retries, because a new right also needs time to reach a broker.
            if not await self._may_be_visible(topic, deadline) or monotonic() + 0.1 >= deadline:
                raise unknown

    @property
    def reachable(self) -> bool:
        return any(map(self.usable, self._pool.addresses))

    def close(self) -> None:
        self._closed.set()
        self.follower.close()
        self._login.close()
        self._pool.close()

    async def _may_be_visible(self, topic: str, deadline: float) -> bool:
        """Returns whether another lookup may find a topic that the metadata has left out.

        Metadata leaves out a forbidden topic just like a missing one. DescribeTopic refuses a user without the right,
        whether the topic exists or not, and this method raises that refusal.
        """
        request = admin_pb2.DescribeTopicRequest(name=topic, max_partitions=0)

        async def attempt(connection: Connection, timeout: float) -> bool:
            try:
                await connection.call("AdminService/DescribeTopic", request, admin_pb2.DescribeTopicResponse, timeout)
            except Failure as failure:
                # The lookup has already waited for the topic, and a short timeout says nothing against the broker.
                if failure.reason in ("UNKNOWN_TOPIC", "DEADLINE_EXCEEDED"):
                    return False
                raise
            return True

        try:
            return await self.retry(attempt, deadline=min(deadline, monotonic() + _REASON_SECONDS))
        except (AccessError, ClosedError):
            raise
        except WeirlogError as error:
            if error.reason == "UNAVAILABLE" and deadline < monotonic() + _REASON_SECONDS:
                raise
            return error.reason == "UNAVAILABLE"

    def _may_pass(self, failure: Failure, attempts: int, started: float) -> bool:
        if failure.reason in ("UNKNOWN_TOPIC", "UNKNOWN_PARTITION", "TOPIC_ID_MISMATCH"):
            return monotonic() - started < _PROPAGATION_SECONDS
        if failure.reason == "TLS_FAILED" and self._pool.identity is None:
            return attempts < len(self._pool.addresses)
        return failure.transient

    async def _attempt(self, attempt: Attempt[T], to: Connection, started: float, deadline: float) -> T:
        token, sent, site = None, False, self.follower.site
        try:
            if unverified := monotonic() - to.verified_at > METADATA_MAX_AGE:
                await to_client_thread()
                to.expected = None if self._may_adopt(to) else self._pool.identity
            try:
                token = await self._login.apply(to, deadline - monotonic())
                if unverified:
                    await self._describe(to, [], deadline - monotonic())
            except Failure as refusal:
                await to_client_thread()
                await self.follower.check_refusal(to, refusal, site, deadline - monotonic())
                raise
            to.expected, sent = self._pool.identity, True
            result = await attempt(to, deadline - monotonic())
        except Failure as failure:
            await to_client_thread()
            failure.uncertain &= sent
            if token:
                self._login.on_failure(to, token, failure, started)
            self._on_failure(to, failure)
            raise
        self._pool.failed_at.pop(to.address, None)
        return result

    def _on_failure(self, to: Connection, failure: Failure) -> None:
        self.follower.advise(failure)
        if failure.reason == "CLUSTER_MISMATCH":
            self._on_mismatch(to, failure)
        elif failure.reason in ("UNAVAILABLE", "TLS_FAILED"):
            to.keep_connecting()
        if failure.of_broker:
            self.avoid(to)
        # A channel reconnects by itself, but always with its first certificate.
        broken = failure.reason in ("UNAVAILABLE", "TLS_FAILED", "LOGIN_EXPIRED")
        if broken and self._pool.in_use.get(to.address) is to and to.tls_files != self.transport.tls_files():
            self._pool.retire(to.address)

    def _on_mismatch(self, to: Connection, failure: Failure) -> None:
        """Has every broker asked again for its cluster, which may have been made anew."""
        for connection in self._pool.in_use.values():
            connection.verified_at = -inf
        failure.uncertain = False
        failure.message = f"{to.address} does not belong to the cluster {self._pool.identity}"
        if to.address not in self._bootstrap:
            if to.address not in self._foreign_at:
                log.warning("%s and is avoided: check the advertised addresses, or set bootstrap_only", failure.message)
            self._foreign_at[to.address] = monotonic()
            failure.reason = "UNAVAILABLE"
        elif self._same_cluster:
            self.avoid(to)
        else:
            failure.retry_delay = 0

    def _may_adopt(self, to: Connection) -> bool:
        return to.address in self._bootstrap and not self._same_cluster

    async def _describe(self, to: Connection, topics: list[str], timeout: float) -> cluster_pb2.DescribeClusterResponse:
        request, site = cluster_pb2.DescribeClusterRequest(topics=topics), self.follower.site
        found = await to.call("ClusterService/DescribeCluster", request, cluster_pb2.DescribeClusterResponse, timeout)
        await self.follower.admit(to, site)
        self._verify(to, Identity(found.cluster_id, found.cluster_identity))
        if not self.bootstrap_only:
            self._advertised = [broker.address for broker in found.brokers]
            self._on_sites(False)
        for gone in self._pool.in_use.keys() - {to.address, *self._pool.addresses}:
            self._pool.retire(gone)
            self._pool.failed_at.pop(gone, None)
            self._foreign_at.pop(gone, None)
        return found

    def _on_sites(self, has_moved: bool) -> None:
        """Leaves out the given addresses that lead to the other site."""
        sites = self.follower.sites
        if has_moved:
            self._advertised = []
            self._foreign_at.clear()
            self._pool.leave_site(sites.own.cluster)
        elsewhere = sites.elsewhere
        given = [one for one in self._bootstrap if one not in elsewhere] or self._bootstrap
        self._pool.addresses = list(dict.fromkeys(given + self._advertised))

    def _verify(self, to: Connection, found: Identity) -> None:
        if self._pool.identity and not self._pool.identity.admits(found):
            if not self._may_adopt(to):
                raise Failure("CLUSTER_MISMATCH", f"{to.address} belongs to the cluster {found}")
            log.warning("the client follows %s from the cluster %s to %s", to.address, self._pool.identity, found)
            self._pool.watch.reset()
            self._foreign_at.clear()
            self._pool.failed_at = {one: at for one, at in self._pool.failed_at.items() if one in self._bootstrap}
            for connection in self._pool.in_use.values():
                connection.verified_at = -inf
        if to.address in self._bootstrap:
            self._pool.identity = found
        self._foreign_at.pop(to.address, None)
        to.verified_at = monotonic()

    def _after(self, address: str) -> str:
        """Returns the next usable address in turn, which is this one if there is no other."""
        known = self._pool.addresses
        start = known.index(address) + 1 if address in known else 0
        return next(filter(self.usable, known[start:] + known[:start]), address)

    def _connection(self, prefer: str) -> Connection:
        """Returns the preferred broker if it is usable, or else the best one."""
        if self.usable(prefer):
            return self._pool.get(prefer)
        own = [one for one in self._pool.addresses if monotonic() - self._foreign_at.get(one, -inf) >= AVOID_SECONDS]
        return self._pool.get(self._pool.best(own))
