package io.weirlog.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.weirlog.schemas.Meaning;
import io.weirlog.schemas.MessagePosition;
import io.weirlog.schemas.SchemaException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Derives the [Meaning] of a file. Its content has the order of the messages, but not the places of maps among them.
final class Meanings {
    private Meanings() {}

    static Meaning of(FileDescriptor file, Linker linker, List<MessagePosition> positions)
            throws SchemaException, IOException {
        var parts = new ArrayList<>(List.of(Printer.printContent(file, linker.options(file))));
        var imports = new TreeMap<String, FileDescriptor>();
        for (var open = new ArrayDeque<>(file.getDependencies()); !open.isEmpty(); ) {
            var next = open.remove();
            if (!Linker.isWellKnown(next.getName()) && imports.putIfAbsent(next.getName(), next) == null) {
                open.addAll(next.getDependencies());
            }
        }
        for (var imported : imports.values()) {
            parts.addAll(List.of(imported.getName(), Printer.printContent(imported, linker.options(imported))));
        }
        return new Meaning(
                Meaning.digest(parts),
                indexes(positions, MessagePosition::inText),
                indexes(positions, MessagePosition::inDescriptor));
    }

    static String indexes(List<MessagePosition> positions, Function<MessagePosition, List<Integer>> counting) {
        return Meaning.digest(positions.stream()
                .map(counting)
                .map(path -> path.getLast().toString())
                .toList());
    }

    /// Returns whether each message declares its maps before its nested messages.
    static boolean hasMapsFirst(FileDescriptor file) {
        return Linker.messages(file).stream()
                .map(Descriptor::getNestedTypes)
                .allMatch(
                        nested -> nested.stream().dropWhile(FileRules::isEntry).noneMatch(FileRules::isEntry));
    }
}
