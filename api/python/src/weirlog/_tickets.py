"""Lets the broker store a put or a write as one append, in place of a transaction.

An answer brings the ticket for a later call to the same topic. Only one call ever uses a ticket.
"""

from typing import TypeVar

from ._cluster import Cluster
from ._connection import Connection
from ._failure import Failure
from ._proto import queue_pb2, transactions_pb2

_TICKETS_MAX = 1024

Answer = TypeVar("Answer", queue_pb2.PutResponse, transactions_pb2.WriteResponse)


async def call_with_ticket(
    cluster: Cluster,
    topic: str,
    method: str,
    request: queue_pb2.PutRequest | transactions_pb2.WriteRequest,
    response: type[Answer],
) -> Answer:
    async def attempt(to: Connection, timeout: float) -> Answer:
        try:
            return await to.call(method, request, response, timeout)
        except Failure as failure:
            request.in_doubt |= failure.uncertain and bool(request.ticket)
            raise

    try:
        request.ticket = cluster.tickets[topic].pop()
    except LookupError:
        request.ticket = b""  # An empty ticket asks for a first one.
    answer = await cluster.retry(attempt, writes="repeatable")
    if answer.ticket_refused:
        request.ticket, request.in_doubt = b"", False
        answer = await cluster.retry(attempt, writes="repeatable")
    if answer.ticket:
        if not request.ticket and sum(len(kept) or 1 for kept in list(cluster.tickets.values())) >= _TICKETS_MAX:
            cluster.tickets.clear()
        cluster.tickets.setdefault(topic, []).append(answer.ticket)
    return answer
