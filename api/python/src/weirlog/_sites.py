"""Decides which site of a pair the client uses, without threads, clock or network.

`sites.json` of the conformance kit has the histories that all libraries follow.

at a given address answers                                         the client
the pair's primary, in a later term                                moves there
the pair's primary, in the term of a site that is no primary       moves there from that site
any other state of the other site                                  stays
an unrelated cluster                                               follows it, unless a pair's other site may exist
"""

import re
from collections.abc import Iterable, Sequence
from typing import Literal, NamedTuple

# After a "move", all ids and numbers from brokers are void. The client "follows" a cluster that has replaced its own.
Step = Literal["stay", "move", "follow"]


class SiteReport(NamedTuple):
    """What the headers of a response say. The role is empty for a cluster that was never part of a pair."""

    cluster: str = ""
    role: str = ""
    term: int = 0
    pair: str = ""

    @property
    def is_primary(self) -> bool:
        return self.role in ("", "PRIMARY")

    def is_paired_with(self, other: "SiteReport") -> bool:
        """A demoted cluster without a pair has no primary yet, so any may take over from it."""
        return (bool(self.role) and self.pair in ("", other.pair, other.cluster)) or self.cluster == other.pair


def report_of(headers: Iterable[tuple[str, str]]) -> SiteReport:
    named = dict(headers)
    cluster = named.get("weirlog-cluster-identity", "")
    parts = re.match(r"(\w+)/(\d+)/([^/]*)", named.get("weirlog-site", ""))
    return SiteReport(cluster, parts[1], int(parts[2]), parts[3]) if parts else SiteReport(cluster)


class Sites:
    def __init__(self, given: Sequence[str]) -> None:
        self.own = SiteReport()
        self.has_met_site = False
        self._given = given
        # The cluster that has last answered at each given address.
        self._clusters: dict[str, str] = {}

    @property
    def others(self) -> list[str]:
        """The given addresses that lead to another cluster, or have not answered yet."""
        return [one for one in self._given if self._clusters.get(one) != self.own.cluster]

    @property
    def elsewhere(self) -> list[str]:
        """The given addresses that are known to lead to another cluster."""
        return [one for one in self.others if one in self._clusters]

    def meet(self, address: str, found: SiteReport) -> Step:
        if not found.cluster or not (address in self._given or found.cluster == self.own.cluster):
            return "stay"
        known = self.own if self.own.cluster else found
        step = self._step(known, found)
        self.has_met_site |= bool(found.role)
        if step != "stay" or (found.cluster == known.cluster and found.term >= known.term):
            self.own = found
        if step == "follow":
            self._clusters.clear()
        if address in self._given:
            self._clusters[address] = found.cluster
        return step

    def _step(self, known: SiteReport, found: SiteReport) -> Step:
        is_later = found.is_primary and found.term > known.term
        if found.cluster == known.cluster:
            # The other site may have been the primary meanwhile, and this one may have copied its topics anew.
            return "move" if is_later and known.role and self.others else "stay"
        if known.is_paired_with(found):
            is_better = found.is_primary and found.term == known.term and not known.is_primary
            return "move" if is_later or is_better else "stay"
        return "stay" if (known.role or not found.is_primary) and self.others else "follow"
