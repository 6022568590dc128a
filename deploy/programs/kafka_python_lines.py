"""Lines through a topic, over kafka-python.

The writer takes them from its standard input, and ends once all are acknowledged. The reader prints them until it is
killed; its group has the name of the topic.

    python3 kafka_python_lines.py 127.0.0.1:9092 lines write
    python3 kafka_python_lines.py 127.0.0.1:9092 lines read
"""
import logging
import sys

from kafka import KafkaConsumer, KafkaProducer

# By default a client gives up if no broker has named its versions within 2 s.
VERSIONS_TIMEOUT_MS = 30_000


def write(bootstrap: str, topic: str) -> None:
    """This client is not idempotent, so a retry may store a line twice."""
    producer = KafkaProducer(
        bootstrap_servers=bootstrap, api_version_auto_timeout_ms=VERSIONS_TIMEOUT_MS, acks="all", retries=sys.maxsize
    )
    sent = [producer.send(topic, line.rstrip(b"\n")) for line in sys.stdin.buffer]
    for future in sent:
        future.get()
    producer.close()


def read(bootstrap: str, topic: str) -> None:
    consumer = KafkaConsumer(
        topic,
        bootstrap_servers=bootstrap,
        api_version_auto_timeout_ms=VERSIONS_TIMEOUT_MS,
        group_id=topic,
        auto_offset_reset="earliest",
        auto_commit_interval_ms=500,
    )
    for record in consumer:
        print(record.value.decode(), flush=True)


if __name__ == "__main__":
    logging.basicConfig(level=logging.WARNING, format="%(asctime)s %(message)s")
    servers, name, role = sys.argv[1:]
    {"write": write, "read": read}[role](servers, name)
