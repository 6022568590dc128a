"""Lets a blocking call begin on its caller's thread, where it is a guest. That saves two hand-offs between threads.

A guest may read the client's state, and make a call on a connection that is ready. Before anything else it awaits
`to_client_thread`, and continues as a task of the client's loop.
"""

import asyncio
import threading

from ._failure import Failure
from ._handover import ClientThread


def is_guest() -> bool:
    return not isinstance(threading.current_thread(), ClientThread)


async def to_client_thread() -> None:
    if is_guest():
        await asyncio.sleep(0)  # Returns control to `Runtime.run_as_guest`.
    if is_guest():
        raise Failure("CLOSED", "the client is closed: create a new one", uncertain=True)
