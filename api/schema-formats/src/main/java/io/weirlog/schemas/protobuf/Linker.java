package io.weirlog.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Builds the descriptors of a schema and its references. Imports name earlier files or [BuiltIns], and nothing else.
final class Linker {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/\\r\\n]+={0,2}");

    private final Map<String, FileDescriptor> files = new LinkedHashMap<>();
    private final FileRules rules = new FileRules();
    /// The full names of the entries that the texts have as `map<K, V>`.
    private final Set<String> impliedEntries = new HashSet<>();

    /// A file's text always has a semicolon or a brace.
    static boolean isDescriptor(String text) {
        return BASE64.matcher(text.strip()).matches();
    }

    /// Returns whether the library's own file takes the place of any reference with this name.
    static boolean isWellKnown(String name) {
        return name.startsWith("google/protobuf/") && BuiltIns.compiled(name).isPresent();
    }

    void addReference(String name, String text) throws SchemaException, IOException, DescriptorValidationException {
        // Custom options must extend the library's own classes, and JSON needs the true well-known types.
        if (!isWellKnown(name)) {
            files.put(name, link(name, text));
        }
    }

    Collection<FileDescriptor> imported() {
        return files.values();
    }

    Options options(FileDescriptor file) {
        return new Options(file, rules);
    }

    Set<String> entriesToKeep(FileDescriptor file) {
        return MessageIndexes.entriesToKeep(file, impliedEntries);
    }

    /// Returns whether the file declares the entry of any map as a message.
    boolean writesEntriesOut(FileDescriptor file) {
        return messages(file).stream()
                .anyMatch(type -> FileRules.isEntry(type) && !impliedEntries.contains(type.getFullName()));
    }

    Optional<String> novelty() {
        return rules.novelty();
    }

    FileDescriptor link(String name, String text) throws SchemaException, IOException, DescriptorValidationException {
        var draft = isDescriptor(text) ? decode(text) : read(text);
        var file = draft.toBuilder().setName(name);
        if (new HashSet<>(draft.getDependencyList()).size() < draft.getDependencyCount()) {
            throw new SchemaException("a file is imported twice");
        }
        var imports = new FileDescriptor[draft.getDependencyCount()];
        for (int i = 0; i < imports.length; i++) {
            imports[i] = find(draft.getDependency(i));
        }
        rules.declare(draft);
        // The first pass resolves the types, which the options need.
        var resolved = FileDescriptor.buildFrom(file.build(), imports);
        complete(file, resolved, options(resolved));
        var linked = FileDescriptor.buildFrom(file.build(), imports);
        rules.check(linked);
        return linked;
    }

    /// Kafka Connect's converter uses Confluent's options without importing them, and Confluent's registry allows that.
    private FileDescriptorProto read(String source) throws SchemaException, IOException, DescriptorValidationException {
        var text = new ProtoText(source);
        var draft = TextReader.read(text, impliedEntries);
        if (!text.usesConfluentOptions()) {
            return draft;
        }
        var imports = new ArrayList<FileDescriptor>();
        for (var name : draft.getDependencyList()) {
            imports.add(find(name));
        }
        boolean defined = (draft.getPackage().equals("confluent") && draft.getExtensionCount() > 0)
                || extensions(visible(imports)).stream()
                        .anyMatch(field -> field.getFullName().matches("confluent\\.\\w+_meta"));
        return defined
                ? draft
                : draft.toBuilder().addDependency("confluent/meta.proto").build();
    }

    /// Returns the imports, and all that they import publicly.
    static Set<FileDescriptor> visible(List<FileDescriptor> imports) {
        var visible = new LinkedHashSet<FileDescriptor>();
        var waiting = new ArrayDeque<>(imports);
        while (!waiting.isEmpty()) {
            var next = waiting.remove();
            if (visible.add(next)) {
                waiting.addAll(next.getPublicDependencies());
            }
        }
        return visible;
    }

    static FileDescriptorProto decode(String text) throws SchemaException {
        try {
            var file = FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(text));
            return (FileDescriptorProto) Options.withoutCustomFeatures(
                    file.toBuilder().clearSourceCodeInfo().build());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw new SchemaException(
                    "the schema is neither .proto text nor a descriptor in Base64 of at most " + SchemaLimits.DEPTH_MAX
                            + " levels",
                    e);
        }
    }

    private FileDescriptor find(String name) throws SchemaException, IOException, DescriptorValidationException {
        var file = files.get(name);
        if (file != null) {
            return file;
        }
        var compiled = BuiltIns.compiled(name);
        if (compiled.isPresent()) {
            file = compiled.get();
            for (var dependency : file.getDependencies()) {
                find(dependency.getName());
            }
            rules.declare(file.toProto());
        } else {
            rules.tolerate(!BuiltIns.definesFeatures(name), name, "the file defines features");
            file = link(
                    name,
                    BuiltIns.text(name)
                            .orElseThrow(() -> new SchemaException(
                                    "the import \"" + name + "\" is neither a reference nor built in")));
        }
        files.put(name, file);
        return file;
    }

    private static void complete(FileDescriptorProto.Builder file, FileDescriptor resolved, Options options)
            throws SchemaException, IOException {
        options.interpret(file, resolved.getPackage());
        for (var message : resolved.getMessageTypes()) {
            complete(file.getMessageTypeBuilder(message.getIndex()), message, options);
        }
        for (var type : resolved.getEnumTypes()) {
            complete(file.getEnumTypeBuilder(type.getIndex()), type, options);
        }
        for (var extension : resolved.getExtensions()) {
            complete(file.getExtensionBuilder(extension.getIndex()), extension, options);
        }
        for (var service : resolved.getServices()) {
            var builder = file.getServiceBuilder(service.getIndex());
            options.interpret(builder, service.getFullName());
            for (var method : service.getMethods()) {
                options.interpret(
                        builder.getMethodBuilder(method.getIndex())
                                .setInputType("." + method.getInputType().getFullName())
                                .setOutputType("." + method.getOutputType().getFullName()),
                        service.getFullName());
            }
        }
    }

    private static void complete(DescriptorProto.Builder message, Descriptor resolved, Options options)
            throws SchemaException, IOException {
        options.interpret(message, resolved.getFullName());
        for (var field : resolved.getFields()) {
            complete(message.getFieldBuilder(field.getIndex()), field, options);
        }
        for (var extension : resolved.getExtensions()) {
            complete(message.getExtensionBuilder(extension.getIndex()), extension, options);
        }
        for (var nested : resolved.getNestedTypes()) {
            complete(message.getNestedTypeBuilder(nested.getIndex()), nested, options);
        }
        for (var type : resolved.getEnumTypes()) {
            complete(message.getEnumTypeBuilder(type.getIndex()), type, options);
        }
        for (var oneof : message.getOneofDeclBuilderList()) {
            options.interpret(oneof, resolved.getFullName());
        }
        for (var range : message.getExtensionRangeBuilderList()) {
            options.interpret(range, resolved.getFullName());
        }
    }

    private static void complete(EnumDescriptorProto.Builder type, EnumDescriptor resolved, Options options)
            throws SchemaException, IOException {
        options.interpret(type, resolved.getFullName());
        for (var value : type.getValueBuilderList()) {
            options.interpret(value, resolved.getFullName());
        }
    }

    /// Clients need full type names and JSON names in a descriptor.
    private static void complete(FieldDescriptorProto.Builder field, FieldDescriptor resolved, Options options)
            throws SchemaException, IOException {
        options.interpret(field, resolved.getFullName());
        // The library reports a delimited message as a group.
        var type = resolved.getType() == FieldDescriptor.Type.GROUP ? FieldDescriptor.Type.MESSAGE : resolved.getType();
        field.setType(type.toProto()).setJsonName(resolved.getJsonName());
        if (field.hasTypeName()) {
            field.setTypeName(Printer.typeName(resolved));
        }
        if (resolved.isExtension()) {
            field.setExtendee("." + resolved.getContainingType().getFullName());
        }
        if (field.hasDefaultValue() && resolved.getDefaultValue() instanceof Number number) {
            field.setDefaultValue(Printer.literal(resolved, number));
        }
    }

    /// Returns all messages of a file, each before those nested in it.
    static List<Descriptor> messages(FileDescriptor file) {
        var messages = new ArrayList<>(file.getMessageTypes());
        for (int i = 0; i < messages.size(); i++) {
            messages.addAll(messages.get(i).getNestedTypes());
        }
        return messages;
    }

    static List<FieldDescriptor> extensions(Collection<FileDescriptor> files) {
        var extensions = new ArrayList<FieldDescriptor>();
        for (var file : files) {
            extensions.addAll(file.getExtensions());
            messages(file).forEach(message -> extensions.addAll(message.getExtensions()));
        }
        return extensions;
    }
}
