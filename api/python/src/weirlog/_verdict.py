"""The cluster's judgement of its brokers. It follows only from the last message of each open watch."""

from collections.abc import Collection, Sequence
from typing import Literal

from ._proto import cluster_pb2


class Verdict:
    """Never changes, so any thread may read it."""

    def __init__(self, messages: Sequence[cluster_pb2.WatchBrokersResponse] = ()) -> None:
        current = sorted((one for one in messages if not one.cut_off), key=lambda one: -one.metadata_index)
        listed = [{one.broker_id for one in message.brokers if one.fenced} for message in current]
        # The cluster has replaced these brokers, so their calls end.
        self.fenced = listed[0] if listed else set()
        # A broker's word about itself ends nothing, so a client that reaches a single broker never leaves it.
        if current and not any(current[0].broker_id in other for other in listed[1:]):
            self.fenced.discard(current[0].broker_id)
        # These brokers are demoted or cut off. They serve what they lead, but should not relay.
        self.shunned = {one.broker_id for message in current for one in message.brokers if one.demoted}
        self.shunned |= {one.broker_id for one in messages if one.cut_off}
        # Only a sound broker that answers proves that the client has a better choice.
        if not any(self.is_sound(one.broker_id) for one in messages):
            self.shunned.clear()
        self.brokers = list((current or messages)[0].brokers) if messages else []
        racked = [one for message in messages for one in message.brokers if one.rack]
        home = next((one.rack for one in racked if one.broker_id == messages[0].broker_id), None)
        # These brokers are in service, and in another rack than the sender of the first message.
        self.far = {one.broker_id for one in racked if home and one.rack != home and not one.fenced}
        self._by_address: dict[str, set[int]] = {}
        for one in self.brokers:
            self._by_address.setdefault(one.address, set()).add(one.broker_id)

    def at(self, address: str) -> set[int]:
        """Returns the brokers that advertise an address."""
        return self._by_address.get(address, set())

    def is_news_after(self, before: "Verdict") -> bool:
        """Returns whether a broker was fenced or has changed otherwise, so that an address may now lead elsewhere."""
        return bool(self.fenced - before.fenced or (before.brokers and self.brokers and before.brokers != self.brokers))

    def is_sound(self, broker: int) -> bool:
        return broker not in self.fenced and broker not in self.shunned

    def avoids(self, brokers: Collection[int]) -> bool:
        """Returns whether there are brokers, and none of them is sound."""
        return bool(brokers) and not any(map(self.is_sound, brokers))

    def is_fenced_at(self, address: str) -> bool:
        return bool(brokers := self.at(address)) and brokers <= self.fenced

    def leads(self, fenced: int, address: str, seen: set[int]) -> Literal["surely", "perhaps"] | None:
        """Returns whether a connection leads to a fenced broker. "perhaps" means that it may also lead to others.

        `seen` has the brokers that have answered on the connection.
        """
        if seen:
            return None if fenced not in seen else "surely" if len(seen) == 1 else "perhaps"
        brokers = self.at(address)
        if fenced in brokers and self.is_fenced_at(address):
            return "surely"
        return "perhaps" if not brokers or fenced in brokers else None
