"""Keeps a WatchBrokers stream at two different brokers, so that one of them reports when the other hangs.

While both are in one rack, it looks for a broker in another.

Watches are opened only while a call is slow, so short programs send nothing. Their failures stay in this module.
"""

import asyncio
import random
from dataclasses import dataclass, field
from math import inf
from time import monotonic
from typing import NamedTuple, Protocol

from ._call import SLOW_SECONDS
from ._connection import Connection
from ._errors import AccessError
from ._failure import Failure
from ._identity import Identity
from ._login import Login
from ._proto import cluster_pb2
from ._verdict import Verdict

# The watches end after this time without a slow call.
_IDLE_SECONDS = 60.0
# Another watch is opened if the last one is silent for this long.
_STAGGER_SECONDS = 0.5
# The time for a watch's first message. The first few tries at a balancer get less, because the next may fare better.
_PATIENCE_SECONDS = 3.0
_HASTY_SECONDS = 1.0
_HASTY_TRIES = 3
# The pause of a candidate doubles with each failure. A tunnel never gives a second broker, and each try may log in.
_PAUSE_SECONDS_MIN = 0.1
_PAUSE_SECONDS_MAX = 300.0
_REFUSED_SECONDS = 60.0
# While no broker answers, only this many failures lengthen a pause. Nobody could report the brokers' return.
_UNHEARD_FAILURES_MAX = 4
# A watch that has lasted this long clears its candidate's failures.
_STEADY_SECONDS = 10.0
_TICK_SECONDS = 0.1


class Watched(Protocol):
    identity: Identity | None
    in_use: dict[str, Connection]

    def allowed(self, advertised: list[str]) -> list[str]: ...

    def oldest_call_at(self) -> float: ...

    def open_spare(self, address: str) -> Connection: ...

    def judged(self, before: Verdict, *, by_message: bool) -> None: ...


class _Candidate(NamedTuple):
    address: str
    # The address has a connection already, but another one may lead to another broker.
    at_balancer: bool = False


class _Pause(NamedTuple):
    failures: int = 0
    until: float = -inf


@dataclass(eq=False)
class _Watch:
    candidate: _Candidate
    connection: Connection
    patience: float
    began: float = field(default_factory=monotonic)
    last: cluster_pb2.WatchBrokersResponse | None = None


class BrokerWatch:
    """Belongs to the client's thread."""

    def __init__(self, client: Watched, login: Login) -> None:
        self.verdict = Verdict()
        self._client, self._login = client, login
        self._watches: dict[_Watch, asyncio.Task[None]] = {}
        self._pauses: dict[_Candidate, _Pause] = {}
        self._needed_at = self._refused_until = -inf
        self._timer: asyncio.TimerHandle | None = None

    @property
    def sound(self) -> list[Connection]:
        """The connections over which a sound broker answers."""
        return [one.connection for one in self._watches if one.last and self.verdict.is_sound(one.last.broker_id)]

    def call_began(self) -> None:
        self._timer = self._timer or asyncio.get_running_loop().call_later(SLOW_SECONDS, self._update)

    def reset(self) -> None:
        """Ends the watches, and forgets what they have said."""
        for watch in list(self._watches):
            self._drop(watch)
        self._pauses.clear()
        self._refused_until = -inf
        self.verdict = Verdict()

    def close(self) -> None:
        self.reset()
        if self._timer:
            self._timer.cancel()

    @property
    def _messages(self) -> list[cluster_pb2.WatchBrokersResponse]:
        return [one.last for one in self._watches if one.last]

    @property
    def _silent(self) -> list[_Watch]:
        return [one for one in self._watches if not one.last]

    @property
    def _is_complete(self) -> bool:
        messages, far = self._messages, self.verdict.far
        if far:
            return any(one.broker_id in far for one in messages)
        return len(messages) >= (1 if len(self.verdict.brokers) == 1 else 2)

    def _update(self) -> None:
        now, slow_at = monotonic(), self._client.oldest_call_at() + SLOW_SECONDS
        if now >= slow_at:
            self._needed_at = now
        elif now - self._needed_at >= _IDLE_SECONDS:
            self.reset()
        complete = self._is_complete
        for watch in self._silent:
            if complete:
                self._drop(watch)
            elif now - watch.began >= watch.patience:
                self._give_up(watch)
        opens_at = max(slow_at, self._refused_until, *(one.began + _STAGGER_SECONDS for one in self._silent))
        if now >= opens_at and not complete:
            self._open_next(now)
        if self._timer:
            self._timer.cancel()
        self._timer = None
        if self._watches or slow_at < inf:
            tick = now + (_TICK_SECONDS if self._silent else SLOW_SECONDS)
            due = min(at for at in (tick, slow_at, *(one.until for one in self._pauses.values())) if at > now)
            self._timer = asyncio.get_running_loop().call_later(due - now, self._update)

    def _candidates(self, now: float) -> list[_Candidate]:
        """Returns the connections in use, then other addresses, and then more connections through a balancer."""
        verdict, watched = self.verdict, [{one.broker_id} for one in self._messages]
        watching = {one.connection for one in self._watches}
        in_use = sorted(self._client.in_use.values(), key=lambda one: one.oldest_call_at)
        taken = {one.address for one in (*in_use, *watching)}
        known = self._client.allowed([one.address for one in verdict.brokers])
        # A random order spreads the clients' spare connections over the brokers.
        others = random.sample(known, len(known))
        found = [_Candidate(one.address) for one in in_use if one not in watching and one.seen not in watched]
        found += [_Candidate(one) for one in others if one not in taken and verdict.at(one) not in watched]
        if self._silent and not watched:
            # The other slow calls may all be in the silent broker's rack.
            random.shuffle(found)
        # More connections would multiply the work of a broker that is only slow with its handshakes or logins.
        taken -= {
            one.connection.address
            for one in self._silent
            if one.connection.is_spare or not (one.connection.answered or one.candidate in self._pauses)
        }
        found += [_Candidate(one, True) for one in known if one in taken and len(verdict.at(one)) != 1]
        found = [one for one in found if now >= self._pause(one).until and not verdict.is_fenced_at(one.address)]
        far = [one for one in found if self._may_be_far(one)]
        return far if len(watched) > 1 else far + [one for one in found if one not in far]

    def _may_be_far(self, candidate: _Candidate) -> bool:
        in_use = None if candidate.at_balancer else self._client.in_use.get(candidate.address)
        there = in_use.seen if in_use and in_use.seen else self.verdict.at(candidate.address)
        return not (there and self.verdict.far and there.isdisjoint(self.verdict.far))

    def _pause(self, candidate: _Candidate) -> _Pause:
        return self._pauses.get(candidate, _Pause())

    def _open_next(self, now: float) -> None:
        if candidate := min(self._candidates(now), key=lambda one: self._pause(one).failures, default=None):
            in_use = None if candidate.at_balancer else self._client.in_use.get(candidate.address)
            hasty = candidate.at_balancer and self._pause(candidate).failures < _HASTY_TRIES
            connection = in_use or self._client.open_spare(candidate.address)
            watch = _Watch(candidate, connection, _HASTY_SECONDS if hasty else _PATIENCE_SECONDS)
            self._watches[watch] = asyncio.create_task(self._run(watch))

    async def _run(self, watch: _Watch) -> None:
        connection, token = watch.connection, None
        try:
            token = await self._login.apply(connection, watch.patience)
            stream = connection.watch(self._client.identity)
            try:
                while watch in self._watches:
                    self._receive(watch, await stream.receive(None))
            finally:
                stream.cancel()
        except Failure as failure:
            if token:
                self._login.on_failure(connection, token, failure, watch.began)
            if watch in self._watches:
                refused = not (watch.last or failure.transient)
                # All other brokers would refuse this login too.
                if refused and isinstance(failure.error(), AccessError) and not self._messages:
                    self._refused_until = monotonic() + _REFUSED_SECONDS
                self._give_up(watch, refused=refused)
                self._judge(by_message=False)

    def _receive(self, watch: _Watch, message: cluster_pb2.WatchBrokersResponse) -> None:
        if not self._messages:
            self._pauses = {
                key: _Pause(min(failures, _UNHEARD_FAILURES_MAX), until)
                for key, (failures, until) in self._pauses.items()
            }
        if not watch.last and any(one.broker_id == message.broker_id for one in self._messages):
            self._give_up(watch)
        else:
            watch.last = message
        if len(messages := self._messages) > 2:
            far = Verdict(messages).far
            is_better = messages[1].broker_id not in far and messages[2].broker_id in far
            self._give_up([one for one in self._watches if one.last][1 if is_better else 2])
        self._judge(by_message=True)

    def _judge(self, *, by_message: bool) -> None:
        before, self.verdict = self.verdict, Verdict(self._messages)
        if self.verdict.is_news_after(before):
            self._pauses.clear()
        self._client.judged(before, by_message=by_message)
        self._update()

    def _give_up(self, watch: _Watch, *, refused: bool = False) -> None:
        self._drop(watch)
        now = monotonic()
        # Addresses come and go, so old pauses are forgotten.
        self._pauses = {key: pause for key, pause in self._pauses.items() if now - pause.until <= _IDLE_SECONDS}
        failures = self._pause(watch.candidate).failures if now - watch.began < _STEADY_SECONDS else 0
        doublings = min(failures, 16 if self._messages else _UNHEARD_FAILURES_MAX)
        seconds = _REFUSED_SECONDS if refused else min(_PAUSE_SECONDS_MAX, _PAUSE_SECONDS_MIN * 2**doublings)
        self._pauses[watch.candidate] = _Pause(failures + 1, now + seconds)

    def _drop(self, watch: _Watch) -> None:
        self._watches.pop(watch).cancel()
        if watch.connection.is_spare:
            watch.connection.retire()
