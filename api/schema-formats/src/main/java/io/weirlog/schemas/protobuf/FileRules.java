package io.weirlog.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.weirlog.schemas.SchemaException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// The rules of the language that protoc enforces, but Java's descriptors do not. Only those that decoding needs are
/// required. A breach of the others is tolerated, as in Confluent's registry, and noted.
final class FileRules {
    static final int NUMBER_MAX = (1 << 29) - 1;

    /// Each decoded message has a slot for each oneof, and an optional field of proto3 is a oneof.
    static final int ONEOFS_MAX = 1_000;

    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*");
    /// Debezium puts the name of its server into the package.
    private static final Pattern PACKAGE_PART = Pattern.compile("[\\w-]+");

    private final Set<String> symbols = new HashSet<>();
    /// The symbols without oneofs and enum values, which nothing finds by their full names.
    private final Set<String> unique = new HashSet<>();

    private final Set<String> packages = new HashSet<>();
    private Optional<String> novelty = Optional.empty();

    /// Half-open, in longs, because an enum's range may include the largest integer.
    private record Range(long start, long end) {}

    Set<String> symbols() {
        return symbols;
    }

    /// Returns the first breach that was tolerated.
    Optional<String> novelty() {
        return novelty;
    }

    void tolerate(boolean condition, String name, String problem) {
        if (!condition && novelty.isEmpty()) {
            novelty = Optional.of(name + ": " + problem);
        }
    }

    /// Validates the names of a draft, before descriptors are built from it.
    void declare(FileDescriptorProto file) throws SchemaException {
        if (file.getSyntax().equals("editions")) {
            tolerate(false, "edition " + edition(file), "the file is neither proto2 nor proto3");
            edition(edition(file));
        } else if (file.hasEdition() || !List.of("", "proto2", "proto3").contains(file.getSyntax())) {
            throw new SchemaException("the syntax '" + file.getSyntax() + "' is unknown, or has no editions");
        }
        var scope = "";
        for (var part :
                file.getPackage().isEmpty() ? new String[0] : file.getPackage().split("\\.", -1)) {
            scope = packages.add(join(scope, part)) ? declare(scope, part, PACKAGE_PART) : join(scope, part);
        }
        declare(scope, file.getMessageTypeList(), file.getEnumTypeList(), file.getExtensionList());
        for (var service : file.getServiceList()) {
            var name = declare(scope, service.getName());
            for (var method : service.getMethodList()) {
                declare(name, method.getName());
            }
        }
    }

    private void declare(
            String scope,
            List<DescriptorProto> messages,
            List<EnumDescriptorProto> enums,
            List<FieldDescriptorProto> fields)
            throws SchemaException {
        for (var field : fields) {
            require(
                    field.getType() != FieldDescriptorProto.Type.TYPE_GROUP,
                    declare(scope, field.getName()),
                    "groups are not supported");
        }
        for (var type : enums) {
            declare(scope, type.getName());
            // A value belongs to the scope around its enum.
            for (var value : type.getValueList()) {
                name(scope, value.getName(), IDENTIFIER);
            }
        }
        for (var message : messages) {
            var name = declare(scope, message.getName());
            require(
                    message.getOneofDeclCount() <= ONEOFS_MAX,
                    name,
                    "the limit is " + ONEOFS_MAX + " oneofs and optional fields");
            for (var oneof : message.getOneofDeclList()) {
                name(name, oneof.getName(), IDENTIFIER);
            }
            declare(name, List.of(), List.of(), message.getFieldList());
            declare(name, message.getNestedTypeList(), message.getEnumTypeList(), message.getExtensionList());
        }
    }

    private String declare(String scope, String name) throws SchemaException {
        return declare(scope, name, IDENTIFIER);
    }

    private String declare(String scope, String name, Pattern form) throws SchemaException {
        var full = name(scope, name, form);
        require(unique.add(full), full, "the name is already defined");
        return full;
    }

    private String name(String scope, String name, Pattern form) throws SchemaException {
        var full = checkedName(scope, name);
        require(form.matcher(name).matches(), full, "the name is no identifier");
        tolerate(isIdentifier(name), full, "the name is no identifier");
        tolerate(symbols.add(full), full, "the name is already defined");
        return full;
    }

    void check(FileDescriptor file) throws SchemaException {
        for (var type : file.getEnumTypes()) {
            check(type);
        }
        for (var message : Linker.messages(file)) {
            check(message);
        }
        for (var extension : Linker.extensions(List.of(file))) {
            check(extension);
            tolerate(!extension.isRequired(), extension.getFullName(), "an extension cannot be required");
            tolerate(
                    !isProto3(file)
                            || extension.getContainingType().getFullName().matches("google\\.protobuf\\.\\w+Options"),
                    extension.getFullName(),
                    "proto3 extends only options");
        }
    }

    private void check(Descriptor message) throws SchemaException {
        var name = message.getFullName();
        var proto = message.toProto();
        boolean proto3 = isProto3(message.getFile());
        tolerate(!proto3 || proto.getExtensionRangeCount() == 0, name, "proto3 has no extension ranges");
        var ranges = new ArrayList<Range>();
        proto.getReservedRangeList().forEach(range -> ranges.add(new Range(range.getStart(), range.getEnd())));
        proto.getExtensionRangeList().forEach(range -> ranges.add(new Range(range.getStart(), range.getEnd())));
        var names = reservedNames(name, proto.getReservedNameList());
        var jsonNames = new HashSet<String>();
        for (var field : message.getFields()) {
            check(field);
            ranges.add(new Range(field.getNumber(), field.getNumber() + 1L));
            tolerate(!names.contains(field.getName()), field.getFullName(), "the name is reserved");
            require(field.getNumber() <= NUMBER_MAX, name, "numbers must be between 1 and " + NUMBER_MAX);
            tolerate(
                    jsonNames.add(field.getJsonName()) || !proto3,
                    field.getFullName(),
                    "another field has its JSON name");
        }
        tolerate(
                ranges.stream().allMatch(range -> range.start() > 0 && range.end() <= NUMBER_MAX + 1),
                name,
                "numbers must be between 1 and " + NUMBER_MAX);
        checkDisjoint(name, ranges);
        var ofMaps = message.getFields().stream()
                .filter(FieldDescriptor::isMapField)
                .map(FieldDescriptor::getMessageType)
                .sorted(Comparator.comparingInt(Descriptor::getIndex))
                .toList();
        require(
                ofMaps.equals(message.getNestedTypes().stream()
                                .filter(FileRules::isEntry)
                                .toList())
                        && (message.getContainingType() != null || !isEntry(message)),
                name,
                "a map entry belongs to no map, or to several");
        for (var type : message.getEnumTypes()) {
            check(type);
        }
    }

    private void check(FieldDescriptor field) throws SchemaException {
        var name = field.getFullName();
        tolerate(field.getNumber() < 19_000 || field.getNumber() > 19_999, name, "Protobuf reserves 19000 to 19999");
        require(
                field.getContainingOneof() == null || !(field.isRepeated() || field.isRequired()),
                name,
                "a field of a oneof has no label");
        if (isProto3(field.getFile())) {
            tolerate(
                    !field.isRequired() && !field.hasDefaultValue(),
                    name,
                    "proto3 has no required fields and no defaults");
            tolerate(
                    field.getType() != FieldDescriptor.Type.ENUM
                            || !field.getEnumType().isClosed(),
                    name,
                    "proto3 cannot use an enum of proto2");
        }
        if (field.getType() == FieldDescriptor.Type.MESSAGE && isEntry(field.getMessageType())) {
            var entry = field.getMessageType();
            var members = entry.getFields().stream()
                    .map(member -> member.getName()
                            + member.getNumber()
                            + (member.isRepeated() || member.isRequired() ? "!" : ""))
                    .toList();
            require(
                    field.isRepeated()
                            && !field.isExtension()
                            && members.equals(List.of("key1", "value2"))
                            && entry.getNestedTypes().isEmpty()
                            && field.getContainingType().equals(entry.getContainingType()),
                    name,
                    "the map's entry is malformed");
            // Confluent's library names the entry of `labels` `labelsEntry` when it builds a descriptor from text.
            tolerate(entry.getName().equals(entryName(field.getName())), name, "the map's entry has another name");
            require(
                    Set.of(
                                    FieldDescriptor.JavaType.INT,
                                    FieldDescriptor.JavaType.LONG,
                                    FieldDescriptor.JavaType.BOOLEAN,
                                    FieldDescriptor.JavaType.STRING)
                            .contains(entry.getFields().getFirst().getJavaType()),
                    name,
                    "a map's key must be an integer, a bool or a string");
        }
    }

    private void check(EnumDescriptor type) {
        var name = type.getFullName();
        var ranges = new ArrayList<Range>();
        type.toProto()
                .getReservedRangeList()
                .forEach(range -> ranges.add(new Range(range.getStart(), range.getEnd() + 1L)));
        var names = reservedNames(name, type.toProto().getReservedNameList());
        var numbers = new HashSet<Integer>();
        for (var value : type.getValues()) {
            tolerate(!names.contains(value.getName()), value.getFullName(), "the name is reserved");
            if (numbers.add(value.getNumber())) {
                ranges.add(new Range(value.getNumber(), value.getNumber() + 1L));
            }
        }
        checkDisjoint(name, ranges);
        tolerate(
                type.getOptions().getAllowAlias()
                        == (numbers.size() < type.getValues().size()),
                name,
                "allow_alias must be set exactly if values share a number");
        tolerate(
                type.isClosed() || type.getValues().getFirst().getNumber() == 0,
                name,
                "the first value must be 0 in proto3");
    }

    private Set<String> reservedNames(String owner, List<String> reserved) {
        var names = new HashSet<>(reserved);
        tolerate(names.size() == reserved.size(), owner, "a name is reserved twice");
        return names;
    }

    private void checkDisjoint(String owner, List<Range> ranges) {
        ranges.sort(Comparator.comparingLong(Range::start));
        long end = Long.MIN_VALUE;
        for (var range : ranges) {
            tolerate(range.start() < range.end(), owner, "a range ends before it starts");
            tolerate(range.start() >= end, owner, "the number " + range.start() + " is reserved or used twice");
            end = range.end();
        }
    }

    private static void require(boolean condition, String name, String problem) throws SchemaException {
        if (!condition) {
            throw new SchemaException(name + ": " + problem);
        }
    }

    static boolean isProto3(FileDescriptor file) {
        return file.toProto().getSyntax().equals("proto3");
    }

    static boolean hasEdition(FileDescriptor file) {
        return file.toProto().hasEdition();
    }

    /// Returns the edition as a text names it.
    static String edition(FileDescriptorProto file) {
        return file.getEdition().name().substring("EDITION_".length());
    }

    static Edition edition(String name) throws SchemaException {
        return switch (name) {
            case "2023" -> Edition.EDITION_2023;
            case "2024" -> Edition.EDITION_2024;
            default -> throw new SchemaException("the edition '" + name + "' is not supported: use 2023 or 2024");
        };
    }

    static boolean isIdentifier(String name) {
        return IDENTIFIER.matcher(name).matches();
    }

    static boolean isEntry(Descriptor message) {
        return message.toProto().getOptions().getMapEntry();
    }

    static String join(String scope, String name) {
        return scope.isEmpty() ? name : scope + "." + name;
    }

    static String checkedName(String scope, String name) throws SchemaException {
        var full = join(scope, name);
        if (full.length() > ProtoText.NAME_CHARS_MAX) {
            throw new SchemaException(
                    "a full name is too long: the limit is " + ProtoText.NAME_CHARS_MAX + " characters");
        }
        return full;
    }

    static String entryName(String field) {
        return jsonName("_" + field) + "Entry";
    }

    /// Returns the name in JSON of a field without `json_name`.
    static String jsonName(String field) {
        var name = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c != '_') {
                name.append(i > 0 && field.charAt(i - 1) == '_' ? Character.toUpperCase(c) : c);
            }
        }
        return name.toString();
    }
}
