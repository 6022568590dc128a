"""The Python driver's commands that hand the library a faulty handler, callback, listener or loop."""

import asyncio
import contextlib
import ctypes
import inspect
import logging
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Any

import weirlog

WAIT = 15


class PlannedError(Exception):
    """The exception of a handler, callback or listener that fails on purpose."""


class Awaited:
    """Gives an object of weirlog.aio the blocking interface, so that the same commands serve both."""

    loop = asyncio.new_event_loop()

    def __init__(self, target: Any) -> None:
        self.target = target

    def __getattr__(self, name: str) -> Any:
        member = getattr(self.target, name)
        return (lambda *args, **options: self._finish(member(*args, **options))) if callable(member) else member

    @classmethod
    def _finish(cls, result: Any) -> Any:
        if inspect.iscoroutine(result):
            return asyncio.run_coroutine_threadsafe(result, cls.loop).result()
        if isinstance(result, weirlog.aio.Consumer):
            cls._finish(result.__aenter__())
        return cls(result) if isinstance(result, weirlog.aio.Consumer | weirlog.aio.Producer) else result


def fail(_: object) -> None:
    raise PlannedError


def generator(_: object) -> Iterator[None]:
    yield


UNRUNNABLE = {"missing": "none", "generator": generator, "returns-generator": lambda job: generator(job)}


@contextlib.contextmanager
def logging_to(action: Callable[[str], object]) -> Iterator[None]:
    """A handler holds its lock while it runs the action."""

    class Handler(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            action(record.getMessage())

    logging.root.addHandler(handler := Handler())
    try:
        yield
    finally:
        logging.root.removeHandler(handler)


class Guards:
    client: Any

    def close_client(self) -> None:
        self.client.close()

    def open(self, what: str, timeout_ms: int, linger_ms: int = 0, topic: str = "", group: str = "") -> None:
        if what == "producer":
            self.client.producer(linger=linger_ms / 1000, delivery_timeout=timeout_ms / 1000).close()
        else:
            self.client.consumer(topic, group=group, session_timeout=timeout_ms / 1000).close()

    def transact(self, name: str, topics: list[str], value: str) -> None:
        self.client.write({topic: [value] for topic in topics})

    def work(self, queue: str, handler: str, wait_ms: int, delay_ms: int = 0, busy_ms: int = 0) -> dict[str, object]:
        attempts: list[int] = []

        def handle(job: weirlog.Job) -> None:
            attempts.append(job.attempt)
            if len(attempts) == 1 and handler == "throws":
                raise PlannedError
            if len(attempts) == 1 and handler == "retries":
                raise weirlog.Retry(delay=delay_ms / 1000)
            ctypes.PyDLL(None).usleep(busy_ms * 1000)  # This call keeps the interpreter's lock.
            if not busy_ms:
                self.client.stop()

        timer = threading.Timer(wait_ms / 1000, self.client.stop)
        timer.start()
        try:
            self.client.work(queue, UNRUNNABLE.get(handler, handle), concurrency=2)
        finally:
            timer.cancel()
        return {"attempts": attempts}

    def _send_first(self, producer: Any, topic: str, callback: Any) -> None:
        """The producer lingers, so the callback is there before the answer."""
        producer.send(topic, "first").add_done_callback(callback)

    def callback(self, topic: str, callback: str) -> dict[str, object]:
        producer = self.client.producer(linger=0.2)
        refused: Future[bool] = Future()

        def call(_: object) -> None:
            if callback == "throws":
                refused.set_result(False)
                raise PlannedError
            try:
                inner.result()
            except RuntimeError:
                refused.set_result(True)

        # This record waits until the callback is over.
        slow = self.client.producer(linger=60)
        inner = slow.send(topic, "inner") if callback == "waits" else None
        self._send_first(producer, topic, call)
        answer = {"refused": refused.result(WAIT)}
        slow.close()
        producer.send(topic, "last").result()
        return answer

    def log_through(self, topic: str) -> None:
        producer = self.client.producer(linger=0.2)
        logged = threading.Event()

        def write(message: str) -> None:
            if message == "program":
                self._send_first(producer, topic, fail)
                producer.send(topic, "program").result()
            else:
                producer.send(topic, "library").result()
                logged.set()

        with logging_to(write):
            logging.getLogger("program").warning("program")
            logged.wait(WAIT)

    def listen(self, topic: str, group: str, listener: str) -> None:
        def polls(_: object) -> object:
            return getattr(consumer, "target", consumer).poll(0)

        consumer = self.client.consumer(
            topic, group=group, on_assigned={"throws": fail, "polls": polls, **UNRUNNABLE}[listener]
        )
        with contextlib.closing(consumer):
            consumer.poll(WAIT)

    def leave_loops(self, topic: str, group: str, always_repeat: bool) -> dict[str, object]:
        consumer = self.client.consumer(topic, group=group, always_repeat=always_repeat)
        handled: list[int] = []

        def handle_one() -> bool:
            for count, record in enumerate(consumer):
                if count:
                    return True
                handled.append(record.offset)
            return False

        async def await_one() -> bool:
            before = len(handled)
            async for record in consumer.target:
                if len(handled) > before:
                    return True
                handled.append(record.offset)
            return False

        messages: list[str] = []
        with logging_to(messages.append), contextlib.closing(consumer):
            for _ in range(3):
                Awaited._finish(await_one() if isinstance(consumer, Awaited) else handle_one())
        return {"starts": handled, "warnings": sum("always_repeat=True" in message for message in messages)}
