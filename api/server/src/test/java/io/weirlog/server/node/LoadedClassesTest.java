package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.v1.SchemaDefinition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The node has a JVM of its own, because other tests load the parsers.
@Tag("long")
class LoadedClassesTest {
    private static final List<String> PARSERS = List.of(
            "org.apache.avro.",
            "com.squareup.wire.",
            "okio.",
            "kotlin.",
            "com.networknt.",
            "io.weirlog.schemas.parser.");

    @Test
    void aNodeWithoutTheRegistryLoadsNoParser(@TempDir Path folder) throws Exception {
        var output = folder.resolve("output");
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load:file=classes:none:filecount=0",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(3, TimeUnit.MINUTES), "the node did not stop");
        } finally {
            process.destroyForcibly();
        }
        assertEquals(0, process.exitValue(), Files.readString(output));
        var loaded = Files.readAllLines(folder.resolve("classes"));
        assertTrue(loaded.stream().anyMatch(line -> line.startsWith("io.weirlog.server.schema.SchemaWork ")));
        assertEquals(
                List.of(),
                PARSERS.stream().flatMap(prefix -> firstOf(loaded, prefix)).toList());
    }

    private static Stream<String> firstOf(List<String> loaded, String prefix) {
        return loaded.stream().filter(line -> line.startsWith(prefix)).limit(1);
    }

    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws Exception {
            try (var node = NodeSetup.in(Path.of("data").toAbsolutePath())
                    .with(NodeKeys.HTTP_PORT, "0")
                    .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                    .start()) {
                node.createTopic("orders", 1, Map.of());
                node.append("orders", 0, "one");
                var schema = SchemaDefinition.newBuilder().setText("\"int\"").build();
                assertThrows(
                        WeirlogException.class, () -> node.client().schemas().register("orders-value", schema));
            }
        }
    }
}
