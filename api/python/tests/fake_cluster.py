"""Three fake brokers that a test can freeze, fence and demote, and a load balancer in front of them."""

import contextlib
import itertools
import queue
import socket
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from math import inf
from typing import Any

import grpc

from fake_broker import FakeBroker
from model_broker import Log, ModelBroker
from weirlog._proto import cluster_pb2, producer_pb2, queue_pb2
from weirlog._proto import consumer_pb2 as pb


class Forwarder:
    """Gives each connection to the next of its targets. While it is not `running`, it leaves all bytes unread."""

    def __init__(self, *targets: str) -> None:
        self.running = threading.Event()
        self.running.set()
        # The forwarder stops running after this many bytes.
        self.bytes_left = inf
        self._sockets = [socket.create_server(("127.0.0.1", 0))]
        self.address = f"127.0.0.1:{self._sockets[0].getsockname()[1]}"
        threading.Thread(target=self._accept, args=(targets,), daemon=True).start()

    def close(self) -> None:
        for one in self._sockets:
            with one, contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
        self.running.set()

    def _accept(self, targets: tuple[str, ...]) -> None:
        with contextlib.suppress(OSError):
            for target in itertools.cycle(targets):
                self._sockets.append(client := self._sockets[0].accept()[0])
                self._sockets.append(server := socket.create_connection(("127.0.0.1", int(target.split(":")[1]))))
                for ends in ((client, server), (server, client)):
                    threading.Thread(target=self._copy, args=ends, daemon=True).start()

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while (data := source.recv(65536)) and self.running.wait():
                sink.sendall(data)
                self.bytes_left -= len(data)
                if self.bytes_left < 0:
                    self.bytes_left = inf
                    self.running.clear()
            sink.shutdown(socket.SHUT_RDWR)


class Node(FakeBroker):
    """Names itself in its answers. The first node leads every partition."""

    def __init__(self, cluster: "FakeCluster", number: int) -> None:
        self.number, self._cluster = number, cluster
        self.reader = ModelBroker(cluster.log)
        self.watches: list[queue.SimpleQueue[cluster_pb2.WatchBrokersResponse | None]] = []
        self.answers_commits = True
        super().__init__()
        self.front = Forwarder(self.address)

    def start(self, credentials: grpc.ServerCredentials | None = None) -> None:
        self._server = grpc.server(ThreadPoolExecutor(32), [self], options=[("grpc.http2.lookahead_bytes", 64 << 20)])
        self.address = f"127.0.0.1:{self._server.add_insecure_port(self.address)}"
        self._server.start()

    def close(self) -> None:
        self.front.close()
        self.reader.close()
        self.stop()

    def service(self, details: grpc.HandlerCallDetails) -> grpc.RpcMethodHandler | None:
        method = details.method.rpartition("/")[2]
        if method == "WatchBrokers":
            self._cluster.watch_calls += 1
            return grpc.unary_stream_rpc_method_handler(self._watch)
        if method == "Consume":
            return grpc.stream_stream_rpc_method_handler(self._consume)
        if method in ("Work", "Produce"):
            return super().service(details)
        handler = super().service(details) or self.reader.service(details)

        def serve(request: bytes, call: grpc.ServicerContext) -> Any:
            answer = handler.unary_unary(request, call)
            self._introduce(call)
            return answer

        return grpc.unary_unary_rpc_method_handler(serve)

    def _introduce(self, call: grpc.ServicerContext) -> None:
        call.send_initial_metadata([("weirlog-broker-id", str(self.number))])

    def _describe(self, request: bytes) -> cluster_pb2.DescribeClusterResponse:
        self.advertised = self._cluster.nodes[0].front.address
        found = super()._describe(request)
        for node in self._cluster.nodes[1:]:
            found.brokers.add(broker_id=node.number, address=node.front.address)
        return found

    def _watch(self, _request: bytes, call: grpc.ServicerContext) -> Iterator[bytes]:
        if self._cluster.watch_calls <= self._cluster.failing_watches:
            call.abort(grpc.StatusCode.UNAVAILABLE, "the broker starts")
        messages: queue.SimpleQueue[cluster_pb2.WatchBrokersResponse | None] = queue.SimpleQueue()
        if not call.add_callback(lambda: messages.put(None)):
            return
        self._introduce(call)
        with self._cluster.lock:
            self.watches.append(messages)
            messages.put(self._cluster.message(self.number))
        try:
            while message := messages.get():
                yield message.SerializeToString()
        finally:
            self.watches.remove(messages)

    def _produce(
        self, requests: Iterator[producer_pb2.ProduceRequest], call: grpc.ServicerContext, admit: Callable[[], None]
    ) -> Iterator[producer_pb2.ProduceResponse]:
        self._introduce(call)
        return super()._produce(requests, call, admit)

    def _work(
        self, requests: Iterator[queue_pb2.WorkRequest], call: grpc.ServicerContext
    ) -> Iterator[queue_pb2.WorkResponse]:
        self._introduce(call)
        return super()._work(requests, call)

    def _consume(self, requests: Iterator[bytes], call: grpc.ServicerContext) -> Iterator[bytes]:
        self._introduce(call)
        for response in map(pb.ConsumeResponse.FromString, self.reader._consume(requests, call)):
            if response.HasField("initial"):
                response.initial.heartbeat_interval.seconds = 600
            while response.HasField("committed") and not self.answers_commits and call.is_active():
                threading.Event().wait(0.01)
            yield response.SerializeToString()


class FakeCluster:
    def __init__(self) -> None:
        self.log = Log([0] * 3)
        self.lock = threading.Lock()
        self.watch_calls = 0
        # This many watches fail at first.
        self.failing_watches = 0
        self.racks = ["", "", ""]
        self._standings: dict[int, dict[str, bool]] = {}
        self._index = 0
        self.nodes = [Node(self, number) for number in range(3)]
        self.balancer = Forwarder(*(node.front.address for node in self.nodes))

    def close(self) -> None:
        self.balancer.close()
        for node in self.nodes:
            node.close()

    def judge(self, *numbers: int, **standing: bool) -> None:
        with self.lock:
            self._standings.update(dict.fromkeys(numbers, standing))
            self._index += 1
            for node in self.nodes:
                for watch in list(node.watches):
                    watch.put(self.message(node.number))

    def freeze(self, *numbers: int) -> None:
        for number in numbers:
            self.nodes[number].front.running.clear()
        self.judge(*numbers, fenced=True)

    def message(self, sender: int) -> cluster_pb2.WatchBrokersResponse:
        message = cluster_pb2.WatchBrokersResponse(broker_id=sender, metadata_index=self._index)
        for node in self.nodes:
            standing, rack = self._standings.get(node.number, {}), self.racks[node.number]
            message.brokers.add(broker_id=node.number, address=node.front.address, rack=rack, **standing)
        return message
