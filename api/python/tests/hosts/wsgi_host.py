"""An application for `gunicorn --preload`. It uses a client before the fork, and its workers use another."""

from wsgiref.types import StartResponse, WSGIEnvironment

from settings import ADDRESSES, TOPIC, token

import weirlog

with weirlog.Client(ADDRESSES, token=token) as setup:
    setup.describe_topic(TOPIC)

# A client connects at its first use, so each worker gets its own connections.
producer = weirlog.Client(ADDRESSES, token=token).producer()


def application(request: WSGIEnvironment, respond: StartResponse) -> list[bytes]:
    try:
        if request["REQUEST_METHOD"] == "POST":
            producer.send(TOPIC, request["PATH_INFO"].removeprefix("/records/")).result()
    except weirlog.WeirlogError as error:
        respond("503 Service Unavailable", [])
        return [f"{error.outcome} {error}".encode()]
    respond("200 OK", [])
    return []
