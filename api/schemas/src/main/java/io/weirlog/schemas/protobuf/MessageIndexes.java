package io.weirlog.schemas.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// The path to a record's message, which precedes it as zigzag varints. A count of zero abbreviates the path `[0]`.
///
/// ```
/// count | index in the file | index among the nested types | …
/// ```
///
/// Descriptors count the entries of maps among the nested types, and so does Python's serializer. JavaScript's does
/// not.
final class MessageIndexes {
    private MessageIndexes() {}

    static Descriptor read(FileDescriptor file, CodedInputStream in) throws SchemaException, IOException {
        int count = in.readSInt32();
        if (count < 0 || count > SchemaLimits.DEPTH_MAX) {
            throw new SchemaException(
                    "the record has " + count + " message indexes, and the limit is " + SchemaLimits.DEPTH_MAX);
        }
        var path = new int[Math.max(1, count)];
        for (int i = 0; i < count; i++) {
            path[i] = in.readSInt32();
        }
        // No record is a map's entry, so a path to one was counted without them.
        return follow(file, path, true)
                .or(() -> follow(file, path, false))
                .orElseThrow(() ->
                        new SchemaException("the schema has no message with the indexes " + Arrays.toString(path)));
    }

    private static Optional<Descriptor> follow(FileDescriptor file, int[] path, boolean entries) {
        Descriptor message = null;
        for (int index : path) {
            var types = message == null ? file.getMessageTypes() : message.getNestedTypes();
            types = entries ? types : withoutEntries(types);
            if (index < 0 || index >= types.size() || FileRules.isEntry(types.get(index))) {
                return Optional.empty();
            }
            message = types.get(index);
        }
        return Optional.ofNullable(message);
    }

    static List<Descriptor> withoutEntries(List<Descriptor> types) {
        return types.stream().filter(type -> !FileRules.isEntry(type)).toList();
    }

    static void write(Descriptor message, CodedOutputStream out) throws IOException {
        var path = new ArrayList<Integer>();
        for (var type = message; type != null; type = type.getContainingType()) {
            path.addFirst(type.getIndex());
        }
        if (path.equals(List.of(0))) {
            path.clear();
        }
        out.writeSInt32NoTag(path.size());
        for (int index : path) {
            out.writeSInt32NoTag(index);
        }
    }
}
