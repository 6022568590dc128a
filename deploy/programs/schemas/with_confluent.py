"""The exchange of shop.js with Confluent's client for Python, which logs in by password."""

import os
import traceback
from pathlib import Path

from confluent_kafka import Consumer, KafkaException, Producer
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory

ENV = os.environ
SHOP = Path(__file__).parent / "shop"
ORDER = {"writer": "python", "price": {"cents": 250, "currencyCode": "EUR"}}
KAFKA = {
    "bootstrap.servers": ENV["KAFKA"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": ENV["CA_FILE"],
    "sasl.mechanism": "SCRAM-SHA-512",
    "sasl.username": ENV["LOGIN"],
    "sasl.password": ENV["PASSWORD"],
    "enable.metrics.push": False,
}
FILES = descriptor_pb2.FileDescriptorSet.FromString(Path(ENV["DESCRIPTORS"]).read_bytes())
Order = message_factory.GetMessages(FILES.file)["shop.Order"]


def new_client() -> SchemaRegistryClient:
    return SchemaRegistryClient(
        {
            "url": ENV["REGISTRY"],
            "ssl.ca.location": ENV["CA_FILE"],
            "basic.auth.user.info": f"{ENV['LOGIN']}:{ENV['PASSWORD']}",
            "timeout": 60,
        }
    )


def context(topic: str) -> SerializationContext:
    return SerializationContext(topic, MessageField.VALUE)


def order_schema(client: SchemaRegistryClient, kind: str, extension: str, money: str) -> Schema:
    """Registers the money. The serializer registers the order."""
    client.register_schema(money, Schema((SHOP / f"money.{extension}").read_text(), kind))
    return Schema((SHOP / f"order.{extension}").read_text(), kind, [SchemaReference(money, money, 1)])


def write(client: SchemaRegistryClient) -> None:
    orders = {
        "shop-avro": (AvroSerializer(client, order_schema(client, "AVRO", "avsc", "shop.Money")), ORDER),
        "shop-protobuf": (ProtobufSerializer(Order, client), json_format.ParseDict(ORDER, Order())),
        "shop-json": (JSONSerializer(order_schema(client, "JSON", "json", "shop-money.json"), client), ORDER),
    }
    outcomes = []
    producer = Producer(KAFKA)
    for topic, (serialize, order) in orders.items():
        value = serialize(order, context(topic))
        if topic == "shop-protobuf":  # This deserializer finds the registration's answer in the client's cache.
            assert ProtobufDeserializer(Order, schema_registry_client=client)(value, context(topic)) == order
        producer.produce(topic, value, "python", on_delivery=lambda error, _: outcomes.append(error))
    producer.flush(120)
    assert outcomes == [None] * len(orders), outcomes
    print("written", flush=True)


def read(client: SchemaRegistryClient) -> None:
    protobuf = ProtobufDeserializer(Order, schema_registry_client=client)
    decoders = {
        "shop-avro": AvroDeserializer(client),
        "shop-protobuf": lambda value, ctx: json_format.MessageToDict(protobuf(value, ctx)),
        "shop-json": JSONDeserializer(None, schema_registry_client=client),
    }
    consumer = Consumer({**KAFKA, "group.id": "shop-python", "auto.offset.reset": "earliest"})
    consumer.subscribe(list(decoders))
    seen = set()  # A retry may store a record twice.
    while len(seen) < int(ENV["RECORDS"]):
        record = consumer.poll()
        if record.error():
            raise KafkaException(record.error())
        try:
            order = decoders[record.topic()](record.value(), context(record.topic()))
            shown = f"{order['writer']} {order['price']['cents']} {order['price']['currencyCode']}"
        except Exception:
            traceback.print_exc()
            shown = "unreadable"
        print(f"read {record.topic()} {record.key().decode()}: {shown}", flush=True)
        seen.add((record.topic(), record.key()))
    consumer.close()


write(new_client())
read(new_client())  # A second client has no schema in its cache.
