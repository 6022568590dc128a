"""A program that was written for version 0.6.0 of the library. It must never change."""

import asyncio
import os
import sys

import weirlog

ADDRESS, TOKEN = sys.argv[1], os.environ["WEIRLOG_TOKEN"]


def write_and_read(client: weirlog.Client) -> None:
    with client.producer(compression="gzip") as producer:
        for key, value in [("ann", "two books"), ("bob", "a lamp")]:
            print("written at", producer.send("orders", value, key=key, headers={"source": "shop"}).result().offset)
    records, next_offset = client.fetch("orders", 0, 0)
    for topic, partition, offset, read_key, read_value, headers, _timestamp in records:
        print(topic, partition, offset, read_key, read_value, headers)
    print("next offset", next_offset)
    try:
        client.append("orders", 0, ["too late"], expected_offset=0)
    except weirlog.WeirlogError as error:
        print(error.reason, error.outcome, error.metadata["log_end_offset"])


def transform(client: weirlog.Client) -> None:
    with client.consumer("orders", group="billing", auto_commit=False, read_committed=True) as consumer:
        done = 0
        while done < 2:
            orders = consumer.poll()
            client.write({"mail": [weirlog.NewRecord(f"invoice for {one.text}") for one in orders]}, commit=consumer)
            done += len(orders)
    print("committed", client.describe_group("billing").committed)


def work(client: weirlog.Client) -> None:
    def handle(job: weirlog.Job) -> None:
        print("job", job.record.text, "in attempt", job.attempt)
        if job.attempt == 1:
            raise weirlog.Retry("busy", delay=0.01)
        client.stop()

    (first,) = client.take("mail")
    print("taken", first.record.text)
    client.settle(first)
    client.work("mail", handle)


async def clean_up() -> None:
    async with weirlog.aio.Client(ADDRESS, token=TOKEN) as client:
        await client.delete_group("billing")
        await client.delete_queue("mail")
        for topic in ["orders", "mail"]:
            await client.delete_topic(topic)
        try:
            await client.describe_topic("orders")
        except weirlog.NotFoundError as error:
            print(error.reason)


with weirlog.Client(ADDRESS, token=TOKEN) as blocking:
    blocking.create_topic("orders", partitions=1, configs={"retention.ms": "3600000"})
    blocking.create_topic("mail", partitions=1)
    blocking.create_queue("mail", max_attempts=3, dead_topic="")
    print("retention", blocking.describe_topic("orders").configs["retention.ms"])
    write_and_read(blocking)
    transform(blocking)
    work(blocking)
asyncio.run(clean_up())
