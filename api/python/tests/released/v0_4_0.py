"""A program that was written for version 0.4.0 of the library. It must never change."""

import asyncio
import os
import sys
import time

import weirlog

ADDRESS, TOKEN = sys.argv[1], os.environ["WEIRLOG_TOKEN"]


def write_and_read(client: weirlog.Client) -> None:
    producer = client.producer(batch_bytes=100_000)
    for value in ["two books", "a lamp"]:
        producer.send("orders", value)
    producer.close(30)
    with client.consumer("orders", until_end=True, compression="gzip", rack="west") as consumer:
        consumer.pause()
        print("while paused", len(consumer.poll(0.05)))
        consumer.resume()
        for record in consumer:
            print("read", record.offset, record.text)
    metrics = client.metrics()
    print("sent", metrics.records_sent, "received", metrics.records_received)


def read_in_group(client: weirlog.Client) -> None:
    with client.consumer(
        [],
        pattern="orders.*",
        group="billing",
        until_end=True,
        on_assigned=lambda partitions: print("assigned", partitions),
        on_revoked=lambda partitions: print("revoked", partitions),
    ) as consumer:
        for record in consumer:
            print("billed", record.text)
    print("committed", client.describe_group("billing").committed)


def take(client: weirlog.Client) -> weirlog.Job:
    (job,) = client.take("orders")
    print("job", job.record.topic, job.record.text, "in attempt", job.attempt, "suspect", job.suspect)
    return job


def control(client: weirlog.Client) -> None:
    for _ in range(2):
        client.create_queue("orders", max_crashes=3, exist_ok=True)
    client.pause_queue("orders")
    print("paused", client.describe_queue("orders").paused)
    client.resume_queue("orders")
    client.settle(take(client), "retry", seconds=3600)
    print("dropped", client.drop_job("orders", "orders", 0, take(client).record.offset))
    print("retried", client.retry_job("orders", "orders", 0, 0), client.retry_all_jobs("orders"))
    client.settle(take(client), "bury")
    while not (info := client.describe_queue("orders")).dead_letters:
        time.sleep(0.02)
    print("put", info.put, "gone", info.gone_by)
    print("redriven", client.kick_queue("orders", redrive=True))
    client.settle(take(client))


async def clean_up() -> None:
    async with weirlog.aio.Client(ADDRESS, token=lambda: TOKEN, proxy=False) as client:
        print("done", (await client.describe_queue("orders")).done)
        await client.delete_group("billing")
        await client.delete_queue("orders")
        for topic in ["orders", "orders.dead"]:
            await client.delete_topic(topic)


with weirlog.Client(ADDRESS, token=TOKEN, bootstrap_only=True, same_cluster=True) as blocking:
    blocking.create_topic("orders", partitions=1)
    write_and_read(blocking)
    read_in_group(blocking)
    control(blocking)
asyncio.run(clean_up())
