"""A gRPC server that accepts writes, for histories that need an outage or a second cluster at an exact moment."""

import contextlib
import queue
import subprocess
import sys
import textwrap
import threading
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
from google.protobuf.empty_pb2 import Empty

import weirlog
from support import DEADLINE, LoggingTest
from weirlog._proto import admin_pb2, cluster_pb2, common_pb2, producer_pb2, queue_pb2, status_pb2, transactions_pb2


class StreamedAppend:
    """Stands for the call of one append on a Produce stream. `refuse` fails only that append."""

    class RefusedError(Exception):
        pass

    def __init__(self, stream: grpc.ServicerContext) -> None:
        self.stream, self.add_callback, self.abort = stream, stream.add_callback, stream.abort


def refuse(
    call: grpc.ServicerContext, code: str, reason: str, metadata: dict[str, str] | None = None, delay_ms: int = 0
) -> None:
    if isinstance(call, StreamedAppend):
        metadata = dict(metadata or {})
        outcome = "APPEND_OUTCOME_" + metadata.pop("outcome", "NOT_APPENDED")
        problem = common_pb2.Problem(reason=f"ERROR_REASON_{reason}", metadata=metadata)
        if delay_ms:
            problem.retry_delay.FromMilliseconds(delay_ms)
        raise call.RefusedError(producer_pb2.AppendFailure(problem=problem, outcome=outcome))
    status = status_pb2.Status()
    status.details.add(
        type_url="/google.rpc.ErrorInfo",
        value=status_pb2.ErrorInfo(reason=reason, metadata=metadata).SerializeToString(),
    )
    if delay_ms:
        advice = status_pb2.RetryInfo(retry_delay={"nanos": delay_ms * 1_000_000})
        status.details.add(type_url="/google.rpc.RetryInfo", value=advice.SerializeToString())
    call.set_trailing_metadata([("grpc-status-details-bin", status.SerializeToString())])
    call.abort(grpc.StatusCode[code], reason)


class FakeBroker:
    """Has every topic but "missing", with one partition."""

    def __init__(self, name: str = "a", identity: str = "", credentials: grpc.ServerCredentials | None = None) -> None:
        self.name, self.identity = name, identity
        self.address, self.advertised = "127.0.0.1:0", ""
        self.token = ""
        # The header that names the role of a site.
        self.site = ""
        self.rehearsal_calls = 0
        self.forbidden: set[str] = set()
        self.calls: list[str] = []
        self.tokens_seen = 0
        self.records: list[common_pb2.Record] = []
        self.jobs: queue.Queue[common_pb2.Record] = queue.Queue()
        self.settlements: list[queue_pb2.Settlement] = []
        self.resume_tokens: list[bytes] = []
        # Whether the next turn of a Work or Produce stream announces a stop.
        self.drains = False
        self.limits = producer_pb2.ProduceInitialized(
            max_in_flight_appends=256, max_request_bytes=8 << 20, grouped=True
        )
        # The number of appends in each message of the Produce streams.
        self.groups: list[int] = []
        self.throttle_seconds = 0
        self.puts: list[queue_pb2.PutRequest] = []
        self.refused_tickets: set[bytes] = set()
        # These functions run before the methods that they are named for. Each append of a stream counts as "Append".
        self.before: dict[str, Callable[[grpc.ServicerContext], object]] = {}
        self.start(credentials)

    @property
    def values(self) -> list[str]:
        return [record.value.decode() for record in self.records]

    def start(self, credentials: grpc.ServerCredentials | None = None) -> None:
        self._server = server = grpc.server(ThreadPoolExecutor(16), [self])
        port = (
            server.add_secure_port(self.address, credentials) if credentials else server.add_insecure_port(self.address)
        )
        self.address = f"127.0.0.1:{port}"
        server.start()

    def stop(self) -> None:
        self._server.stop(0).wait()

    def hold(self, method: str) -> None:
        """Leaves the method's calls unanswered."""

        def wait(call: grpc.ServicerContext) -> None:
            ended = threading.Event()
            if call.add_callback(ended.set):
                ended.wait(DEADLINE)
            call.abort(grpc.StatusCode.CANCELLED, "held")

        self.before[method] = wait

    def service(self, details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler | None:
        method, headers = details.method.rpartition("/")[2], dict(details.invocation_metadata)
        self.tokens_seen += "authorization" in headers
        self.rehearsal_calls += "weirlog-rehearsal" in headers
        answers: dict[str, Callable[[bytes], Any]] = {
            "DescribeCluster": self._describe,
            "DescribeTopic": lambda _: admin_pb2.DescribeTopicResponse(),
            "CreateTopic": lambda _: admin_pb2.CreateTopicResponse(),
            "CreateQueue": lambda _: queue_pb2.CreateQueueResponse(),
            "Check": lambda _: Empty(),
            "Append": self._append,
            "Write": self._write,
            "Put": self._put,
            "Take": self._take,
        }

        def admit(call: grpc.ServicerContext, method: str = method, *, is_streamed: bool = False) -> None:
            self.calls.append(method)
            own = {"weirlog-cluster-id": self.name, "weirlog-cluster-identity": self.identity}
            if any(headers.get(key, text) != text for key, text in own.items()):
                refuse(call, "FAILED_PRECONDITION", "CLUSTER_MISMATCH")
            if method == "Check" or (self.site and not is_streamed):
                call.send_initial_metadata([("weirlog-cluster-identity", self.identity), ("weirlog-site", self.site)])
            if method == "Check":
                return
            if self.token and headers.get("authorization") != f"Bearer {self.token}":
                refuse(call, "UNAUTHENTICATED", "LOGIN_REFUSED")
            if before := self.before.get(method):
                before(StreamedAppend(call) if is_streamed else call)

        def produce(requests: Iterator[bytes], call: grpc.ServicerContext) -> Iterator[bytes]:
            admit(call)
            parsed = map(producer_pb2.ProduceRequest.FromString, requests)
            for response in self._produce(parsed, call, lambda: admit(call, "Append", is_streamed=True)):
                yield response.SerializeToString()

        def work(requests: Iterator[bytes], call: grpc.ServicerContext) -> Iterator[bytes]:
            admit(call)
            for response in self._work(map(queue_pb2.WorkRequest.FromString, requests), call):
                yield response.SerializeToString()

        def serve(request: bytes, call: grpc.ServicerContext) -> Any:
            admit(call)
            if method == "DescribeTopic":
                self._check_topic(admin_pb2.DescribeTopicRequest.FromString(request).name, call)
            elif method == "Append":
                self._check_topic(producer_pb2.AppendRequest.FromString(request).topic, call)
            return answers[method](request).SerializeToString()

        if method in ("Work", "Produce"):
            return grpc.stream_stream_rpc_method_handler(work if method == "Work" else produce)
        return grpc.unary_unary_rpc_method_handler(serve) if method in answers else None

    def _check_topic(self, topic: str, call: grpc.ServicerContext) -> None:
        if topic in self.forbidden:
            refuse(call, "PERMISSION_DENIED", "NOT_ALLOWED")
        if topic == "missing":
            refuse(call, "NOT_FOUND", "UNKNOWN_TOPIC")

    def _describe(self, request: bytes) -> cluster_pb2.DescribeClusterResponse:
        broker = {"address": self.advertised or self.address}
        found = cluster_pb2.DescribeClusterResponse(
            cluster_id=self.name, cluster_identity=self.identity, brokers=[broker]
        )
        for topic in cluster_pb2.DescribeClusterRequest.FromString(request).topics:
            if topic != "missing" and topic not in self.forbidden:
                found.topics.add(topic_id=bytes(16), partitions=[{"leader": broker}])
        return found

    def _append(self, request: bytes) -> producer_pb2.AppendResponse:
        offset = self._store(producer_pb2.AppendRequest.FromString(request).records.records)
        leader = {"address": self.advertised or self.address}
        return producer_pb2.AppendResponse(results=[{"appended": {"base_offset": offset}, "leader": leader}])

    def _produce(
        self, requests: Iterator[producer_pb2.ProduceRequest], call: grpc.ServicerContext, admit: Callable[[], None]
    ) -> Iterator[producer_pb2.ProduceResponse]:
        for request in requests:
            if request.HasField("initial"):
                yield producer_pb2.ProduceResponse(initial=self.limits)
                continue
            if self.throttle_seconds:
                yield producer_pb2.ProduceResponse(throttled={"delay": {"seconds": self.throttle_seconds}})
            if self.drains:
                yield producer_pb2.ProduceResponse(draining={})
            appends, results = list(request.appends) if self.limits.grouped else [request.append], []
            self.groups.append(len(appends))
            for append in appends:
                try:
                    admit()
                    self._check_topic(append.topic, StreamedAppend(call))
                    (result,) = self._append(
                        producer_pb2.AppendRequest(records=append.records).SerializeToString()
                    ).results
                except StreamedAppend.RefusedError as refusal:
                    result = producer_pb2.AppendResult(failure=refusal.args[0])
                result.correlation_id = append.correlation_id
                results.append(result)
            if self.limits.grouped:
                yield producer_pb2.ProduceResponse(results={"results": results})
            else:
                yield producer_pb2.ProduceResponse(result=results[0])

    def _write(self, request: bytes) -> transactions_pb2.WriteResponse:
        answer = transactions_pb2.WriteResponse()
        for one in transactions_pb2.WriteRequest.FromString(request).records:
            answer.records.add(base_offset=self._store(one.records), record_count=len(one.records))
        return answer

    def _put(self, request: bytes) -> queue_pb2.PutResponse:
        self.puts.append(put := queue_pb2.PutRequest.FromString(request))
        if put.ticket in self.refused_tickets:
            return queue_pb2.PutResponse(ticket_refused=True)
        for record in put.records:
            self.jobs.put(record)
        return queue_pb2.PutResponse(ticket=b"%d" % len(self.puts) if put.HasField("ticket") else b"")

    def _take(self, request: bytes) -> queue_pb2.TakeResponse:
        return queue_pb2.TakeResponse(jobs=self._lease(queue_pb2.TakeRequest.FromString(request).queue))

    def _lease(self, topic: str) -> list[queue_pb2.Job]:
        try:
            record = self.jobs.get(timeout=0.02)
        except queue.Empty:
            return []
        return [
            queue_pb2.Job(receipt=record.value, topic=topic, record={"value": record.value, "headers": record.headers})
        ]

    def _work(
        self, requests: Iterator[queue_pb2.WorkRequest], call: grpc.ServicerContext
    ) -> Iterator[queue_pb2.WorkResponse]:
        """An update with settlements counts as a call of "Settle". A job's value is its receipt and resume token."""
        updates: queue.SimpleQueue[queue_pb2.WorkUpdate] = queue.SimpleQueue()

        def read() -> None:
            with contextlib.suppress(grpc.RpcError):
                for request in requests:
                    updates.put(request.update)

        initial, credit = next(requests).initial, 0
        self.resume_tokens.append(initial.resume_token)
        threading.Thread(target=read, daemon=True).start()
        yield queue_pb2.WorkResponse(initial={"lease": {"seconds": 60}, "heartbeat_interval": {"seconds": 600}})
        while call.is_active():
            if self.drains:
                self.drains = False
                yield queue_pb2.WorkResponse(draining={})
            if credit and updates.empty() and (jobs := self._lease(initial.queue)):
                credit -= 1
                yield queue_pb2.WorkResponse(jobs={"jobs": jobs}, resume_token=jobs[0].receipt)
            with contextlib.suppress(queue.Empty):
                update = updates.get(timeout=0.01)
                credit = 0 if update.cancel_credit else credit + update.credit
                if update.settlements:
                    self.settlements += update.settlements
                    self.calls.append("Settle")
                    self.before.get("Settle", id)(call)
                yield queue_pb2.WorkResponse(settled={"update_id": update.update_id})

    def _store(self, records: Iterable[common_pb2.Record]) -> int:
        offset = len(self.records)
        self.records += records
        return offset


class FakeBrokerTest(LoggingTest):
    def setUp(self) -> None:
        self.broker = self.start_broker()

    def start_broker(self, *args: Any, **options: Any) -> FakeBroker:
        broker = FakeBroker(*args, **options)
        self.addCleanup(broker.stop)
        return broker

    def client(self, **options: Any) -> weirlog.Client:
        return self.enterContext(weirlog.Client(self.broker.address, **options))

    def program(self, source: str) -> subprocess.Popen[str]:
        """Starts a program that knows the broker's ADDRESS, and reacts to Ctrl-C even in a background job."""
        start = "import signal; signal.signal(signal.SIGINT, signal.default_int_handler)"
        command = [sys.executable, "-u", "-c", f"{start}\nADDRESS = {self.broker.address!r}\n{textwrap.dedent(source)}"]
        process = self.enterContext(
            subprocess.Popen(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        )
        self.addCleanup(process.kill)
        return process
