package io.weirlog.cli.mirror;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.mirror.schemas.SchemaMirror;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMode;
import java.nio.file.Path;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/// Each import waits for the check of the registry, so its calls to the distant cluster count. Only real nodes measure
/// them.
@Tag("slow")
@Timeout(120)
class MirrorSchemaCallsTest {
    @Test
    void anUnchangedRegistryCostsOneCallAndAChangeReadsOneText(@TempDir Path folder) throws Exception {
        try (var a = node(folder.resolve("a"));
                var b = node(folder.resolve("b"))) {
            b.client().schemas().setMode("", SchemaMode.SCHEMA_MODE_IMPORT, true);
            var mirror = new SchemaMirror(new Site(a.client()), new Site(b.client()));
            mirror.copy();
            mirror.copy();
            assertCalls(a, "ListTopics", 2);
            for (int i = 0; i < 20; i++) {
                register(a, i);
            }
            mirror.copy();
            register(a, 20);
            for (int i = 0; i < 5; i++) {
                mirror.copy();
            }

            assertEquals(21, b.client().schemas().subjects("", false).size());
            assertCalls(a, "ListOffsets", 6);
            assertCalls(a, "ListTopics", 3);
            assertCalls(a, "ListSchemaVersions", 2);
            assertCalls(a, "GetSchemaVersion", 21);
        }
    }

    private static TestNode node(Path data) throws Exception {
        return NodeSetup.in(data).withSchemas().with(NodeKeys.HTTP_PORT, "0").start();
    }

    private static void register(TestNode node, int number) {
        var text = "{\"type\":\"fixed\",\"name\":\"F" + number + "\",\"size\":1}";
        node.client()
                .schemas()
                .register(
                        "s" + number,
                        SchemaDefinition.newBuilder().setText(text).build());
    }

    /// A node counts a call after its answer.
    private static void assertCalls(TestNode node, String method, int expected) {
        await(() -> calls(node, method) >= expected);
        assertEquals(expected, calls(node, method), method);
    }

    private static long calls(TestNode node, String method) {
        return Math.round(node.samples("weirlog_request_seconds_count", "/" + method + "\"")
                .sum());
    }
}
