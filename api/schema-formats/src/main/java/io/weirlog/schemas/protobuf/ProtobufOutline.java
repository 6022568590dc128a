package io.weirlog.schemas.protobuf;

import io.weirlog.schemas.Outline;
import io.weirlog.schemas.SchemaException;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;

/// Finds the imports of a file that are not built in. Others name a file by its path, so it defines no name.
public final class ProtobufOutline {
    private ProtobufOutline() {}

    public static Outline of(String text) throws SchemaException {
        try {
            var draft = Linker.isDescriptor(text)
                    ? Linker.decode(text)
                    : TextReader.read(new ProtoText(text), new HashSet<>());
            return new Outline(
                    List.of(),
                    draft.getDependencyList().stream()
                            .filter(name -> BuiltIns.text(name).isEmpty()
                                    && BuiltIns.compiled(name).isEmpty())
                            .distinct()
                            .toList());
        } catch (IOException | RuntimeException e) {
            throw new SchemaException(ProtobufSchema.brief(String.valueOf(e.getMessage())), e);
        }
    }
}
