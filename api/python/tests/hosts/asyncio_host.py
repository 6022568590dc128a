"""An aiohttp server that writes a record for each request."""

import os
from collections.abc import AsyncIterator

from aiohttp import web
from settings import ADDRESSES, TOPIC, token

import weirlog


async def connect(application: web.Application) -> AsyncIterator[None]:
    async with weirlog.aio.Client(ADDRESSES, token=token) as client:
        application["producer"] = client.producer()
        yield


async def ready(request: web.Request) -> web.Response:
    return web.Response()


async def write(request: web.Request) -> web.Response:
    try:
        delivery = await request.app["producer"].send(TOPIC, request.match_info["id"])
        await delivery
    except weirlog.WeirlogError as error:
        return web.Response(status=503, text=f"{error.outcome} {error}")
    return web.Response()


server = web.Application()
server.cleanup_ctx.append(connect)
server.add_routes([web.get("/ready", ready), web.post("/records/{id}", write)])
web.run_app(server, host="127.0.0.1", port=int(os.environ["PORT"]))
