package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.tools.AclCommand;
import org.apache.kafka.tools.ConfigCommand;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `kafka-acls` and `kafka-configs` at a node with `auth.mode=on`, given by somebody who may change the cluster.
class AccessCommandsTest {
    @AutoClose
    private static TestNode node;

    private static Path login;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        node.create("orders", 1);
        var access = node.client().admin().access();
        access.createUser("ops", "secret".toCharArray());
        access.alterRules(
                List.of(),
                List.of(AccessRule.allow("ops", AccessOperation.ALL, ResourceType.CLUSTER, AccessRule.CLUSTER)),
                true);
        login = write(folder.resolve("login.properties"), "ops");
    }

    private static Path write(Path file, String user) throws IOException {
        var lines = Logged.scram("SCRAM-SHA-256", user, "secret").entrySet().stream()
                .map(config -> config.getKey() + "=" + config.getValue())
                .collect(Collectors.joining("\n"));
        return Files.writeString(file, lines);
    }

    private static String acls(String... args) throws Exception {
        return ShellCommand.run(node, AclCommand::main, with(args));
    }

    private static String users(String... args) throws Exception {
        return ShellCommand.run(
                node, ConfigCommand::main, with(args, "--entity-type", "users", "--entity-name", "bob"));
    }

    private static String[] with(String[] args, String... more) {
        return Stream.of(List.of(args), List.of(more), List.of("--command-config", login.toString()))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    private static void send() throws Exception {
        try (var producer = KafkaClients.producer(node, Logged.scram("SCRAM-SHA-256", "bob", "secret"))) {
            producer.send(new ProducerRecord<>("orders", "two books")).get();
        }
    }

    @Test
    @Tag("slow")
    void makeAUserWhoMayWrite() throws Exception {
        var made = users("--alter", "--add-config", "SCRAM-SHA-256=[iterations=4096,password=secret]");
        assertTrue(made.contains("Completed updating config for user bob"), made);
        var refused = assertThrows(ExecutionException.class, AccessCommandsTest::send);
        assertInstanceOf(TopicAuthorizationException.class, refused.getCause());

        var ofBob = new String[] {"--producer", "--topic", "orders", "--allow-principal", "User:bob"};
        acls(Stream.concat(Stream.of("--add"), Stream.of(ofBob)).toArray(String[]::new));
        send();
        var listed = acls("--list", "--topic", "orders");
        assertTrue(listed.contains("principal=User:bob, host=*, operation=WRITE, permissionType=ALLOW"), listed);

        acls(Stream.concat(Stream.of("--remove", "--force"), Stream.of(ofBob)).toArray(String[]::new));
        assertThrows(ExecutionException.class, AccessCommandsTest::send);
        assertFalse(acls("--list").contains("bob"));
    }

    @Test
    @Tag("slow")
    void setAndShowQuotas() throws Exception {
        users("--alter", "--add-config", "producer_byte_rate=1000000");
        var described = users("--describe");
        assertTrue(described.contains("producer_byte_rate=1000000.0"), described);
        users("--alter", "--delete-config", "producer_byte_rate");
        assertFalse(users("--describe").contains("producer_byte_rate"));
        assertEquals(List.of(), node.client().admin().access().listQuotas());
    }
}
