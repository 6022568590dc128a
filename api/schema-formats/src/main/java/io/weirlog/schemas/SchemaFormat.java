package io.weirlog.schemas;

/// The formats, with the names that the registry's routes use.
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    JSON
}
