package io.weirlog.schemas.protobuf;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.weirlog.schemas.CellKind;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Translates the records of one schema to and from Protobuf's JSON form.
final class Records {
    /// An escaped backslash matches too, so that it cannot begin another escape.
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\\\|u00(2[67]|3[cde]))");

    private final FileDescriptor file;
    private final MessageIndexes indexes;
    private final JsonFormat.TypeRegistry types;
    private final int weightMax;

    /// @param hasUnknownFields at any depth, and including extensions
    record Parsed(Message message, boolean hasUnknownFields) {}

    /// @param files the schema's file and all that it imports
    /// @param writtenOut the entries of maps that the stored text declares as messages
    Records(FileDescriptor file, List<FileDescriptor> files, Set<String> writtenOut) {
        this.file = file;
        this.indexes = new MessageIndexes(file, writtenOut);
        var messages =
                files.stream().flatMap(each -> Linker.messages(each).stream()).toList();
        this.types = JsonFormat.TypeRegistry.newBuilder().add(messages).build();
        this.weightMax = messages.stream().mapToInt(RecordBounds::weight).max().orElse(1);
    }

    Parsed parse(ByteBuffer payload) throws SchemaException, IOException {
        var bytes = ByteString.copyFrom(payload.duplicate());
        var in = bytes.newCodedInput();
        var type = indexes.read(in);
        return parse(type, bytes.substring(in.getTotalBytesRead()), 1, newBounds());
    }

    String messageOf(ByteBuffer payload) throws SchemaException, IOException {
        return indexes.read(CodedInputStream.newInstance(payload.duplicate())).getFullName();
    }

    String decode(ByteBuffer payload, int charsMax) throws SchemaException, IOException {
        return print(JsonFormat.printer(), parse(payload).message(), charsMax);
    }

    String decodeInFull(ByteBuffer payload, int charsMax) throws SchemaException, IOException {
        var message = parse(payload).message();
        var json = print(JsonFormat.printer().alwaysPrintFieldsWithNoPresence(), message, charsMax);
        if (types.find(ConnectDecimal.TYPE) == null) {
            return json;
        }
        var shown = new BoundedText(charsMax);
        JsonNumbers.show(types, message.getDescriptorForType(), json, shown);
        return shown.text.toString();
    }

    private String print(JsonFormat.Printer printer, Message message, int charsMax) throws IOException {
        var json = new BoundedText(charsMax);
        printer.usingTypeRegistry(types)
                .preservingProtoFieldNames()
                .omittingInsignificantWhitespace()
                .appendTo(message, json);
        return withoutHtmlEscapes(json.text);
    }

    /// The printer escapes five characters for HTML, which would hide `O'Brien` from a search.
    private static String withoutHtmlEscapes(CharSequence json) {
        return ESCAPE.matcher(json)
                .replaceAll(found ->
                        found.group(1) == null ? "$0" : Character.toString(Integer.parseInt(found.group(1), 16)));
    }

    private static RecordBounds newBounds() {
        return new RecordBounds(ExtensionRegistry.getEmptyRegistry());
    }

    private Parsed parse(Descriptor type, ByteString bytes, int depth, RecordBounds bounds)
            throws SchemaException, IOException {
        bounds.check(type, bytes, depth);
        var message = DynamicMessage.parseFrom(type, bytes);
        return new Parsed(message, checkPacked(message, depth, bounds));
    }

    /// The printer unpacks each `Any` without a bound, so its content counts here.
    ///
    /// @return whether the message has unknown fields at any depth
    private boolean checkPacked(Message message, int depth, RecordBounds bounds) throws SchemaException, IOException {
        boolean hasUnknown = !message.getUnknownFields().isEmpty();
        var type = message.getDescriptorForType();
        if (type.getFullName().equals("google.protobuf.Any")
                && message.getField(type.findFieldByName("type_url")) instanceof String url
                && message.getField(type.findFieldByName("value")) instanceof ByteString content) {
            var packed = types.find(url.substring(url.lastIndexOf('/') + 1));
            if (packed != null) {
                // Each level holds a copy of its content.
                bounds.spend(content.size() / 32);
                hasUnknown |= parse(packed, content, depth + 1, bounds).hasUnknownFields();
            } else if (!url.isEmpty()) {
                throw new SchemaException(
                        "the schema does not import the type of an Any: " + ProtobufSchema.brief(url));
            }
            return hasUnknown;
        }
        for (var value : message.getAllFields().values()) {
            for (var element : value instanceof List<?> list ? list : List.of(value)) {
                if (element instanceof Message nested) {
                    hasUnknown |= checkPacked(nested, depth + 1, bounds);
                }
            }
        }
        return hasUnknown;
    }

    /// @param rounds whether a float or a double may lose digits of a fraction
    byte[] encode(String json, Optional<String> name, boolean rounds) throws SchemaException, IOException {
        var type = find(name);
        checkJson(json);
        checkValueType();
        var builder = DynamicMessage.newBuilder(type);
        JsonFormat.parser().usingTypeRegistry(types).merge(JsonNumbers.checked(types, type, json, rounds), builder);
        var message = builder.build().toByteString();
        // A record that is written here must be readable here.
        parse(type, message, 1, newBounds());
        var bytes = new ByteArrayOutputStream();
        var out = CodedOutputStream.newInstance(bytes);
        MessageIndexes.write(type, out);
        out.flush();
        message.writeTo(bytes);
        return bytes.toByteArray();
    }

    Set<CellKind> cellKinds(Optional<String> column, Optional<String> message) {
        if (column.isEmpty()) {
            return Set.of(CellKind.NESTED);
        }
        var kinds = EnumSet.noneOf(CellKind.class);
        message.map(this::named)
                .orElseGet(() -> messages().findFirst())
                .map(type -> JsonNumbers.byName(type).get(column.get()))
                .ifPresent(field -> {
                    kind(field).ifPresent(kinds::add);
                    if (field.hasPresence() || field.isRepeated()) {
                        kinds.add(CellKind.ABSENT);
                    }
                });
        return kinds;
    }

    private static Optional<CellKind> kind(FieldDescriptor field) {
        return switch (field.isRepeated() ? FieldDescriptor.JavaType.MESSAGE : field.getJavaType()) {
            case INT, LONG -> Optional.of(CellKind.INTEGER);
            case FLOAT, DOUBLE -> Optional.of(CellKind.NUMBER);
            case BOOLEAN -> Optional.of(CellKind.BOOLEAN);
            case STRING, BYTE_STRING -> Optional.of(CellKind.TEXT);
            case ENUM -> Optional.empty();
            case MESSAGE ->
                !field.isRepeated()
                                && JsonNumbers.WRAPPER
                                        .matcher(field.getMessageType().getFullName())
                                        .matches()
                        ? field.getMessageType().getFields().stream()
                                .filter(value -> value.getJavaType() != FieldDescriptor.JavaType.MESSAGE)
                                .findFirst()
                                .flatMap(Records::kind)
                        : Optional.of(CellKind.NESTED);
        };
    }

    /// The library knows this type by its name, and follows these two fields without counting levels.
    private void checkValueType() throws SchemaException {
        var value = types.find("google.protobuf.Value");
        for (var name : List.of("struct_value", "list_value")) {
            var field = value == null ? null : value.findFieldByName(name);
            if (field != null && Printer.typeName(field).equals(".google.protobuf.Value")) {
                throw new SchemaException("the schema's google.protobuf.Value is not the well-known type");
            }
        }
    }

    private Descriptor find(Optional<String> name) throws SchemaException {
        if (name.isEmpty()) {
            return messages().findFirst().orElseThrow(() -> new SchemaException("the schema has no message"));
        }
        return named(name.get()).orElseThrow(() -> new SchemaException("the schema has no message " + name.get()));
    }

    /// @param name with or without the package
    private Optional<Descriptor> named(String name) {
        return Stream.of(name.replaceFirst("^\\.", ""), FileRules.join(file.getPackage(), name))
                .flatMap(full ->
                        messages().filter(message -> message.getFullName().equals(full)))
                .findFirst();
    }

    private Stream<Descriptor> messages() {
        return MessageIndexes.withoutEntries(Linker.messages(file)).stream();
    }

    /// The library's own reader is lenient, and ignores all text after the first value.
    private void checkJson(String json) throws SchemaException, IOException {
        if (json.length() > SchemaLimits.JSON_CHARS_MAX) {
            throw new SchemaException(
                    "the JSON is too long: the limit is " + SchemaLimits.JSON_CHARS_MAX + " characters");
        }
        var bounds = newBounds();
        var reader = new JsonReader(new StringReader(json));
        reader.setStrictness(Strictness.STRICT);
        int depth = 0;
        for (var token = reader.peek(); token != JsonToken.END_DOCUMENT; token = reader.peek()) {
            switch (token) {
                case BEGIN_OBJECT -> reader.beginObject();
                case BEGIN_ARRAY -> reader.beginArray();
                case END_OBJECT -> reader.endObject();
                case END_ARRAY -> reader.endArray();
                default -> reader.skipValue();
            }
            boolean begins = token == JsonToken.BEGIN_OBJECT || token == JsonToken.BEGIN_ARRAY;
            boolean ends = token == JsonToken.END_OBJECT || token == JsonToken.END_ARRAY;
            depth += begins ? 1 : ends ? -1 : 0;
            // A repeated message takes two levels of JSON.
            if (depth > 2 * SchemaLimits.DEPTH_MAX) {
                throw RecordBounds.tooDeep();
            }
            bounds.spend(token == JsonToken.BEGIN_OBJECT ? weightMax : ends || token == JsonToken.NAME ? 0 : 1);
        }
    }

    private static final class BoundedText extends Writer {
        private final StringBuilder text = new StringBuilder();
        private final int charsMax;

        BoundedText(int charsMax) {
            this.charsMax = Math.min(charsMax, SchemaLimits.JSON_CHARS_MAX);
        }

        @Override
        public void write(char[] chars, int start, int length) throws IOException {
            reserve(length).append(chars, start, length);
        }

        @Override
        public void write(String chars, int start, int length) throws IOException {
            reserve(length).append(chars, start, start + length);
        }

        private StringBuilder reserve(int length) throws IOException {
            if (length > charsMax - text.length()) {
                throw new IOException("the record is too long as JSON: the limit is " + charsMax + " characters");
            }
            return text;
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
