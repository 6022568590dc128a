"""Joins a bidirectional call of grpcio's threaded API to the client's event loop."""

import asyncio
import contextlib
import queue
import threading
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any, Generic, TypeVar

import grpc
from google.protobuf.message import Message

from ._call import Call
from ._failure import Failure, of_call
from ._runtime import from_any_thread

if TYPE_CHECKING:
    from ._connection import Connection

R = TypeVar("R", bound=Message)
Receiver = Callable[[R | Failure], None]

_RECEIVE_STEPS = 4


class Stream(Generic[R]):
    """A bidirectional call. Any thread may send. The credit that the caller grants bounds the inbox."""

    def __init__(
        self, start: Callable[[Iterator[bytes]], Any], connection: "Connection", receiver: Receiver[R] | None
    ) -> None:
        """A `receiver` takes the place of the inbox."""
        self.connection = connection
        self.entry = entry = Call(self._fail, pinned=False)
        self._route, self._transport = connection.route, connection.transport
        self._outbox: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        self._inbox: asyncio.Queue[R | Failure] = asyncio.Queue()
        self._answered = from_any_thread(lambda found: connection.note_answer(entry, found))
        self._ended = from_any_thread(lambda failure: connection.end_call(entry, failure))
        self._call = start(self._requests())
        self._call.add_callback(self._transport.note_thread)
        # A field would form a cycle with the receiver, and keep gRPC's objects until a garbage collection.
        deliver = from_any_thread(receiver or self._inbox.put_nowait)
        threading.Thread(target=self._read, args=(deliver,), name="weirlog-stream", daemon=True).start()

    def send(self, request: Message | bytes | None) -> None:
        """None ends the client's side."""
        self._outbox.put(request.SerializeToString() if isinstance(request, Message) else request)

    async def receive(self, timeout: float | None) -> R:
        """Waits in steps. A call that keeps the interpreter's lock also stalls the reader, and uses up only one."""
        for _ in range(_RECEIVE_STEPS):
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(timeout and timeout / _RECEIVE_STEPS):
                    received = await self._inbox.get()
                if isinstance(received, Failure):
                    raise received
                return received
        raise Failure("DEADLINE_EXCEEDED", f"{self._route} did not answer in time: check the broker")

    def cancel(self) -> None:
        self._call.cancel()
        self.send(None)

    def _fail(self, failure: Failure) -> None:
        self._inbox.put_nowait(failure)
        self.cancel()

    def _requests(self) -> Iterator[bytes]:
        self._transport.note_thread()
        while (request := self._outbox.get()) is not None:
            yield request

    def _read(self, deliver: Receiver[R]) -> None:
        self._transport.note_thread()
        end = Failure("UNAVAILABLE", f"{self.connection.address} has ended the stream")
        broken = None
        try:
            for number, response in enumerate(self._call):
                if not number:
                    self._answered(self._call.initial_metadata())
                deliver(response)
        except grpc.RpcError as call:
            end = broken = of_call(call, self._route)
            call.__traceback__ = None  # The call raises itself, which forms a cycle with this frame.
        except ValueError:
            pass  # The channel was closed between two reads.
        finally:
            self.send(None)  # gRPC's thread would wait for further requests.
            self._ended(broken)
            deliver(end)
