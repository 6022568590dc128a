package io.weirlog.server.reference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Reads the public contract with its comments. The generated classes have no comments, so this runs the `protoc` that
/// the build has put into `proto/target`.
final class Contract {
    private static final Path PROTO = Path.of("../../proto");
    private static final Path SOURCES = PROTO.resolve("src/main/proto");

    /// A declaration's place in its file, as `SourceCodeInfo` names it.
    record Place(FileDescriptorProto file, List<Integer> path) {
        static Place of(FileDescriptorProto file) {
            return new Place(file, List.of());
        }

        Place child(int fieldNumber, int index) {
            return new Place(
                    file,
                    Stream.concat(path.stream(), Stream.of(fieldNumber, index)).toList());
        }

        /// Returns the comment above the declaration, without directives for the linter.
        String comment() {
            return file.getSourceCodeInfo().getLocationList().stream()
                    .filter(location -> location.getPathList().equals(path))
                    .map(location -> location.getLeadingComments().replaceAll("(?m)^ (buf:lint:.*\n)?", ""))
                    .findFirst()
                    .orElse("");
        }
    }

    private Contract() {}

    /// Returns the files of `weirlog.v1`, each after the files that it imports.
    static List<FileDescriptorProto> read(Path folder) throws IOException, InterruptedException {
        var descriptors = folder.resolve("descriptors");
        var protoc = list(PROTO.resolve("target/protoc-plugins")).stream()
                .filter(file -> file.getFileName().toString().matches("protoc-\\d.*"))
                .toList()
                .getLast();
        var command = new ArrayList<>(List.of(
                protoc.toString(), "--include_source_info", "--descriptor_set_out=" + descriptors, "-I" + SOURCES));
        list(PROTO.resolve("target/protoc-dependencies")).forEach(imports -> command.add("-I" + imports));
        list(SOURCES.resolve("weirlog/v1")).stream()
                .map(Path::toString)
                .filter(file -> file.endsWith(".proto"))
                .forEach(command::add);
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return FileDescriptorSet.parseFrom(Files.readAllBytes(descriptors)).getFileList();
    }

    private static List<Path> list(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }
}
