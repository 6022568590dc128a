package io.weirlog.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import io.weirlog.schemas.SchemaException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Translates text into a draft of a descriptor, in which type names and options are not yet resolved.
final class TextReader {
    private static final Map<String, FieldDescriptorProto.Type> SCALARS = Stream.of(FieldDescriptorProto.Type.values())
            .filter(type -> !type.name().matches("TYPE_(GROUP|MESSAGE|ENUM)"))
            .collect(Collectors.toMap(type -> type.name().substring(5).toLowerCase(Locale.ROOT), type -> type));

    private final ProtoText text;
    private final Set<String> impliedEntries;

    private TextReader(ProtoText text, Set<String> impliedEntries) {
        this.text = text;
        this.impliedEntries = impliedEntries;
    }

    /// @param impliedEntries receives the full name of the entry of each `map<K, V>`
    static FileDescriptorProto read(ProtoText text, Set<String> impliedEntries) throws SchemaException, IOException {
        return new TextReader(text, impliedEntries)
                .file(ProtoParser.Companion.parse(Location.get("schema"), text.plain()));
    }

    private FileDescriptorProto file(ProtoFileElement element) throws SchemaException, IOException {
        var file = FileDescriptorProto.newBuilder();
        if (text.edition().isPresent()) {
            file.setSyntax("editions")
                    .setEdition(FileRules.edition(text.edition().get()));
        } else if (text.isProto3()) {
            file.setSyntax("proto3");
        }
        if (element.getPackageName() != null) {
            file.setPackage(element.getPackageName());
        }
        addImports(file, element);
        for (var type : element.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message, file.getPackage()));
            } else {
                file.addEnumType(enumeration((EnumElement) type));
            }
        }
        element.getServices().forEach(service -> file.addService(service(service)));
        file.addAllExtension(extensions(element.getExtendDeclarations()));
        options(file, element.getOptions());
        return file.build();
    }

    /// A file that is imported twice counts once, and as public if one of its imports says so.
    private void addImports(FileDescriptorProto.Builder file, ProtoFileElement element)
            throws SchemaException, IOException {
        var open = new LinkedHashSet<>(element.getPublicImports());
        var plain = new LinkedHashSet<>(element.getImports());
        var weak = new LinkedHashSet<>(element.getWeakImports());
        plain.removeAll(open);
        weak.removeAll(open);
        weak.removeAll(plain);
        file.addAllDependency(plain);
        open.forEach(name -> file.addPublicDependency(file.getDependencyCount()).addDependency(name));
        weak.forEach(name -> file.addWeakDependency(file.getDependencyCount()).addDependency(name));
        for (var name : text.optionImports()) {
            file.addOptionDependency(bytes(List.of(name)).toStringUtf8());
        }
    }

    /// A map's entry is a nested type at the place of its field, as with protoc. So members are read in their order.
    private DescriptorProto message(MessageElement element, String scope) throws SchemaException, IOException {
        if (!element.getGroups().isEmpty()
                || element.getOneOfs().stream().anyMatch(o -> !o.getGroups().isEmpty())) {
            throw new SchemaException("groups are not supported: " + element.getName() + " has one");
        }
        var members = new TreeMap<Location, Object>(
                Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn));
        element.getFields().forEach(field -> members.put(field.getLocation(), field));
        element.getOneOfs().forEach(oneof -> members.put(oneof.getLocation(), oneof));
        element.getNestedTypes().forEach(type -> members.put(type.getLocation(), type));
        var message = DescriptorProto.newBuilder().setName(element.getName());
        var fullName = FileRules.checkedName(scope, element.getName());
        for (var member : members.values()) {
            switch (member) {
                case FieldElement field when field.getType().startsWith("map<") -> map(message, fullName, field);
                case FieldElement field -> message.addField(field(field));
                case OneOfElement oneof -> {
                    for (var field : oneof.getFields()) {
                        message.addField(field(field).setOneofIndex(message.getOneofDeclCount()));
                    }
                    options(message.addOneofDeclBuilder().setName(oneof.getName()), oneof.getOptions());
                }
                case MessageElement nested -> message.addNestedType(message(nested, fullName));
                default -> message.addEnumType(enumeration((EnumElement) member));
            }
        }
        addSyntheticOneofs(message);
        addRanges(message, element);
        options(message, element.getOptions());
        return message.addAllExtension(extensions(element.getExtendDeclarations()))
                .build();
    }

    private void addRanges(DescriptorProto.Builder message, MessageElement element) {
        for (var reserved : element.getReserveds()) {
            for (var value : reserved.getValues()) {
                if (value instanceof String name) {
                    message.addReservedName(name);
                } else {
                    message.addReservedRangeBuilder().setStart(first(value)).setEnd(fieldsEnd(value));
                }
            }
        }
        for (var extensions : element.getExtensions()) {
            if (extensions.getValues().size() > 1 && !extensions.getOptions().isEmpty()) {
                throw new IllegalArgumentException("options that several extension ranges share are not supported");
            }
            for (var value : extensions.getValues()) {
                options(
                        message.addExtensionRangeBuilder()
                                .setStart(first(value))
                                .setEnd(fieldsEnd(value)),
                        extensions.getOptions());
            }
        }
    }

    /// Wire gives a number, or a range that prints as `first..last`.
    private static int first(Object range) {
        return Integer.parseInt(range.toString().replaceFirst("\\.\\..*", ""));
    }

    private static int last(Object range) {
        return Integer.parseInt(range.toString().replaceFirst(".*\\.\\.", ""));
    }

    private static int fieldsEnd(Object range) {
        return Math.min(last(range), FileRules.NUMBER_MAX) + 1;
    }

    private static void addSyntheticOneofs(DescriptorProto.Builder message) {
        var names = new HashSet<String>();
        message.getFieldList().forEach(field -> names.add(field.getName()));
        message.getOneofDeclList().forEach(oneof -> names.add(oneof.getName()));
        for (var field : message.getFieldBuilderList()) {
            if (field.getProto3Optional() && message.getOneofDeclCount() <= FileRules.ONEOFS_MAX) {
                var name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
                while (!names.add(name)) {
                    name = "X" + name;
                }
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName(name);
            }
        }
    }

    private void map(DescriptorProto.Builder message, String scope, FieldElement element)
            throws SchemaException, IOException {
        var type = element.getType();
        int comma = type.indexOf(',');
        var entry = message.addNestedTypeBuilder().setName(FileRules.entryName(element.getName()));
        entry.getOptionsBuilder().setMapEntry(true);
        impliedEntries.add(FileRules.join(scope, entry.getName()));
        entry.addField(field("key", 1, type.substring("map<".length(), comma)));
        entry.addField(
                field("value", 2, type.substring(comma + 1, type.length() - 1).strip()));
        message.addField(
                field(element).setTypeName(entry.getName()).setLabel(FieldDescriptorProto.Label.LABEL_REPEATED));
    }

    private static FieldDescriptorProto.Builder field(String name, int number, String type) {
        var field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        var scalar = SCALARS.get(type);
        return scalar == null ? field.setTypeName(type) : field.setType(scalar);
    }

    private FieldDescriptorProto.Builder field(FieldElement element) throws SchemaException, IOException {
        var field = field(element.getName(), element.getTag(), element.getType());
        if (element.getLabel() != null) {
            field.setLabel(FieldDescriptorProto.Label.valueOf(
                    "LABEL_" + element.getLabel().name()));
            if (text.edition().isPresent() && field.getLabel() == FieldDescriptorProto.Label.LABEL_OPTIONAL) {
                throw new SchemaException(
                        element.getName() + ": editions have no label optional: use features.field_presence");
            }
            if (text.isProto3() && field.getLabel() == FieldDescriptorProto.Label.LABEL_OPTIONAL) {
                field.setProto3Optional(true);
            }
        }
        for (var option : element.getOptions()) {
            var value = lifted(option).value();
            switch (lifted(option).name()) {
                case "json_name" -> field.setJsonName(bytes(value).toStringUtf8());
                case "default" -> field.setDefaultValue(defaultValue(element, value));
                default -> options(field, List.of(option));
            }
        }
        return field;
    }

    private static String defaultValue(FieldElement field, List<String> value) throws SchemaException, IOException {
        var word = String.join("", value);
        if (field.getType().equals("bytes")) {
            return TextFormat.escapeBytes(bytes(value));
        } else if (field.getType().equals("string") && bytes(value).isValidUtf8()) {
            return bytes(value).toStringUtf8();
        } else if (ProtoText.isString(word) || (field.getType().equals("bool") && !word.matches("true|false"))) {
            throw new SchemaException("the default of " + field.getName() + " is no " + field.getType());
        }
        return word;
    }

    static ByteString bytes(List<String> strings) throws SchemaException, IOException {
        var bytes = ByteString.newOutput();
        for (var string : strings) {
            if (!ProtoText.isString(string)) {
                throw new SchemaException("expected a string, but found " + string);
            }
            TextFormat.unescapeBytes(string.substring(1, string.length() - 1)).writeTo(bytes);
        }
        return bytes.toByteString();
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> elements) throws SchemaException, IOException {
        var fields = new ArrayList<FieldDescriptorProto>();
        for (var element : elements) {
            for (var field : element.getFields()) {
                fields.add(field(field).setExtendee(element.getName()).build());
            }
        }
        return fields;
    }

    private EnumDescriptorProto enumeration(EnumElement element) {
        var type = EnumDescriptorProto.newBuilder().setName(element.getName());
        for (var constant : element.getConstants()) {
            options(
                    type.addValueBuilder().setName(constant.getName()).setNumber(constant.getTag()),
                    constant.getOptions());
        }
        for (var reserved : element.getReserveds()) {
            for (var value : reserved.getValues()) {
                if (value instanceof String name) {
                    type.addReservedName(name);
                } else {
                    type.addReservedRangeBuilder().setStart(first(value)).setEnd(last(value));
                }
            }
        }
        options(type, element.getOptions());
        return type.build();
    }

    private ServiceDescriptorProto service(ServiceElement element) {
        var service = ServiceDescriptorProto.newBuilder().setName(element.getName());
        for (var rpc : element.getRpcs()) {
            var method = service.addMethodBuilder()
                    .setName(rpc.getName())
                    .setInputType(rpc.getRequestType())
                    .setOutputType(rpc.getResponseType());
            if (rpc.getRequestStreaming()) {
                method.setClientStreaming(true);
            }
            if (rpc.getResponseStreaming()) {
                method.setServerStreaming(true);
            }
            options(method, rpc.getOptions());
        }
        options(service, element.getOptions());
        return service.build();
    }

    private void options(Message.Builder owner, List<OptionElement> elements) {
        for (var element : elements) {
            var option = lifted(element);
            if (option.name().equals(ProtoText.VISIBILITY)) {
                var visibility = option.value().getFirst().equals("export")
                        ? SymbolVisibility.VISIBILITY_EXPORT
                        : SymbolVisibility.VISIBILITY_LOCAL;
                owner.setField(
                        owner.getDescriptorForType().findFieldByName("visibility"), visibility.getValueDescriptor());
            } else {
                Options.defer(owner, option);
            }
        }
    }

    private ProtoText.Option lifted(OptionElement element) {
        return text.option(Integer.parseInt(element.getValue().toString()));
    }
}
