"""Tells one cluster from another."""

from typing import NamedTuple


class Identity(NamedTuple):
    """`name` is the configured cluster id, and empty after a move. A starting broker may not know `unique` yet."""

    name: str
    unique: str

    def __str__(self) -> str:
        return f"{self.name!r} ({self.unique})" if self.unique else repr(self.name)

    def admits(self, found: "Identity") -> bool:
        return self.name in ("", found.name) and self.unique in ("", found.unique)

    def is_named_in(self, answer: list[tuple[str, str]]) -> bool:
        return self.unique in ("", dict(answer).get("weirlog-cluster-identity"))

    def headers(self) -> list[tuple[str, str]]:
        """Returns the headers for which a broker of another cluster refuses a call."""
        both = (("weirlog-cluster-id", self.name), ("weirlog-cluster-identity", self.unique))
        return [(key, text) for key, text in both if text and text.isascii() and text.isprintable()]
