"""The Python contenders of bench/libraries. LibraryProgram.java describes the arguments and commands."""

import importlib
import itertools
import queue
import re
import socket
import statistics
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

LIBRARY, ADDRESSES, RECORD_BYTES, CHECKOUT, AUTHORITY = sys.argv[1:]
VALUE = b"x" * int(RECORD_BYTES)
LEAD_RECORDS = 2000
DELIVERY_GAP_SECONDS = 0.017
WAIT_SECONDS_MAX = 60

Handler = Callable[[bytes], None]
Put = Callable[[bytes, int], object]
Write = Callable[[Iterator[bytes | None]], None]


class Weirlog:
    def __init__(self) -> None:
        sys.path.insert(0, f"{CHECKOUT}/api/python/src")
        self.weirlog = importlib.import_module("weirlog")

    def connect(self) -> Any:
        return self.weirlog.Client(ADDRESSES, tls=self.weirlog.Tls(AUTHORITY) if AUTHORITY else None)

    @contextmanager
    def writer(self, topic: str) -> Iterator[Write]:
        def write(keys: Iterator[bytes | None]) -> None:
            for key in keys:
                producer.send(topic, VALUE, key=key)
            producer.flush()

        with self.connect() as client, client.producer() as producer:
            yield write

    @contextmanager
    def sender(self, topic: str) -> Iterator[Callable[[], object]]:
        with self.connect() as client, client.producer() as producer:
            yield lambda: producer.send(topic, VALUE).result()

    def read(self, topic: str) -> Iterator[bytes]:
        with self.connect() as client, client.consumer(topic, group=topic) as consumer:
            while True:
                for record in consumer.poll():
                    yield record.value

    @contextmanager
    def putter(self, name: str) -> Iterator[Put]:
        with self.connect() as client:
            yield lambda value, delay: client.put(name, value, delay=delay)

    def work(self, name: str, jobs: int, handlers: int, handle: Handler) -> None:
        def run(job: Any) -> None:
            handle(job.record.value)
            if next(handled) == jobs:
                client.stop()

        handled = itertools.count(1)
        with self.connect() as client:
            client.work(name, run, concurrency=handlers)


class Stubs(Weirlog):
    """The manual's group consumer, with the credit of its Go source. It commits each batch."""

    def __init__(self) -> None:
        super().__init__()
        self.grpc = importlib.import_module("grpc")
        self.messages = importlib.import_module("weirlog._proto.consumer_pb2")
        sources = "".join(file.read_text() for file in Path(CHECKOUT, "api/examples/go").glob("*.go"))
        ((records, mebibytes),) = re.findall(r"Credit\{Records: ([\d_]+), Bytes: (\d+) << 20\}", sources)
        self.credit = {"records": int(records), "bytes": int(mebibytes) << 20}

    def connect(self) -> Any:
        address, options = ADDRESSES.split(",")[0], [("grpc.max_receive_message_length", 64 << 20)]
        if not AUTHORITY:
            return self.grpc.insecure_channel(address, options)
        return self.grpc.secure_channel(
            address, self.grpc.ssl_channel_credentials(Path(AUTHORITY).read_bytes()), options
        )

    def read(self, topic: str) -> Iterator[bytes]:
        request, requests = self.messages.ConsumeRequest, queue.SimpleQueue()
        requests.put(request(initial={"group": {"group_id": topic, "topics": [topic]}, "credit": self.credit}))
        with self.connect() as channel:
            consume = channel.stream_stream(
                "/weirlog.v1.ConsumerService/Consume",
                request.SerializeToString,
                self.messages.ConsumeResponse.FromString,
            )
            try:
                for response in consume(iter(requests.get, None)):
                    if response.HasField("batch"):
                        batch = response.batch
                        for record in batch.records.records:
                            yield record.value
                        position = {"assignment": batch.assignment, "next_offset": batch.next_offset}
                        requests.put(request(commit={"positions": [position]}))
                        requests.put(request(credit={"records": batch.record_count, "bytes": batch.credit_bytes}))
            finally:
                requests.put(None)


class ConfluentKafka:
    def __init__(self) -> None:
        self.kafka = importlib.import_module("confluent_kafka")
        tls = {"security.protocol": "SSL", "ssl.ca.location": AUTHORITY} if AUTHORITY else {}
        self.settings = {"bootstrap.servers": ADDRESSES, **tls}

    @contextmanager
    def writer(self, topic: str) -> Iterator[Write]:
        def write(keys: Iterator[bytes | None]) -> None:
            for key in keys:
                while True:
                    try:
                        producer.produce(topic, VALUE, key)
                        break
                    except BufferError:
                        producer.poll(0.001)
            if producer.flush(WAIT_SECONDS_MAX) or failures:
                raise OSError(f"records were not stored: {failures[:1]}")

        failures: list[object] = []
        reports = {"delivery.report.only.error": True, "on_delivery": lambda error, _: failures.append(error)}
        producer = self.kafka.Producer(self.settings | reports)
        yield write

    @contextmanager
    def sender(self, topic: str) -> Iterator[Callable[[], object]]:
        def send() -> None:
            producer.produce(topic, VALUE, on_delivery=lambda error, _: outcomes.append(error))
            producer.flush(WAIT_SECONDS_MAX)
            if error := outcomes.pop():
                raise OSError(f"a record was not stored: {error}")

        outcomes: list[object] = []
        producer = self.kafka.Producer(self.settings)
        yield send

    def read(self, topic: str) -> Iterator[bytes]:
        # librdkafka pauses for a second whenever its queue is full.
        room = {"queued.min.messages": 10_000_000, "queued.max.messages.kbytes": 1 << 20}
        with closing(
            self.kafka.Consumer(self.settings | room | {"group.id": topic, "auto.offset.reset": "earliest"})
        ) as consumer:
            consumer.subscribe([topic])
            while True:
                for record in consumer.consume(500, 0.005):
                    yield record.value()


class Beanstalkd:
    """A client of the default tube. A worker sends `delete` and its next `reserve` together."""

    def connect(self) -> Any:
        host, port = ADDRESSES.split(":")
        with socket.create_connection((host, int(port)), WAIT_SECONDS_MAX) as connection:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return connection.makefile("rwb")

    def ask(self, connection: Any, commands: bytes, expected: bytes) -> list[bytes]:
        connection.write(commands)
        connection.flush()
        reply = connection.readline().split()
        if reply[0] != expected:
            raise OSError(f"beanstalkd answered {reply}")
        return reply

    @contextmanager
    def putter(self, _: str) -> Iterator[Put]:
        with self.connect() as connection:
            yield lambda value, delay: self.ask(
                connection, b"put 0 %d 30 %d\r\n%b\r\n" % (delay, len(value), value), b"INSERTED"
            )

    def work(self, _: str, jobs: int, __: int, handle: Handler) -> None:
        with self.connect() as connection:
            connection.write(b"reserve\r\n")
            for left in reversed(range(jobs)):
                _, job, length = self.ask(connection, b"", b"RESERVED")
                handle(connection.read(int(length) + 2)[:-2])
                self.ask(connection, b"delete %b\r\n%b" % (job, b"reserve\r\n" if left else b""), b"DELETED")


class Redis:
    """A handler moves a job to the list `running`. It removes the job from there together with its next move."""

    def __init__(self) -> None:
        self.redis = importlib.import_module("redis")

    def work(self, name: str, jobs: int, handlers: int, handle: Handler) -> None:
        def run() -> None:
            calls = client.pipeline(transaction=False)
            while next(taken) < jobs:
                job = calls.blmove(name, "running", WAIT_SECONDS_MAX).execute()[-1]
                handle(job)
                calls.lrem("running", 1, job)
            calls.execute()

        taken = itertools.count()
        with self.redis.Redis.from_url(f"redis://{ADDRESSES}") as client, ThreadPoolExecutor(handlers) as threads:
            for thread in [threads.submit(run) for _ in range(handlers)]:
                thread.result()


def stopwatch() -> Callable[[], list[float]]:
    began, cpu = time.perf_counter(), time.process_time()
    return lambda: [time.perf_counter() - began, time.process_time() - cpu]


def one_by_one(call: Callable[[], object], count: int) -> list[float]:
    call()
    stop, seconds = stopwatch(), []
    for _ in range(count):
        began = time.perf_counter()
        call()
        seconds.append(time.perf_counter() - began)
    return [*stop(), statistics.median(seconds)]


def write(contender: Any, topic: str, count: int, keys: int) -> list[float]:
    cycle = itertools.cycle([b"key-%d" % key for key in range(keys)] or [None])
    with contender.writer(topic) as send:
        send(itertools.islice(cycle, LEAD_RECORDS))
        stop = stopwatch()
        send(itertools.islice(cycle, count))
        return stop()


def send(contender: Any, topic: str, count: int, _: int) -> list[float]:
    with contender.sender(topic) as call:
        return one_by_one(call, count)


def read(contender: Any, topic: str, count: int, _: int) -> list[float]:
    with closing(contender.read(topic)) as values:
        next(values)
        stop = stopwatch()
        if sum(map(len, itertools.islice(values, count))) != count * len(VALUE):
            raise ValueError("the records differ from those that were written")
        return stop()


def put(contender: Any, name: str, count: int, _: int) -> list[float]:
    with contender.putter(name) as call:
        return one_by_one(lambda: call(VALUE, 0), count)


def work(contender: Any, name: str, count: int, handlers: int) -> list[float]:
    def handle(_: bytes) -> None:
        number = next(numbers)
        if number == 0:
            stops.append(stopwatch())
        elif number == count:
            times.extend(stops[0]())

    numbers, stops, times = itertools.count(), [], []
    contender.work(name, count + 1, handlers, handle)
    return times


def deliver(contender: Any, name: str, count: int, delay: int) -> list[float]:
    def handle(value: bytes) -> None:
        late.append(time.perf_counter() - float(value))
        first.set()

    def due_in(seconds: int) -> bytes:
        return (b"%f" % (time.perf_counter() + seconds)).ljust(len(VALUE))

    late, first = [], threading.Event()
    with ThreadPoolExecutor(1) as thread, contender.putter(name) as call:
        worker = thread.submit(contender.work, name, count + 1, 1, handle)
        call(due_in(0), 0)
        first.wait(WAIT_SECONDS_MAX)
        stop = stopwatch()
        for _ in range(count):
            time.sleep(DELIVERY_GAP_SECONDS)
            call(due_in(delay), delay)
        worker.result()
        return [*stop(), statistics.median(late[1:])]


def main() -> None:
    libraries = {
        "weirlog": Weirlog,
        "stubs": Stubs,
        "confluent-kafka": ConfluentKafka,
        "beanstalkd": Beanstalkd,
        "redis": Redis,
    }
    actions = {action.__name__: action for action in (write, send, read, put, work, deliver)}
    contender = libraries[LIBRARY]()
    print("ready", flush=True)
    for line in sys.stdin:
        action, name, count, parameter = line.split()
        print(*actions[action](contender, name, int(count), int(parameter)), flush=True)


main()
