"""Classifies failed attempts: whether a retry may help, and whether records may be stored."""

import random
import re
from dataclasses import dataclass, field

import grpc

from . import _errors as errors
from ._proto import common_pb2, status_pb2

# These errors usually end within a second. A doubling delay could make the caller wait twice as long as they last.
_OF_LEADER_CHANGE = {"NO_LEADER", "NOT_LEADER", "NOT_COORDINATOR", "COORDINATOR_LOADING"}
# These errors cause a failover to another broker. The first three are gRPC status codes.
_OF_BROKER = {"UNAVAILABLE", "CANCELLED", "DEADLINE_EXCEEDED", "TLS_FAILED", "SHUTTING_DOWN", "METADATA_UNAVAILABLE"}
_TRANSIENT = _OF_BROKER | {
    "COORDINATOR_LOADING",
    "DISK_FULL",
    "LOGIN_EXPIRED",
    "NO_LEADER",
    "NOT_COORDINATOR",
    "NOT_ENOUGH_REPLICAS",
    "NOT_LEADER",
    "OVERLOADED",
    "QUOTA_EXCEEDED",
    "STORAGE_FAILED",
    "TIMED_OUT",
}
_REASONS_BY_TYPE = {
    errors.AccessError: {"NOT_LOGGED_IN", "LOGIN_REFUSED", "LOGIN_EXPIRED", "NOT_ALLOWED"},
    errors.AlreadyExistsError: {"TOPIC_EXISTS", "QUEUE_EXISTS"},
    errors.ClosedError: {"CLOSED"},
    errors.FencedError: {"FENCED_MEMBER"},
    errors.NotFoundError: {"UNKNOWN_TOPIC", "TOPIC_ID_MISMATCH", "UNKNOWN_PARTITION", "UNKNOWN_GROUP", "UNKNOWN_QUEUE"},
    errors.OffsetOutOfRangeError: {"OFFSET_OUT_OF_RANGE"},
    errors.PartitionLostError: {"PARTITION_NOT_OWNED", "STALE_MEMBER_EPOCH", "UNKNOWN_MEMBER"},
    errors.RecordTooLargeError: {"RECORD_TOO_LARGE", "BATCH_TOO_LARGE"},
    errors.TlsError: {"TLS_FAILED"},
}
_TYPES = {reason: kind for kind, reasons in _REASONS_BY_TYPE.items() for reason in reasons}
# A broker returns these errors before it writes. Any other failure without an outcome counts as uncertain.
_REFUSALS = {
    *_TYPES,
    "CLUSTER_MISMATCH",
    "STALE_RECEIPT",
    "GROUP_NOT_EMPTY",
    "POLICY_VIOLATION",
    "QUOTA_FULL",
    "UNSUPPORTED",
}

# gRPC reports these cases only as text. If a release rewords one, the failure counts as uncertain, which is safe.
_NEVER_SENT = re.compile("failed to connect to all addresses|DNS resolution failed|errors resolving")
_BAD_CERTIFICATE = re.compile("(ssl|tls) handshake failed|peer name|hostname verification", re.IGNORECASE)
_TOO_LARGE = re.compile("message exceeds maximum size")
_HTTP_413 = re.compile(r"http2 header with status: 413\b")


@dataclass(eq=False)
class Failure(Exception):
    """One failed attempt. Programs get its `error()` once the retries have ended."""

    reason: str
    message: str
    metadata: dict[str, str] = field(default_factory=dict)
    retry_delay: float | None = None
    uncertain: bool = False

    @property
    def transient(self) -> bool:
        return self.retry_delay is not None or self.reason in _TRANSIENT

    @property
    def of_broker(self) -> bool:
        return self.reason in _OF_BROKER

    def backoff(self, failures: int) -> float:
        """Returns the delay after this many failures in a row: 20 ms to 1 s with jitter, or the broker's advice."""
        growth = 1.25 if self.reason in _OF_LEADER_CHANGE else 2.0
        return max(min(0.02 * growth ** min(failures - 1, 20), 1) * random.uniform(0.8, 1.2), self.retry_delay or 0)

    def error(self, *, maybe_stored: bool = False) -> errors.WeirlogError:
        reason = "TIMED_OUT" if self.reason == "DEADLINE_EXCEEDED" else self.reason
        if maybe_stored:
            return errors.OutcomeUnknownError(reason, f"the records may be stored: {self.message}", self.metadata)
        kind = _TYPES.get(reason, errors.UnavailableError if self.transient else errors.WeirlogError)
        return kind(reason, self.message, self.metadata)


def unanswered(route: str) -> Failure:
    return Failure("DEADLINE_EXCEEDED", f"{route} did not answer in time: check the broker", uncertain=True)


def of_problem(problem: common_pb2.Problem) -> Failure:
    known = common_pb2.DESCRIPTOR.enum_types_by_name["ErrorReason"].values_by_number.get(problem.reason)
    reason = known.name.removeprefix("ERROR_REASON_") if known else f"REASON_{problem.reason}"
    if not problem.reason and problem.code == grpc.StatusCode.UNAVAILABLE.value[0]:
        reason = "UNAVAILABLE"
    delay = problem.retry_delay.ToMilliseconds() / 1000 if problem.HasField("retry_delay") else None
    return Failure(reason, problem.message, dict(problem.metadata), delay, uncertain=True)


def of_call(call: grpc.RpcError, address: str) -> Failure:
    code, text = call.code().name, call.details() or ""
    status = status_pb2.Status.FromString(dict(call.trailing_metadata() or ()).get("grpc-status-details-bin", b""))
    details = {detail.type_url.rpartition("/")[2]: detail.value for detail in status.details}
    info = status_pb2.ErrorInfo.FromString(details.get("google.rpc.ErrorInfo", b""))
    if not info.reason:
        return _of_transport(code, text, address)
    failure = Failure(code if info.reason == "UNSPECIFIED" else info.reason, text, dict(info.metadata))
    if "google.rpc.RetryInfo" in details:
        advice = status_pb2.RetryInfo.FromString(details["google.rpc.RetryInfo"])
        failure.retry_delay = advice.retry_delay.ToMilliseconds() / 1000
    if outcome := failure.metadata.pop("outcome", None):
        failure.uncertain = outcome != "NOT_APPENDED"
    else:
        failure.uncertain = code != "INVALID_ARGUMENT" and info.reason not in _REFUSALS
    return failure


def _of_transport(code: str, text: str, address: str) -> Failure:
    if code == "UNAVAILABLE" and _NEVER_SENT.match(text):
        if _BAD_CERTIFICATE.search(text):
            advice = "check that it serves TLS, and that `ca` has signed a certificate for this host name"
            return Failure("TLS_FAILED", f"TLS with {address} failed: {advice} [{text}]")
        advice = "check that it runs, that this is its gRPC port, and whether it needs `tls` or a client certificate"
        return Failure(code, f"no broker answers at {address}: {advice} [{text}]")
    if code == "RESOURCE_EXHAUSTED" and _TOO_LARGE.search(text):
        return Failure("BATCH_TOO_LARGE", f"{text}: send less at once, or raise the broker's max.request.bytes")
    if _HTTP_413.search(text):
        advice = "send less at once, or raise its limit, such as client_max_body_size of nginx"
        return Failure("BATCH_TOO_LARGE", f"a proxy at {address} refused the request with HTTP status 413: {advice}")
    if code == "UNIMPLEMENTED":
        return Failure("UNSUPPORTED", f"{address} does not serve this call: check its port and version [{text}]")
    if code == "DEADLINE_EXCEEDED":
        return unanswered(address)
    # gRPC also uses these two codes for a connection that breaks in the middle of a call.
    reason = "UNAVAILABLE" if code in ("UNKNOWN", "INTERNAL") else code
    return Failure(reason, f"the call to {address} failed: {text}", uncertain=True)
