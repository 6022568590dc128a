package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs over Kafka's clients log in by password. Users and rules are made with Kafka's own client while the node
/// only observes. Then it is started again with `auth.mode=on`.
@Tag("side-by-side")
@Tag("long")
class LoginProgramsTest {
    private static final String HOST = "127.80." + ProcessHandle.current().pid() % 250 + ".1";
    private static final String BOOTSTRAP = HOST + ":9092";

    @AutoClose
    private static ServerProcesses node;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        try (var observing = node(folder, "observe")) {
            observing.startAll();
            try (var admin = Admin.create(Map.of("bootstrap.servers", BOOTSTRAP))) {
                var passwords = Stream.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)
                        .map(mechanism -> new UserScramCredentialUpsertion(
                                "ann", new ScramCredentialInfo(mechanism, 4096), "secret"))
                        .toList();
                admin.alterUserScramCredentials(new ArrayList<>(passwords))
                        .all()
                        .get();
                admin.createAcls(List.of(own(ResourceType.TOPIC), own(ResourceType.GROUP)))
                        .all()
                        .get();
                admin.createTopics(List.of(new NewTopic("others", 1, (short) 1)))
                        .all()
                        .get();
            }
        }
        node = node(folder, "on");
        node.startAll();
    }

    private static ServerProcesses node(Path folder, String mode) {
        return new ServerProcesses(
                folder, 1, _ -> HOST, _ -> List.of(), List.of("http.port=off", "kafka.port=9092", "auth.mode=" + mode));
    }

    /// Everything, with what has a name that begins with hers.
    private static AclBinding own(ResourceType type) {
        return new AclBinding(
                new ResourcePattern(type, "ann-", PatternType.PREFIXED),
                new AccessControlEntry("User:ann", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static Run kcat(String arguments) {
        return Run.shell("kcat -b " + BOOTSTRAP + " " + arguments, Path.of("."));
    }

    private static String login(String password) {
        return "-X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=SCRAM-SHA-512 -X sasl.username=ann -X"
                + " sasl.password=" + password + " ";
    }

    @Test
    @Needs(Tool.KCAT)
    void kcat() throws Exception {
        try (var admin = Admin.create(javaLogin())) {
            admin.createTopics(List.of(new NewTopic("ann-kcat", 1, (short) 1)))
                    .all()
                    .get();
        }
        try (var writing = kcat(login("secret") + "-t ann-kcat -P")) {
            writing.input("one\ntwo\n").success();
        }
        try (var reading = kcat(login("secret") + "-t ann-kcat -C -o beginning -e -q")) {
            assertEquals(List.of("one", "two"), reading.success());
        }
        try (var foreign = kcat(login("secret") + "-t others -C -o beginning -e -q")) {
            assertNotEquals(0, foreign.exitCode());
            assertTrue(foreign.output().contains("authorization failed"), foreign::output);
        }
        try (var wrong = kcat(login("wrong") + "-L -m 5")) {
            assertNotEquals(0, wrong.exitCode());
        }
        try (var nobody = kcat("-L -m 5")) {
            assertNotEquals(0, nobody.exitCode());
        }
    }

    private static Map<String, Object> javaLogin() {
        return Map.of(
                "bootstrap.servers",
                BOOTSTRAP,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=ann password=secret;");
    }

    @Test
    @Needs(Tool.KAFKA_JS)
    void kafkaJs() throws Exception {
        var command = "node kafkajs.js " + BOOTSTRAP + " ann-node 1000 ann secret";
        try (var program = Run.shell(command, Repository.ROOT.resolve("deploy/programs"))) {
            assertEquals("2000 records read once", program.success().getLast());
        }
    }
}
