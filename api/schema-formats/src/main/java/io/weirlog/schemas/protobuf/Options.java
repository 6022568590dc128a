package io.weirlog.schemas.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Interprets and prints the options of one file. Custom options are extensions that the file declares or imports. An
/// option without a definition, or a custom one whose value does not fit, stays text among the uninterpreted options.
final class Options {
    private static final Pattern NAME_PART = Pattern.compile("\\(([\\w.]+)\\)|(\\w+)");
    private static final Pattern NAME = Pattern.compile("(?:\\([\\w.-]+\\)|\\w+)(?:\\.(?:\\([\\w.-]+\\)|\\w+))*+");
    private static final Set<String> UNSUPPORTED = Set.of("message_set_wire_format", "uninterpreted_option");

    private final ExtensionRegistry registry = ExtensionRegistry.newInstance();
    private final RecordBounds bounds = new RecordBounds(registry);
    private final FileRules rules;

    /// @param rules knows all full names, which may hide the name of an option
    Options(FileDescriptor file, FileRules rules) {
        this.rules = rules;
        var visible = new LinkedHashSet<>(List.of(file));
        visible.addAll(Linker.visible(file.getDependencies()));
        for (var extension : Linker.extensions(visible)) {
            if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
            } else {
                registry.add(extension);
            }
        }
    }

    /// Keeps an option in a draft until its type is known.
    static void defer(Message.Builder owner, ProtoText.Option option) {
        var options = owner.getFieldBuilder(owner.getDescriptorForType().findFieldByName("options"));
        var value = option.value();
        var deferred = UninterpretedOption.newBuilder()
                .setIdentifierValue(option.name())
                .setAggregateValue(String.join(value.getFirst().equals("-") ? "" : " ", value));
        options.addRepeatedField(deferredField(options.getDescriptorForType()), deferred.build());
    }

    private static FieldDescriptor deferredField(Descriptor options) {
        return options.findFieldByName("uninterpreted_option");
    }

    /// Replaces the deferred options of a declaration by their values, and validates all its options.
    void interpret(Message.Builder owner, String scope) throws SchemaException, IOException {
        var field = owner.getDescriptorForType().findFieldByName("options");
        if (!owner.hasField(field)) {
            return;
        }
        var draft = (Message) owner.getField(field);
        var type = field.getMessageType();
        var bytes = ByteString.newOutput();
        draft.toBuilder().clearField(deferredField(type)).buildPartial().writeTo(bytes);
        var kept = new ArrayList<UninterpretedOption>();
        for (var option : deferred(draft)) {
            var name = option.getIdentifierValue();
            var value = DynamicMessage.newBuilder(type);
            try {
                TextFormat.merge(asTextFormat(option, scope), registry, value);
                value.buildPartial().writeTo(bytes);
            } catch (SchemaException | TextFormat.ParseException e) {
                if (!mayStayText(name, type)) {
                    throw new SchemaException("the option " + name + " is invalid: " + e.getMessage(), e);
                }
                rules.tolerate(false, "the option " + name, String.valueOf(e.getMessage()));
                kept.add(UninterpretedOption.newBuilder()
                        .setIdentifierValue(name)
                        .setAggregateValue(OptionText.canonical(name, option.getAggregateValue()))
                        .build());
            }
        }
        bounds.check(type, bytes.toByteString(), 1);
        var options = DynamicMessage.parseFrom(type, bytes.toByteString(), registry);
        for (var set : options.getAllFields().keySet()) {
            if (!set.isExtension() && UNSUPPORTED.contains(set.getName())) {
                throw new SchemaException("the option " + set.getName() + " is not supported");
            }
        }
        Message result = draft.getParserForType().parseFrom(options.toByteString());
        if (result.hasField(type.findFieldByName("features"))) {
            rules.tolerate(false, "the option features", "the file has no edition");
            result = withoutCustomFeatures(result);
        }
        kept.sort(Comparator.comparing(UninterpretedOption::getIdentifierValue));
        owner.setField(
                field, result.toBuilder().setField(deferredField(type), kept).build());
    }

    private static List<UninterpretedOption> deferred(Message options) {
        return ((List<?>) options.getField(deferredField(options.getDescriptorForType())))
                .stream().map(UninterpretedOption.class::cast).toList();
    }

    /// Protobuf's own options must be valid, because some of them decide how records are read.
    private static boolean mayStayText(String name, Descriptor options) {
        return name.length() <= ProtoText.NAME_CHARS_MAX
                && NAME.matcher(name).matches()
                && (name.contains("(") || options.findFieldByName(name.replaceFirst("\\..*", "")) == null);
    }

    /// The library caches each distinct set of features for ever, so a descriptor may have only the standard ones.
    static Message withoutCustomFeatures(Message message) {
        var builder = message.toBuilder();
        if (message instanceof FeatureSet) {
            return builder.setUnknownFields(UnknownFieldSet.getDefaultInstance())
                    .build();
        }
        message.getAllFields().forEach((field, value) -> {
            if (value instanceof Message nested) {
                builder.setField(field, withoutCustomFeatures(nested));
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                builder.clearField(field);
                ((List<?>) value).forEach(one -> builder.addRepeatedField(field, withoutCustomFeatures((Message) one)));
            }
        });
        return builder.build();
    }

    /// Turns `(a).b = 1` into `[full.a] { b: 1 }`.
    private String asTextFormat(UninterpretedOption option, String scope) throws SchemaException {
        if (option.getIdentifierValue().startsWith("features.(")) {
            throw new SchemaException("custom features are not interpreted");
        }
        var path = new ArrayList<String>();
        for (var part = NAME_PART.matcher(option.getIdentifierValue()); part.find(); ) {
            path.add(part.group(1) == null ? part.group(2) : "[" + resolve(part.group(1), scope) + "]");
        }
        if (path.isEmpty() || option.getNameCount() > 0 || path.size() > SchemaLimits.DEPTH_MAX) {
            throw new SchemaException(
                    "an option's name must be interpreted and have 1 to " + SchemaLimits.DEPTH_MAX + " parts");
        }
        return String.join(" { ", path) + ": " + option.getAggregateValue() + " }".repeat(path.size() - 1);
    }

    private String resolve(String name, String scope) throws SchemaException {
        boolean absolute = name.startsWith(".");
        for (var outer = absolute ? "" : scope; ; outer = parent(outer)) {
            var candidate = absolute ? name.substring(1) : FileRules.join(outer, name);
            if (registry.findImmutableExtensionByName(candidate) != null) {
                return candidate;
            } else if (outer.isEmpty()) {
                throw new SchemaException("(" + name + ") is not defined");
            }
        }
    }

    private static String parent(String scope) {
        return scope.substring(0, Math.max(0, scope.lastIndexOf('.')));
    }

    /// Returns `name = value` for each option, in the order of their numbers, and then for those that stay text.
    List<String> print(Message options, String scope) throws SchemaException, IOException {
        if (options.getSerializedSize() == 0) {
            return List.of();
        }
        var type = options.getDescriptorForType();
        var interpreted = options.toBuilder().clearField(deferredField(type)).build();
        var printed = members(DynamicMessage.parseFrom(type, interpreted.toByteString(), registry), scope, true);
        deferred(options).forEach(one -> printed.add(one.getIdentifierValue() + " = " + one.getAggregateValue()));
        return printed;
    }

    /// A descriptor's option without a definition has only a number. Text cannot express it, so it is left out.
    private List<String> members(Message message, String scope, boolean outermost) throws SchemaException {
        var members = new ArrayList<String>();
        long chars = 0;
        for (var entry : message.getAllFields().entrySet()) {
            var field = entry.getKey();
            if (outermost && !field.isExtension() && field.getName().equals("features")) {
                members((Message) entry.getValue(), scope, true).forEach(one -> members.add("features." + one));
                continue;
            }
            var name = !field.isExtension()
                    ? field.getName()
                    : outermost ? "(" + name(field, scope) + ")" : "[" + field.getFullName() + "]";
            int start = members.size();
            for (var value : field.isRepeated() ? (List<?>) entry.getValue() : List.of(entry.getValue())) {
                var printed = value instanceof Message nested
                        ? "{" + String.join(", ", members(nested, scope, false)) + "}"
                        : Printer.literal(field, value);
                members.add(name + (outermost ? " = " : ": ") + printed);
                chars += members.getLast().length();
                Printer.checkSize(chars);
            }
            if (field.isMapField()) {
                members.subList(start, members.size()).sort(Comparator.naturalOrder());
            }
        }
        return members;
    }

    /// Tools recognize options by their usual spelling, so only a hidden name gets the leading dot.
    private String name(FieldDescriptor extension, String scope) {
        var name = extension.getFullName();
        var first = name.replaceFirst("\\..*", "");
        for (var outer = scope; !outer.isEmpty(); outer = parent(outer)) {
            if (rules.symbols().contains(outer + "." + first)) {
                return "." + name;
            }
        }
        return name;
    }
}
