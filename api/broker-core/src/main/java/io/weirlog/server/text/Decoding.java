package io.weirlog.server.text;

/// The result of decoding a key or a value by its schema.
public sealed interface Decoding {
    Decoding NONE = new None();

    /// The bytes are null, or nobody asked to decode them.
    record None() implements Decoding {}

    /// @param json one valid value on one line
    record Done(int schemaId, String json) implements Decoding {}

    record Failed(String reason) implements Decoding {}
}
