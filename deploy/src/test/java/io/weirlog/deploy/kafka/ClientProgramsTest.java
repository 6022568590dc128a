package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Programs over Kafka's clients: they administrate, write and read in a group, twice.
@Tag("side-by-side")
@ExtendWith(SharedNodes.class)
@ResourceLock(value = SharedNodes.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
class ClientProgramsTest {
    private static KafkaNodes nodes;

    @BeforeAll
    static void take(KafkaNodes shared) {
        nodes = shared;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void currentJavaClients(String protocol) throws Exception {
        assertReads("4.", Programs.currentClients(), protocol);
    }

    @Test
    @Needs(Tool.KAFKA_JARS)
    void olderJavaClients() throws Exception {
        assertReads("3.9.", Programs.olderClients(), "classic");
    }

    private static void assertReads(String version, String classPath, String protocol) throws InterruptedException {
        var topic = "of-" + version + protocol;
        try (var program = Programs.java(classPath, "Clients.java", nodes.bootstrap(), topic, "1000", protocol)) {
            var said = program.success().getLast();
            assertTrue(said.startsWith("2000 records read once by " + version), program::output);
        }
    }

    @Test
    @Needs(Tool.KAFKA_JS)
    void kafkaJs() throws Exception {
        var command = "node kafkajs.js " + nodes.bootstrap() + " of-node 1000";
        try (var program = Run.shell(command, Repository.ROOT.resolve("deploy/programs"))) {
            assertEquals("2000 records read once", program.success().getLast());
        }
    }
}
