"""A producer and a worker. gRPC repeats their failed calls. docs/guides/languages.md explains them."""

import os
import sys
from pathlib import Path

import grpc
from weirlog.v1 import queue_pb2, queue_pb2_grpc, transactions_pb2, transactions_pb2_grpc

LOGIN = [("authorization", f"Bearer {token}")] if (token := os.environ.get("WEIRLOG_TOKEN")) else []


def connect() -> grpc.Channel:
    options = [
        ("grpc.service_config", Path("service_config.json").read_text()),
        ("grpc.per_rpc_retry_buffer_size", 9 << 20),
        ("grpc.keepalive_time_ms", 15_000),
        ("grpc.keepalive_timeout_ms", 5_000),
    ]
    target, ca = os.environ["WEIRLOG_TARGET"], os.environ.get("WEIRLOG_TLS_CA")
    if ca:
        return grpc.secure_channel(target, grpc.ssl_channel_credentials(Path(ca).read_bytes()), options)
    return grpc.insecure_channel(target, options)


def produce(topic: str) -> None:
    """Stores each line of its input once. The first word is the key."""
    stub = transactions_pb2_grpc.TransactionServiceStub(connect())
    for line in sys.stdin:
        key, _, value = line.removesuffix("\n").partition(" ")
        records = [{"topic": topic, "records": [{"key": key.encode(), "value": value.encode()}]}]
        stub.Write(transactions_pb2.WriteRequest(request_id=os.urandom(16), records=records), metadata=LOGIN)
        print("stored", key, value, flush=True)


def work(queue: str) -> None:
    """Prints the jobs of a queue. Each call settles the jobs of the call before."""
    stub = queue_pb2_grpc.QueueServiceStub(connect())
    done: list[bytes] = []
    while True:
        request = queue_pb2.TakeRequest(queue=queue, request_id=os.urandom(16), done=done, max_jobs=10)
        jobs = stub.Take(request, metadata=LOGIN).jobs
        for job in jobs:
            print("did", job.record.key.decode(errors="replace"), job.record.value.decode(errors="replace"), flush=True)
        done = [job.receipt for job in jobs]


match sys.argv[1:]:
    case ["produce", topic]:
        produce(topic)
    case ["work", queue]:
        work(queue)
    case _:
        sys.exit("usage: shop.py produce TOPIC | shop.py work QUEUE")
