"""Calls a program's token function outside the client's thread, because it may wait for a network."""

import asyncio
import contextvars
import threading
from collections.abc import Callable
from math import inf
from time import monotonic
from typing import NamedTuple

from ._errors import TOKEN_FUNCTION_FAILED
from ._failure import Failure
from ._runtime import from_any_thread, wait_for

# While the function takes longer than this, calls use its previous token.
_PATIENCE_SECONDS = 0.05
_HUNG_SECONDS = 30.0
_THREADS_MAX = 4


class Token(NamedTuple):
    text: str
    # When the function was asked for it.
    asked_at: float = inf


class _Request:
    def __init__(self) -> None:
        self.asked_at = monotonic()
        self.ended = asyncio.Event()
        self.result: Token | str = "has not returned in time"


class TokenFunction:
    """Calls that need a token at the same time share one call of the function."""

    def __init__(self, function: Callable[[], str]) -> None:
        self._function = function
        self._running: list[_Request] = []
        self._latest: _Request | None = None
        self._previous: Token | None = None

    async def get(self, timeout: float) -> Token:
        request, end = self._request(), monotonic() + timeout
        if not await wait_for(request.ended, request.asked_at + _PATIENCE_SECONDS - monotonic()):
            if self._previous:
                return self._previous
            await wait_for(request.ended, end - monotonic())
        if isinstance(request.result, str):
            message = f"the function given as `token` {request.result}"
            raise Failure("NOT_LOGGED_IN", message, dict(TOKEN_FUNCTION_FAILED), retry_delay=0)
        return request.result

    def refused(self, token: Token) -> None:
        if self._previous is token:
            self._previous = None

    def close(self) -> None:
        for request in self._running:
            request.ended.set()

    def _request(self) -> _Request:
        latest = self._latest
        if latest and latest in self._running and monotonic() - latest.asked_at < _HUNG_SECONDS:
            return latest
        if len(self._running) >= _THREADS_MAX:
            return self._running[-1]
        request = _Request()
        finish = from_any_thread(lambda result: self._finish(request, result))
        context = contextvars.copy_context()
        threading.Thread(
            target=lambda: finish(context.run(self._call, request)), name="weirlog-token", daemon=True
        ).start()
        self._running.append(request)
        self._latest = request
        return request

    def _call(self, request: _Request) -> Token | str:
        try:
            return Token(self._function().strip(), request.asked_at)
        except BaseException as cause:
            return f"failed: {cause!r}"

    def _finish(self, request: _Request, result: Token | str) -> None:
        self._running.remove(request)
        request.result = result
        request.ended.set()
        if request is self._latest:
            self._previous = result if isinstance(result, Token) else None
