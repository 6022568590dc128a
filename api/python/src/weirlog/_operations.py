"""Lists the calls that both clients have, and gives each client its own form of them."""

import functools
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Concatenate, Generic, ParamSpec, overload

from . import _admin, _partitions, _queue_control, _queues, _write
from ._base import BaseClient
from ._cluster import Cluster
from ._handover import drain, drain_async
from ._runtime import T, Work
from ._session import Session

if TYPE_CHECKING:
    from . import _blocking, aio

P = ParamSpec("P")


def run(session: Session, work: Work[T], *, as_guest: bool = False) -> T:
    """A program may rely on the spans of a call having ended when it returns."""
    try:
        # A guest would end its spans itself, and so wait for an exporter that blocks.
        run = session.runtime.run_as_guest if as_guest and not session.cluster.tracing else session.runtime.run
        return run(work)
    finally:
        if session.cluster.tracing:
            drain()


async def run_async(session: Session, work: Work[T]) -> T:
    try:
        return await session.runtime.run_async(work)
    finally:
        if session.cluster.tracing:
            await drain_async()


class _Operation(Generic[P, T]):
    def __init__(self, call: Callable[Concatenate[Cluster, P], Work[T]], *, as_guest: bool = False) -> None:
        self._call, self._as_guest = call, as_guest

    def method(self, *, awaits: bool) -> Callable[..., object]:
        def work(session: Session, /, *args: P.args, **kwargs: P.kwargs) -> Work[T]:
            return session.counted(lambda: self._call(session.cluster, *args, **kwargs))

        def blocking(client: BaseClient, /, *args: P.args, **kwargs: P.kwargs) -> T:
            return run(client._session, work(client._session, *args, **kwargs), as_guest=self._as_guest)

        async def awaiting(client: BaseClient, /, *args: P.args, **kwargs: P.kwargs) -> T:
            return await run_async(client._session, work(client._session, *args, **kwargs))

        return functools.wraps(self._call)(awaiting if awaits else blocking)

    if TYPE_CHECKING:

        @overload
        def __get__(self, client: "_blocking.Client", owner: type) -> Callable[P, T]: ...
        @overload
        def __get__(self, client: "aio.Client", owner: type) -> Callable[P, Work[T]]: ...
        @overload
        def __get__(self, client: None, owner: type) -> Callable[Concatenate[BaseClient, P], Any]: ...
        def __get__(self, client: object, owner: type) -> Callable[..., Any]: ...


class Operations(BaseClient):
    """A direct subclass gets plain functions in place of these attributes, so that `help` and mocks work."""

    write = _Operation(_write.write, as_guest=True)
    append = _Operation(_partitions.append, as_guest=True)
    fetch = _Operation(_partitions.fetch)
    find_offset = _Operation(_partitions.find_offset, as_guest=True)
    create_topic = _Operation(_admin.create_topic)
    list_topics = _Operation(_admin.list_topics)
    describe_topic = _Operation(_admin.describe_topic)
    alter_topic = _Operation(_admin.alter_topic)
    grow_topic = _Operation(_admin.grow_topic)
    delete_topic = _Operation(_admin.delete_topic)
    list_groups = _Operation(_admin.list_groups)
    describe_group = _Operation(_admin.describe_group)
    seek_group = _Operation(_admin.seek_group)
    delete_group = _Operation(_admin.delete_group)
    create_queue = _Operation(_queues.create_queue)
    delete_queue = _Operation(_queues.delete_queue)
    describe_queue = _Operation(_queue_control.describe_queue)
    pause_queue = _Operation(_queue_control.pause_queue)
    resume_queue = _Operation(_queue_control.resume_queue)
    kick_queue = _Operation(_queue_control.kick_queue)
    drop_job = _Operation(_queue_control.drop_job)
    retry_job = _Operation(_queue_control.retry_job)
    retry_all_jobs = _Operation(_queue_control.retry_all_jobs)
    put = _Operation(_queues.put, as_guest=True)
    take = _Operation(_queues.take)
    settle = _Operation(_queues.settle, as_guest=True)

    def __init_subclass__(cls, awaits: bool = False) -> None:
        super().__init_subclass__()
        for name, operation in vars(Operations).items():
            if isinstance(operation, _Operation) and Operations in cls.__bases__:
                setattr(cls, name, operation.method(awaits=awaits))
