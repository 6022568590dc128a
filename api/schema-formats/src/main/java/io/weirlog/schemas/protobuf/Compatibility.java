package io.weirlog.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.weirlog.schemas.Comparison;
import io.weirlog.schemas.Incompatibility;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds why a reader cannot read a writer's records. Any message of the writer's file may be a record. Messages of
/// other files count where a field leads to them.
final class Compatibility {
    private final Comparison comparison = new Comparison();
    private final Map<Descriptor, List<FieldDescriptor>> readerExtensions;
    private final Map<Descriptor, List<FieldDescriptor>> writerExtensions;
    private final Set<List<Descriptor>> seen = new HashSet<>();

    /// A queue replaces recursion, because a chain of types may be as long as the schema.
    private final ArrayDeque<Pair> waiting = new ArrayDeque<>();

    private record Pair(Descriptor reader, Descriptor writer, String path) {}

    /// Each list has a schema's file and all that it imports.
    Compatibility(List<FileDescriptor> readerFiles, List<FileDescriptor> writerFiles) {
        readerExtensions = byExtended(readerFiles);
        writerExtensions = byExtended(writerFiles);
    }

    private static Map<Descriptor, List<FieldDescriptor>> byExtended(List<FileDescriptor> files) {
        return Linker.extensions(files).stream().collect(Collectors.groupingBy(FieldDescriptor::getContainingType));
    }

    List<Incompatibility> obstacles(FileDescriptor reader, FileDescriptor writer) throws SchemaException {
        if (!reader.getPackage().equals(writer.getPackage())) {
            comparison.add(
                    "package",
                    "PACKAGE_CHANGED",
                    "the reader's package is '" + reader.getPackage() + "', and the writer's is '" + writer.getPackage()
                            + "'");
            return comparison.findings();
        }
        declarations(reader.getMessageTypes(), writer.getMessageTypes(), "");
        while (!waiting.isEmpty()) {
            messages(waiting.remove());
        }
        return comparison.findings();
    }

    private void declarations(List<Descriptor> readerTypes, List<Descriptor> writerTypes, String scope)
            throws SchemaException {
        comparison.spend((long) readerTypes.size() + writerTypes.size());
        var byName = MessageIndexes.withoutEntries(readerTypes).stream()
                .collect(Collectors.toMap(Descriptor::getName, type -> type));
        for (var writer : MessageIndexes.withoutEntries(writerTypes)) {
            var reader = byName.get(writer.getName());
            var path = FileRules.join(scope, writer.getName());
            if (reader == null) {
                comparison.add(path, "MESSAGE_REMOVED", "the reader lacks this message of the writer");
                continue;
            }
            // Deserializers resolve an index in the writer's schema, so nested types may move, as they do with each new
            // map. At the top level, some clients take the first message or pair their own index with the latest id.
            if (scope.isEmpty() && reader.getIndex() != writer.getIndex()) {
                comparison.add(
                        path,
                        "MESSAGE_MOVED",
                        "the writer's records name this message by its position, and the reader has other messages before it; declare new ones after it");
            }
            follow(reader, writer, path);
            declarations(reader.getNestedTypes(), writer.getNestedTypes(), path);
        }
    }

    private void follow(Descriptor reader, Descriptor writer, String path) {
        if (!reader.equals(writer) && seen.add(List.of(reader, writer))) {
            waiting.add(
                    new Pair(reader, writer, path.length() > ProtoText.NAME_CHARS_MAX ? writer.getFullName() : path));
        }
    }

    private void messages(Pair pair) throws SchemaException {
        var readers = fields(pair.reader(), readerExtensions);
        var writers = fields(pair.writer(), writerExtensions);
        var firstOfOneof = new HashMap<OneofDescriptor, FieldDescriptor>();
        for (var reader : readers.values()) {
            var writer = writers.get(reader.getNumber());
            var path = pair.path() + "." + reader.getName();
            if (reader.isRequired() && (writer == null || !writer.isRequired())) {
                comparison.add(
                        path, "REQUIRED_FIELD_ADDED", "the reader requires this field, and the writer may omit it");
            }
            if (writer == null) {
                continue;
            }
            field(reader, writer, path);
            var oneof = reader.getRealContainingOneof();
            var other = oneof == null ? null : firstOfOneof.putIfAbsent(oneof, writer);
            if (other != null
                    && (writer.getContainingOneof() == null
                            || !writer.getContainingOneof().equals(other.getContainingOneof()))) {
                comparison.add(
                        path,
                        "FIELD_MOVED_TO_ONEOF",
                        "the writer may set this field together with " + other.getName()
                                + ", and the reader keeps only one");
            }
        }
        var oneofs = pair.reader().getRealOneofs().stream()
                .map(OneofDescriptor::getName)
                .collect(Collectors.toSet());
        for (var writer : writers.values()) {
            if (readers.containsKey(writer.getNumber())) {
                continue;
            }
            var path = pair.path() + "." + writer.getName();
            if (writer.isRequired()) {
                comparison.add(path, "REQUIRED_FIELD_REMOVED", "the reader lacks this required field of the writer");
            } else if (writer.getRealContainingOneof() != null
                    && oneofs.contains(writer.getRealContainingOneof().getName())) {
                comparison.add(
                        path,
                        "ONEOF_FIELD_REMOVED",
                        "the reader lacks this choice of the writer, and would see the oneof as not set");
            }
        }
    }

    private Map<Integer, FieldDescriptor> fields(Descriptor message, Map<Descriptor, List<FieldDescriptor>> extensions)
            throws SchemaException {
        var fields = new TreeMap<Integer, FieldDescriptor>();
        Stream.concat(message.getFields().stream(), extensions.getOrDefault(message, List.of()).stream())
                .forEach(field -> fields.put(field.getNumber(), field));
        comparison.spend(1L + fields.size());
        return fields;
    }

    private void field(FieldDescriptor reader, FieldDescriptor writer, String path) throws SchemaException {
        boolean message = reader.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (reader.isMapField() != writer.isMapField()
                || message != (writer.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
                || (message && reader.getType() != writer.getType())) {
            differ(reader, writer, path, "FIELD_KIND_CHANGED");
        } else if (!reader.isMapField() && !readsType(reader, writer)) {
            differ(reader, writer, path, "FIELD_TYPE_CHANGED");
        } else if (writer.isRepeated() && !reader.isRepeated()) {
            differ(reader, writer, path, "FIELD_NO_LONGER_REPEATED");
        } else if (message) {
            follow(reader.getMessageType(), writer.getMessageType(), path);
        } else if (reader.isRequired()
                && reader.getType() == FieldDescriptor.Type.ENUM
                && !knowsAllValues(reader, writer)) {
            comparison.add(
                    path,
                    "REQUIRED_ENUM_VALUE_REMOVED",
                    "the writer may use a value that the reader lacks, and the reader then misses a required field");
        }
    }

    private void differ(FieldDescriptor reader, FieldDescriptor writer, String path, String rule) {
        comparison.add(
                path,
                rule,
                "field " + reader.getNumber() + " is '" + Printer.labelAndType(reader) + "' for the reader, and '"
                        + Printer.labelAndType(writer) + "' for the writer");
    }

    /// A string is no safe reader of bytes, because parsers refuse invalid UTF-8.
    private static boolean readsType(FieldDescriptor reader, FieldDescriptor writer) {
        if (reader.getType() == writer.getType()) {
            return Printer.typeName(reader).equals(Printer.typeName(writer));
        }
        return encoding(reader) == encoding(writer) && reader.getType() != FieldDescriptor.Type.STRING;
    }

    private static FieldDescriptor.Type encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, UINT32, UINT64, BOOL, ENUM -> FieldDescriptor.Type.INT64;
            case SINT32 -> FieldDescriptor.Type.SINT64;
            case SFIXED32 -> FieldDescriptor.Type.FIXED32;
            case SFIXED64 -> FieldDescriptor.Type.FIXED64;
            case STRING -> FieldDescriptor.Type.BYTES;
            default -> field.getType();
        };
    }

    private boolean knowsAllValues(FieldDescriptor reader, FieldDescriptor writer) throws SchemaException {
        if (writer.getType() != FieldDescriptor.Type.ENUM) {
            return false;
        }
        var values = writer.getEnumType().getValues();
        comparison.spend(values.size());
        return values.stream().allMatch(value -> reader.getEnumType().findValueByNumber(value.getNumber()) != null);
    }
}
