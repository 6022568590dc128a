"""A gRPC server that accepts writes, for histories that need an outage or a second cluster at an exact moment."""

import queue
import subprocess
import sys
import textwrap
import threading
import unittest
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc

import weirlog
from support import DEADLINE
from weirlog._proto import admin_pb2, cluster_pb2, common_pb2, producer_pb2, queue_pb2, status_pb2, transactions_pb2


def refuse(
    call: grpc.ServicerContext, code: str, reason: str, metadata: dict[str, str] | None = None, delay_ms: int = 0
) -> None:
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
    """Has every topic but "missing", with one partition. Without an `identity` it checks none, as in 0.3.0."""

    def __init__(self, name: str = "a", identity: str = "", credentials: grpc.ServerCredentials | None = None) -> None:
        self.name, self.identity = name, identity
        self.address, self.advertised = "127.0.0.1:0", ""
        self.token = ""
        self.forbidden: set[str] = set()
        self.calls: list[str] = []
        self.records: list[common_pb2.Record] = []
        self.jobs: queue.Queue[common_pb2.Record] = queue.Queue()
        # These functions run before the methods that they are named for.
        self.before: dict[str, Callable[[grpc.ServicerContext], object]] = {}
        self.start(credentials)

    @property
    def values(self) -> list[str]:
        return [record.value.decode() for record in self.records]

    def start(self, credentials: grpc.ServerCredentials | None = None) -> None:
        self._server = server = grpc.server(ThreadPoolExecutor(8), [self])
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
        answers: dict[str, Callable[[bytes], Any]] = {
            "DescribeCluster": self._describe,
            "DescribeTopic": lambda _: admin_pb2.DescribeTopicResponse(),
            "CreateTopic": lambda _: admin_pb2.CreateTopicResponse(),
            "CreateQueue": lambda _: queue_pb2.CreateQueueResponse(),
            "Append": self._append,
            "Write": self._write,
            "Put": self._put,
            "Take": self._take,
            "Settle": lambda _: queue_pb2.SettleResponse(),
        }

        def serve(request: bytes, call: grpc.ServicerContext) -> Any:
            self.calls.append(method)
            if self.identity and headers.get("weirlog-cluster-identity", self.identity) != self.identity:
                refuse(call, "FAILED_PRECONDITION", "CLUSTER_MISMATCH")
            if self.token and headers.get("authorization") != f"Bearer {self.token}":
                refuse(call, "UNAUTHENTICATED", "LOGIN_REFUSED")
            if before := self.before.get(method):
                before(call)
            if method == "DescribeTopic":
                self._check_topic(admin_pb2.DescribeTopicRequest.FromString(request).name, call)
            elif method == "Append":
                self._check_topic(producer_pb2.AppendRequest.FromString(request).topic, call)
            return answers[method](request).SerializeToString()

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

    def _write(self, request: bytes) -> transactions_pb2.WriteResponse:
        answer = transactions_pb2.WriteResponse()
        for one in transactions_pb2.WriteRequest.FromString(request).records:
            answer.records.add(base_offset=self._store(one.records), record_count=len(one.records))
        return answer

    def _put(self, request: bytes) -> queue_pb2.PutResponse:
        for record in queue_pb2.PutRequest.FromString(request).records:
            self.jobs.put(record)
        return queue_pb2.PutResponse()

    def _take(self, request: bytes) -> queue_pb2.TakeResponse:
        try:
            record = self.jobs.get(timeout=0.02)
        except queue.Empty:
            return queue_pb2.TakeResponse()
        job = {
            "topic": queue_pb2.TakeRequest.FromString(request).queue,
            "record": {"value": record.value, "headers": record.headers},
        }
        return queue_pb2.TakeResponse(jobs=[job], lease={"seconds": 60})

    def _store(self, records: Iterable[common_pb2.Record]) -> int:
        offset = len(self.records)
        self.records += records
        return offset


class FakeBrokerTest(unittest.TestCase):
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
