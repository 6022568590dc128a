package io.weirlog.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Prints a descriptor as `.proto` text. Stored schemas are compared by this text, so its form must not change.
final class Printer {
    private final StringBuilder text = new StringBuilder();
    private final Options options;
    private final Set<String> writtenOut;
    private final boolean sorted;
    private boolean mapsFirst;
    private int depth;

    private Printer(Options options, Set<String> writtenOut, boolean sorted) {
        this.options = options;
        this.writtenOut = writtenOut;
        this.sorted = sorted;
    }

    /// @param writtenOut the full names of the map entries to print as messages
    /// @param sorted whether to sort all that has no meaningful order. Messages have one: their index
    static String print(FileDescriptor file, Options options, Set<String> writtenOut, boolean sorted)
            throws SchemaException, IOException {
        var printer = new Printer(options, writtenOut, sorted);
        printer.file(file);
        var text = printer.text.toString();
        checkSize(text.getBytes(StandardCharsets.UTF_8).length);
        return text;
    }

    /// Prints the sorted text with all maps before the nested messages. That changes indexes, so it is never stored.
    static String printContent(FileDescriptor file, Options options) throws SchemaException, IOException {
        var printer = new Printer(options, Set.of(), true);
        printer.mapsFirst = true;
        printer.file(file);
        return printer.text.toString();
    }

    static void checkSize(long bytes) throws SchemaException {
        if (bytes > SchemaLimits.TEXT_BYTES_MAX) {
            throw new SchemaException("the schema is too large as text with full names: the limit is "
                    + SchemaLimits.TEXT_BYTES_MAX + " bytes");
        }
    }

    private void file(FileDescriptor file) throws SchemaException, IOException {
        line(
                FileRules.hasEdition(file)
                        ? "edition = \"" + FileRules.edition(file.toProto()) + "\";"
                        : "syntax = \"" + (FileRules.isProto3(file) ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        var proto = file.toProto();
        for (var kind : List.of("", "public ", "weak ")) {
            var names = new ArrayList<String>();
            for (int i = 0; i < proto.getDependencyCount(); i++) {
                if (kind.equals(
                        proto.getPublicDependencyList().contains(i)
                                ? "public "
                                : proto.getWeakDependencyList().contains(i) ? "weak " : "")) {
                    names.add(proto.getDependency(i));
                }
            }
            for (var name : order(names, Comparator.naturalOrder())) {
                line("import " + kind + quote(name) + ";");
            }
        }
        if (FileRules.hasEdition(file)) {
            for (var name : order(proto.getOptionDependencyList(), Comparator.naturalOrder())) {
                line("import option " + quote(name) + ";");
            }
        }
        statements(proto.getOptions(), file.getPackage());
        for (var message : file.getMessageTypes()) {
            message(message);
        }
        enumsAndExtensions(file.getEnumTypes(), file.getExtensions());
        for (var service : order(file.getServices(), Comparator.comparing(ServiceDescriptor::getName))) {
            service(service);
        }
    }

    private void message(Descriptor message) throws SchemaException, IOException {
        var proto = message.toProto();
        open(visibility(message.getFile(), proto.getVisibility()) + "message " + message.getName());
        statements(proto.getOptions(), message.getFullName());
        var nested = new ArrayDeque<>(message.getNestedTypes().stream()
                .sorted(Comparator.comparing(type -> mapsFirst && !FileRules.isEntry(type)))
                .toList());
        var oneofs = new HashSet<OneofDescriptor>();
        for (var field : byNumber(message.getFields())) {
            var oneof = field.getRealContainingOneof();
            if (field.isMapField() && isImplied(field.getMessageType())) {
                // A map takes the next entry's place among the nested types, so that the messages keep their indexes.
                for (var type = nested.remove(); !isImplied(type); type = nested.remove()) {
                    message(type);
                }
            }
            if (oneof == null) {
                field(field);
            } else if (oneofs.add(oneof)) {
                open("oneof " + oneof.getName());
                statements(oneof.toProto().getOptions(), message.getFullName());
                for (var member : byNumber(oneof.getFields())) {
                    field(member);
                }
                close();
            }
        }
        for (var range :
                order(proto.getReservedRangeList(), Comparator.comparingInt(DescriptorProto.ReservedRange::getStart))) {
            line("reserved " + range(range.getStart(), range.getEnd() - 1, FileRules.NUMBER_MAX) + ";");
        }
        reservedNames(message.getFile(), proto.getReservedNameList());
        for (var range : order(
                proto.getExtensionRangeList(), Comparator.comparingInt(DescriptorProto.ExtensionRange::getStart))) {
            line("extensions " + range(range.getStart(), range.getEnd() - 1, FileRules.NUMBER_MAX)
                    + brackets(options.print(range.getOptions(), message.getFullName())));
        }
        for (var type : nested) {
            message(type);
        }
        enumsAndExtensions(message.getEnumTypes(), message.getExtensions());
        close();
    }

    private boolean isImplied(Descriptor type) {
        return FileRules.isEntry(type) && !writtenOut.contains(type.getFullName());
    }

    private static String visibility(FileDescriptor file, SymbolVisibility visibility) {
        return !FileRules.hasEdition(file) || visibility == SymbolVisibility.VISIBILITY_UNSET
                ? ""
                : visibility == SymbolVisibility.VISIBILITY_EXPORT ? "export " : "local ";
    }

    private void field(FieldDescriptor field) throws SchemaException, IOException {
        var settings = new ArrayList<String>();
        if (field.hasDefaultValue()) {
            settings.add("default = " + literal(field, field.getDefaultValue()));
        }
        if (!field.isExtension() && !field.getJsonName().equals(FileRules.jsonName(field.getName()))) {
            settings.add("json_name = " + quote(field.getJsonName()));
        }
        settings.addAll(options.print(field.toProto().getOptions(), field.getFullName()));
        var type = field.isMapField() && isImplied(field.getMessageType())
                ? mapType(field)
                : label(field) + typeName(field);
        line(type + " " + field.getName() + " = " + field.getNumber() + brackets(settings));
    }

    /// Describes a field's type for a message to users.
    static String labelAndType(FieldDescriptor field) {
        return field.isMapField()
                ? mapType(field)
                : label(field) + (field.getType() == FieldDescriptor.Type.GROUP ? "delimited " : "") + typeName(field);
    }

    private static String mapType(FieldDescriptor field) {
        var entry = field.getMessageType().getFields();
        return "map<" + typeName(entry.getFirst()) + ", " + typeName(entry.getLast()) + ">";
    }

    /// Editions express presence by features, which are printed as options.
    private static String label(FieldDescriptor field) {
        boolean required = field.toProto().getLabel() == FieldDescriptorProto.Label.LABEL_REQUIRED;
        boolean optional = FileRules.isProto3(field.getFile())
                ? field.toProto().getProto3Optional()
                : !FileRules.hasEdition(field.getFile()) && field.getRealContainingOneof() == null;
        return field.isRepeated() ? "repeated " : required ? "required " : optional ? "optional " : "";
    }

    static String typeName(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> "." + field.getMessageType().getFullName();
            case ENUM -> "." + field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private void enumsAndExtensions(List<EnumDescriptor> enums, List<FieldDescriptor> extensions)
            throws SchemaException, IOException {
        for (var type : order(enums, Comparator.comparing(EnumDescriptor::getName))) {
            open(visibility(type.getFile(), type.toProto().getVisibility()) + "enum " + type.getName());
            statements(type.toProto().getOptions(), type.getFullName());
            // The first value is the default.
            for (var value : order(
                    type.getValues(),
                    Comparator.comparingLong(v -> v.getIndex() == 0 ? Long.MIN_VALUE : v.getNumber()))) {
                line(value.getName() + " = " + value.getNumber()
                        + brackets(options.print(value.toProto().getOptions(), type.getFullName())));
            }
            for (var range : order(
                    type.toProto().getReservedRangeList(),
                    Comparator.comparingInt(EnumDescriptorProto.EnumReservedRange::getStart))) {
                line("reserved " + range(range.getStart(), range.getEnd(), Integer.MAX_VALUE) + ";");
            }
            reservedNames(type.getFile(), type.toProto().getReservedNameList());
            close();
        }
        for (var extension : order(extensions, Comparator.comparing(FieldDescriptor::getName))) {
            open("extend ." + extension.getContainingType().getFullName());
            field(extension);
            close();
        }
    }

    private void service(ServiceDescriptor service) throws SchemaException, IOException {
        open("service " + service.getName());
        statements(service.toProto().getOptions(), service.getFullName());
        for (var method : order(service.getMethods(), Comparator.comparing(MethodDescriptor::getName))) {
            var proto = method.toProto();
            var head = "rpc " + method.getName() + "(" + (proto.getClientStreaming() ? "stream " : "")
                    + proto.getInputType() + ") returns (" + (proto.getServerStreaming() ? "stream " : "")
                    + proto.getOutputType() + ")";
            if (proto.getOptions().getSerializedSize() == 0) {
                line(head + ";");
            } else {
                open(head);
                statements(proto.getOptions(), service.getFullName());
                close();
            }
        }
        close();
    }

    private void reservedNames(FileDescriptor file, List<String> names) throws SchemaException {
        for (var name : order(names, Comparator.naturalOrder())) {
            line("reserved " + (FileRules.hasEdition(file) && FileRules.isIdentifier(name) ? name : quote(name)) + ";");
        }
    }

    private void statements(Message values, String scope) throws SchemaException, IOException {
        for (var option : options.print(values, scope)) {
            line("option " + option + ";");
        }
    }

    private static String brackets(List<String> settings) {
        return settings.isEmpty() ? ";" : " [" + String.join(", ", settings) + "];";
    }

    private static String range(int first, int last, int max) {
        return first == last
                ? Integer.toString(first)
                : first + " to " + (last == max ? "max" : Integer.toString(last));
    }

    static String literal(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case STRING -> quote((String) value);
            case BYTES -> quote((ByteString) value);
            case ENUM ->
                ((EnumValueDescriptor) value).getIndex() < 0
                        ? Integer.toString(((EnumValueDescriptor) value).getNumber())
                        : ((EnumValueDescriptor) value).getName();
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case FLOAT, DOUBLE -> value.toString().replace("Infinity", "inf").toLowerCase(Locale.ROOT);
            default -> value.toString();
        };
    }

    static String quote(ByteString value) {
        return "\"" + TextFormat.escapeBytes(value) + "\"";
    }

    static String quote(String value) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            quoted.append(c >= 128 || c == '\'' ? String.valueOf(c) : TextFormat.escapeBytes(new byte[] {(byte) c}));
        }
        return quoted.append('"').toString();
    }

    private List<FieldDescriptor> byNumber(List<FieldDescriptor> fields) {
        return order(fields, Comparator.comparingInt(FieldDescriptor::getNumber));
    }

    private <T> List<T> order(List<T> items, Comparator<T> order) {
        return sorted ? items.stream().sorted(order).toList() : items;
    }

    private void open(String head) throws SchemaException {
        text.append(depth == 0 ? "\n" : "");
        line(head + " {");
        depth++;
    }

    private void close() throws SchemaException {
        depth--;
        line("}");
    }

    private void line(String line) throws SchemaException {
        text.repeat("  ", depth).append(line).append('\n');
        checkSize(text.length());
    }
}
