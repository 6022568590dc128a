package io.weirlog.deploy.compatibility;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// A node for the programs of the latest release. Each program has only the rights in its `rights.txt`.
final class ProgramNode implements AutoCloseable {
    /// The values of `auth.mode` with which each program runs.
    static final List<String> MODES = List.of("off", "on");

    private static final Released RELEASE = Released.LATEST;
    private static final String USER = "program";

    final int httpPort = FreePorts.next();
    final int schemasPort = FreePorts.next();
    final String address;
    /// The token of the user `program`. A program that cannot log in ignores it, and is the user `ANONYMOUS`.
    final String token;

    private final boolean enforcing;
    private final Run process;
    private final WeirlogClient admin;
    private List<AccessRule> granted = List.of();

    ProgramNode(String mode, Path folder) throws IOException, InterruptedException {
        this.enforcing = mode.equals("on");
        var home = Files.createTempDirectory(folder, "node");
        var adminToken = UUID.randomUUID().toString();
        var builder =
                Run.weirlogBuilder("dev", "--data-dir", home.resolve("data").toString(), "--port", "0");
        builder.environment().put("WEIRLOG_HTTP_PORT", Integer.toString(httpPort));
        builder.environment().put("WEIRLOG_SCHEMAS_PORT", Integer.toString(schemasPort));
        if (enforcing) {
            var file = Files.writeString(home.resolve("admin-token"), adminToken);
            builder.environment().put("WEIRLOG_AUTH_MODE", mode);
            builder.environment().put("WEIRLOG_AUTH_ADMIN_TOKEN_FILE", file.toString());
        }
        if (RELEASE.isKeptAnew() || Boolean.getBoolean("weirlog.released.node")) {
            builder.command().addAll(0, RELEASE.prefix());
        }
        process = Run.of(builder);
        try {
            address = process.awaitReady();
            admin = WeirlogClient.builder().bootstrap(address).token(adminToken).build();
            token = admin.admin()
                    .access()
                    .createToken(USER, Duration.ofHours(1), "")
                    .text();
        } catch (RuntimeException | AssertionError | InterruptedException e) {
            process.close();
            throw e;
        }
    }

    boolean isEnforcing() {
        return enforcing;
    }

    /// Returns whether its answers are written to the kept files. The node that enforces rights must repeat them.
    boolean isRecording() {
        return RELEASE.isKeptAnew() && !enforcing;
    }

    /// Replaces the rights of the previous program by those of this one.
    void grant(String program) throws IOException {
        if (!enforcing) {
            return;
        }
        var rules = Files.readAllLines(RELEASE.kept().resolve("rights.txt")).stream()
                .map(line -> line.split(" +", -1))
                .filter(row -> row[0].equals(program))
                .flatMap(ProgramNode::rules)
                .toList();
        assertFalse(rules.isEmpty(), "rights.txt has no row for " + program);
        if (!granted.isEmpty()) {
            admin.admin().access().alterRules(granted, List.of(), false);
        }
        admin.admin().access().alterRules(List.of(), rules, false);
        granted = rules;
    }

    /// @param row the program, its user, a resource's type and name, and the operations
    private static Stream<AccessRule> rules(String[] row) {
        return Arrays.stream(row, 4, row.length)
                .map(operation -> AccessRule.allow(
                        row[1], AccessOperation.valueOf(operation), ResourceType.valueOf(row[2]), row[3]));
    }

    void create(String topic) {
        admin.admin().createTopic(NewTopic.named(topic).withPartitions(1));
    }

    /// Starts a program with this node's address and the token in its environment.
    Run start(ProcessBuilder program) {
        program.environment().put("WEIRLOG_BOOTSTRAP_SERVER", address);
        program.environment().put("WEIRLOG_TOKEN", token);
        return Run.of(program);
    }

    /// Runs a program, which has to succeed, and returns its output.
    List<String> run(ProcessBuilder program) throws InterruptedException {
        try (var run = start(program)) {
            return run.success();
        }
    }

    @Override
    public void close() {
        try (process) {
            admin.close();
        }
    }

    @Override
    public String toString() {
        return enforcing ? "with the least rights" : "with auth.mode=off";
    }
}
