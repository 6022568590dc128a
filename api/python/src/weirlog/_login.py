"""Logins by token, and by password with SCRAM-SHA-256 (RFC 5802, RFC 7677)."""

import asyncio
import hashlib
import hmac
import re
import secrets
from base64 import b64decode, b64encode
from collections.abc import Callable
from time import monotonic

from ._connection import Connection
from ._errors import TOKEN_FUNCTION_FAILED, AccessError
from ._failure import Failure, unanswered
from ._guest import to_client_thread
from ._proto import access_pb2
from ._token import Token, TokenFunction

# With fewer iterations, a false broker could guess the password from the proof.
_ITERATIONS = range(4_096, 1_000_001)


class Scram:
    """The client's messages of one exchange."""

    def __init__(self, user: str, password: str, nonce: str) -> None:
        self._password = password
        self._nonce = nonce.encode()
        self._first = f"n={user.replace('=', '=3D').replace(',', '=2C')},r={nonce}".encode()

    def first(self) -> bytes:
        return b"n,," + self._first

    def last(self, challenge: bytes) -> tuple[bytes, bytes]:
        """Returns the proof, and the answer by which the broker proves that it knows the user."""
        parts = re.match(rb"r=([^,]+),s=((?:[A-Za-z0-9+/=]{4})+),i=(\d{1,9})", challenge)
        if not parts or not parts[1].startswith(self._nonce) or int(parts[3]) not in _ITERATIONS:
            raise Failure("LOGIN_REFUSED", "the broker's SCRAM challenge is invalid")
        salted = hashlib.pbkdf2_hmac("sha256", self._password.encode(), b64decode(parts[2]), int(parts[3]))
        unproven = b"c=biws,r=" + parts[1]
        exchange = b",".join((self._first, challenge, unproven))
        key = hmac.digest(salted, b"Client Key", "sha256")
        mask = hmac.digest(hashlib.sha256(key).digest(), exchange, "sha256")
        proof = bytes(one ^ other for one, other in zip(key, mask, strict=True))
        signature = hmac.digest(hmac.digest(salted, b"Server Key", "sha256"), exchange, "sha256")
        return unproven + b",p=" + b64encode(proof), b"v=" + b64encode(signature)


class Login:
    """Gives connections their tokens."""

    def __init__(self, token: str | Callable[[], str] | None, user: str | None, password: str | None) -> None:
        if (user is None) != (password is None) or (token is not None and user is not None):
            raise ValueError("give either `token`, or `user` and `password`")
        if not (token is None or _is_text(token) or callable(token)):
            raise TypeError(f"token must be text or a function, not {type(token).__name__}")
        self._token = TokenFunction(token) if callable(token) else token
        self._user, self._password = user, password

    async def apply(self, connection: Connection, timeout: float) -> Token | None:
        """Returns the connection's token, unless a password has just earned it."""
        deadline = monotonic() + timeout
        if isinstance(self._token, TokenFunction) or (self._user is not None and not connection.token):
            await to_client_thread()
        if self._user is not None:
            await connection.check_cluster(timeout)  # A login reveals the user's name.
        token = await self._provide(connection, deadline - monotonic())
        if connection.token:
            await connection.check_cluster(deadline - monotonic())
        return token

    async def _provide(self, connection: Connection, timeout: float) -> Token | None:
        if self._token is not None:
            token = (
                await self._token.get(timeout) if isinstance(self._token, TokenFunction) else Token(self._token.strip())
            )
            if not (_is_text(token.text) and token.text.isascii() and token.text.isprintable()):
                raise Failure("NOT_LOGGED_IN", "`token` must be one line of ASCII text")
            connection.token = token.text
            return token
        if connection.token:
            return Token(connection.token)
        if self._user is not None and self._password is not None:
            try:
                async with asyncio.timeout(timeout), connection.login_lock:
                    if not connection.token:
                        scram = Scram(self._user, self._password, secrets.token_hex(24))
                        connection.token = await _log_in(connection, scram, timeout)
            except TimeoutError:
                raise unanswered(connection.route) from None
        return None

    def on_failure(self, connection: Connection, token: Token, failure: Failure, started: float) -> None:
        """Drops a refused token, and makes the failure transient if another token may help the call."""
        if self._user is not None and failure.reason in ("LOGIN_REFUSED", "LOGIN_EXPIRED"):
            failure.retry_delay = 0
            if connection.token == token.text:
                connection.token = None
        elif isinstance(self._token, TokenFunction) and isinstance(failure.error(), AccessError):
            self._token.refused(token)
            if not token.text:  # A file is empty while it is rewritten.
                failure.metadata |= TOKEN_FUNCTION_FAILED
            if token.asked_at < started or not token.text:
                failure.retry_delay = 0

    def close(self) -> None:
        if isinstance(self._token, TokenFunction):
            self._token.close()


def _is_text(token: object) -> bool:
    """Also accepts the wrappers of text in which frameworks keep lazy settings."""
    return hasattr(token, "isprintable")


async def _log_in(connection: Connection, scram: Scram, timeout: float) -> str:
    stream = connection.stream("AccessService/Login", access_pb2.LoginResponse)
    try:
        mechanism = access_pb2.PASSWORD_MECHANISM_SCRAM_SHA_256
        stream.send(access_pb2.LoginRequest(mechanism=mechanism, message=scram.first(), proves_password=False))
        proof, expected = scram.last((await stream.receive(timeout)).message)
        stream.send(access_pb2.LoginRequest(message=proof))
        answer = await stream.receive(timeout)
    except BaseException:
        stream.cancel()
        raise
    stream.send(None)
    if not hmac.compare_digest(answer.message, expected):
        raise Failure("LOGIN_REFUSED", f"{connection.address} did not prove that it knows the user: check the address")
    return answer.token
