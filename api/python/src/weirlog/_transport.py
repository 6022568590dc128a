"""Opens gRPC channels: their options, TLS files and proxy."""

import ipaddress
import os
import re
import ssl
import threading
from dataclasses import dataclass
from pathlib import Path
from time import monotonic

import grpc

from ._errors import TlsError
from ._handover import log

# The contents of the authority, the key and the certificate.
TlsFiles = list[bytes | None]

_OPTIONS = (
    ("grpc.max_receive_message_length", 80 << 20),
    # Brokers allow a ping every 10 s.
    ("grpc.keepalive_time_ms", 15_000),
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1_000),
    # Despite its name, this is the time limit for connecting.
    ("grpc.min_reconnect_backoff_ms", 5_000),
    ("grpc.dns_min_time_between_resolutions_ms", 5_000),
    ("grpc.use_local_subchannel_pool", 1),
)


@dataclass(frozen=True)
class Tls:
    """Paths of PEM files. Without `ca`, gRPC's default authorities are trusted."""

    ca: str | os.PathLike[str] | None = None
    certificate: str | os.PathLike[str] | None = None
    key: str | os.PathLike[str] | None = None


class Transport:
    def __init__(self, tls: Tls | None, proxy: str | bool, client_id: str, *, rehearsal: bool = False) -> None:
        if not (client_id.isascii() and client_id.isprintable()):
            raise ValueError("client_id must be one line of ASCII text")
        if not (isinstance(proxy, bool) or re.fullmatch(r"http://[^/\s]+/?", str(proxy))):
            raise ValueError("proxy must be True, False or a URL such as http://proxy:3128")
        self.client_id = client_id
        self.rehearsal = rehearsal
        self._proxy = proxy
        # The program may change its directory before the files are read again.
        self._tls = tls and Tls(*(path and os.path.abspath(path) for path in (tls.ca, tls.certificate, tls.key)))
        self._files = _read_valid(self._tls) if self._tls else None
        self._complaint = ""
        self._threads: set[threading.Thread] = set()

    def tls_files(self) -> TlsFiles | None:
        """Reads the files again. Returns their last valid contents while they are missing or half renewed."""
        if self._tls:
            try:
                self._files, self._complaint = _read_valid(self._tls, self._files), ""
            except TlsError as error:
                if error.message != self._complaint:
                    log.warning("the client keeps its earlier TLS files: %s", error)
                self._complaint = error.message
        return self._files

    def open(self, address: str, files: TlsFiles | None) -> tuple[grpc.Channel, str]:
        """Returns a channel, and its route for error messages."""
        host = address.rpartition(":")[0].strip("[]").lower()
        options: list[tuple[str, int | str]] = [*_OPTIONS]
        route = address
        if isinstance(self._proxy, str):
            options.append(("grpc.http_proxy", self._proxy))
            route += f" through the proxy {_without_login(self._proxy)}"
        elif not self._proxy or _is_local(host):
            options.append(("grpc.enable_http_proxy", 0))
        elif variable := _proxy_variable(host):
            route += f" through the proxy {_without_login(os.environ[variable])} (from {variable}; see `proxy`)"
        if files:
            return grpc.secure_channel(address, grpc.ssl_channel_credentials(*files), options), route
        return grpc.insecure_channel(address, options), route

    def close_later(self, channel: grpc.Channel) -> None:
        """Closes a channel on another thread, because that waits while a broker that hangs leaves bytes unread."""
        thread = threading.Thread(target=channel.close, name="weirlog-close", daemon=True)
        try:
            thread.start()
        except RuntimeError:  # The interpreter refuses new threads at its exit.
            channel.close()
        else:
            self._note(thread)

    def note_thread(self) -> None:
        """Remembers the calling thread, because gRPC offers no way to wait for those that it starts."""
        self._note(threading.current_thread())

    def join_threads(self, seconds: float) -> None:
        end = monotonic() + seconds
        for thread in list(self._threads):
            thread.join(max(0, end - monotonic()))

    def _note(self, thread: threading.Thread) -> None:
        if thread not in self._threads:
            self._threads.difference_update([one for one in list(self._threads) if not one.is_alive()])
            self._threads.add(thread)


def _read_valid(tls: Tls, valid: TlsFiles | None = None) -> TlsFiles:
    """Validates changed files, because gRPC reports a bad one only as a failed connection."""
    if (tls.certificate is None) != (tls.key is None):
        raise ValueError("Tls needs both `certificate` and `key`, or neither")
    try:
        files = [Path(path).read_bytes() if path else None for path in (tls.ca, tls.key, tls.certificate)]
        if files != valid:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            if tls.ca is not None:
                context.load_verify_locations(tls.ca)
            if tls.certificate is not None:
                context.load_cert_chain(tls.certificate, tls.key, password="")
    except OSError as cause:
        raise TlsError("TLS_FAILED", f"{tls} must name readable, unencrypted PEM files: {cause}") from cause
    return files


def _is_local(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost" or host.endswith(".localhost")


def _proxy_variable(host: str) -> str | None:
    """Returns the variable from which gRPC takes a proxy for the host."""
    exempt = os.environ.get("no_grpc_proxy", os.environ.get("no_proxy", ""))  # noqa: SIM112
    if host.endswith(tuple(exempt.lower().replace(",", " ").split())):
        return None
    variable = next((name for name in ("grpc_proxy", "https_proxy", "http_proxy") if name in os.environ), "")
    return variable if os.environ.get(variable, "").startswith("http://") else None


def _without_login(url: str) -> str:
    return url.removeprefix("http://").rpartition("@")[2].rstrip("/")
