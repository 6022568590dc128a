package io.weirlog.schemas;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// A valid schema with its references. Immutable and thread-safe.
public interface ParsedSchema {
    /// Returns the text to store. Texts that differ only in white space have the same one, and it parses to itself.
    String canonical();

    /// Returns a canonical text that also ignores every order without meaning.
    String normalized();

    /// Returns what lookups compare. The work is proportional to the size of the schema and its references.
    Meaning meaning() throws SchemaException;

    /// Returns the test for the stored schemas whose id a client may use in the place of this one.
    ///
    /// @param normalize whether the client has asked for normalization
    default Predicate<Meaning> matcher(boolean normalize) throws SchemaException {
        return meaning()::equals;
    }

    /// Returns the schema as a `FileDescriptorProto` in Base64, if it is Protobuf.
    default Optional<String> serialized() {
        return Optional.empty();
    }

    /// Returns the first rule of the language that [#canonical] breaks, if the parser has tolerated one.
    default Optional<String> novelty() {
        return Optional.empty();
    }

    /// The canonical text of a Protobuf schema with `map<K, V>` for every map. Version 0.4.0 stored only this form.
    ///
    /// @param fitsSource whether the source may stand for this text too, as a descriptor does
    record Abbreviation(String text, boolean fitsSource) {}

    /// Returns the shorter form, if [#canonical] writes out a map's entry to keep the positions of messages.
    default Optional<Abbreviation> abbreviation() {
        return Optional.empty();
    }

    /// Returns the positions of all Protobuf messages that can be records, each before those nested in it.
    default List<MessagePosition> positions() {
        return List.of();
    }

    /// Returns the names of the Protobuf messages whose indexes depend on whether a client counts maps.
    default List<String> disputedMessages() {
        return List.of();
    }

    /// Returns those of [#disputedMessages] that can only be records: they are no field's type, and no mere scope.
    default List<String> disputedRecords() {
        return List.of();
    }

    /// Returns why this schema cannot read all records of the writer, or nothing if it can. The list is bounded.
    ///
    /// @param writer has the same format
    /// @throws SchemaException if the comparison exceeds [SchemaLimits#COMPARISON_STEPS_MAX]
    List<Incompatibility> obstaclesToReading(ParsedSchema writer) throws SchemaException;

    /// Works like [#obstaclesToReading] for a writer that is a later version. A format may have changes that its
    /// readers expect of later versions.
    default List<Incompatibility> obstaclesToReadingLater(ParsedSchema writer) throws SchemaException {
        return obstaclesToReading(writer);
    }

    /// Returns a record as JSON on one line. Time and memory are proportional to the payload and to `charsMax`.
    ///
    /// @param payload the bytes after the schema's id; its position stays
    String decode(ByteBuffer payload, int charsMax) throws SchemaException;

    /// Works like [#decode], but also shows Protobuf's zero values, and the digits of Kafka Connect's decimals.
    default String decodeInFull(ByteBuffer payload, int charsMax) throws SchemaException {
        return decode(payload, charsMax);
    }

    /// Returns whether [#decodeInFull] can differ from [#decode].
    default boolean hasFullForm() {
        return false;
    }

    /// Returns the full name of a record's Protobuf message.
    default Optional<String> messageOf(ByteBuffer payload) throws SchemaException {
        return Optional.empty();
    }

    /// Returns whether a record has fields that [#decode] leaves out, such as Protobuf's extensions.
    default boolean omitsFields(ByteBuffer payload) throws SchemaException {
        return false;
    }

    /// Returns the bytes after the schema's id. Accepts what [#decode] and [#decodeInFull] return.
    ///
    /// @param message the name of a Protobuf message, by default the file's first
    byte[] encode(String json, Optional<String> message, Set<Leniency> allowed) throws SchemaException;

    /// Returns what [#encode] takes in a field of the record.
    ///
    /// @param field empty for the whole record
    Set<CellKind> cellKinds(Optional<String> field, Optional<String> message);

    /// Encodes with all checks.
    default byte[] encode(String json, Optional<String> message) throws SchemaException {
        return encode(json, message, Set.of());
    }
}
