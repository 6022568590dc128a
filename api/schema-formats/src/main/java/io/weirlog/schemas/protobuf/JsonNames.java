package io.weirlog.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rebuilds descriptors so that each name in JSON means one field. The library takes both a field's name and its JSON
/// name, and would put the value of `address1` into `address_1`.
final class JsonNames {
    private final Map<FileDescriptor, FileDescriptor> rebuilt = new HashMap<>();

    private JsonNames() {}

    /// Returns the files in their order. A file stays the same if neither it nor an import has a clash.
    static List<FileDescriptor> distinct(List<FileDescriptor> files) throws DescriptorValidationException {
        return new JsonNames().rebuild(files);
    }

    private List<FileDescriptor> rebuild(List<FileDescriptor> files) throws DescriptorValidationException {
        var results = new ArrayList<FileDescriptor>();
        for (var file : files) {
            var result = rebuilt.get(file);
            if (result == null) {
                result = rebuild(file);
                rebuilt.put(file, result);
            }
            results.add(result);
        }
        return results;
    }

    private FileDescriptor rebuild(FileDescriptor file) throws DescriptorValidationException {
        var imports = rebuild(file.getDependencies());
        if (imports.equals(file.getDependencies())
                && Linker.messages(file).stream()
                        .allMatch(message -> clashing(message).isEmpty())) {
            return file;
        }
        var proto = file.toProto().toBuilder();
        file.getMessageTypes().forEach(message -> rename(proto.getMessageTypeBuilder(message.getIndex()), message));
        return FileDescriptor.buildFrom(proto.build(), imports.toArray(FileDescriptor[]::new));
    }

    private static void rename(DescriptorProto.Builder proto, Descriptor message) {
        clashing(message)
                .forEach(field -> proto.getFieldBuilder(field.getIndex()).setJsonName(field.getName()));
        message.getNestedTypes().forEach(nested -> rename(proto.getNestedTypeBuilder(nested.getIndex()), nested));
    }

    private static List<FieldDescriptor> clashing(Descriptor message) {
        var uses = message.getFields().stream()
                .flatMap(
                        field -> Stream.of(field.getName(), field.getJsonName()).distinct())
                .collect(Collectors.toMap(name -> name, _ -> 1, Integer::sum));
        return message.getFields().stream()
                .filter(field -> uses.getOrDefault(field.getJsonName(), 0) > 1)
                .toList();
    }
}
