package io.weirlog.schemas;

/// One reason why a reader cannot read a writer's records.
///
/// @param path the field, as the format names it, such as `Order.items.price`
/// @param rule a constant name in capitals, such as `FIELD_WITHOUT_DEFAULT`
/// @param detail one sentence in terms of "the reader" and "the writer"
public record Incompatibility(String path, String rule, String detail) {}
