package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The example clients and two tools for the shell log in by a token and by a password, at a node with `auth.mode=on`.
@Tag("side-by-side")
@Tag("long")
class ExamplesLoginTest {
    private static final String HOST = "127.82." + ProcessHandle.current().pid() % 250 + ".1";
    private static final String ADMIN_TOKEN = "a-token-that-nobody-can-guess-".repeat(2);
    private static final String PASSWORD = "secret";
    private static final long BUILD_SECONDS = 300;

    @AutoClose
    private static ServerProcesses node;

    @AutoClose
    private static WeirlogClient admin;

    private static String token;
    private static Path passwordFile;
    private static Path wrongPasswordFile;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var adminToken = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        passwordFile = Files.writeString(folder.resolve("password"), PASSWORD + "\n");
        wrongPasswordFile = Files.writeString(folder.resolve("wrong-password"), "wrong\n");
        node = new ServerProcesses(
                folder,
                1,
                _ -> HOST,
                _ -> List.of(),
                List.of(
                        "http.port=7180",
                        "http.records.enable=true",
                        "auth.mode=on",
                        "auth.admin.token.file=" + adminToken));
        node.startAll();
        admin = WeirlogClient.builder()
                .bootstrap(node.address(1))
                .token(ADMIN_TOKEN)
                .build();
        var access = admin.admin().access();
        access.createUser("ann", PASSWORD.toCharArray());
        token = access.createToken("ann", Duration.ofHours(1), "").text();
        access.alterRules(
                List.of(),
                List.of(
                        AccessRule.allow("ann", AccessOperation.ALL, ResourceType.TOPIC, "lines-*"),
                        AccessRule.allow("ann", AccessOperation.ALL, ResourceType.TOPIC, "first")),
                false);
    }

    /// What goes before a command, by the way to log in.
    private static Map<String, String> logins() {
        return Map.of(
                "token", "WEIRLOG_TOKEN=" + token + " ",
                "password", "WEIRLOG_USER=ann WEIRLOG_PASSWORD_FILE=" + passwordFile + " ");
    }

    private static Run run(String folder, String command) {
        return Run.shell(command, Repository.EXAMPLES.resolve(folder));
    }

    private static void writesAndReads(String folder, String client, String write, String read)
            throws InterruptedException {
        for (var login : logins().entrySet()) {
            var topic = "lines-" + folder + "-" + login.getKey();
            admin.admin().createTopic(new NewTopic(topic, 1, 1, Map.of()));
            var place = " " + node.address(1) + " " + topic;
            try (var writing = run(folder, "echo first | " + login.getValue() + client + " " + write + place)) {
                assertEquals(List.of("1 records appended"), writing.success());
            }
            try (var reading = run(folder, login.getValue() + client + " " + read + place)) {
                assertEquals(List.of("first"), reading.success());
            }
            try (var nobody = run(folder, client + " " + read + place)) {
                assertEquals(1, nobody.exitCode(), nobody::output);
                assertTrue(nobody.output().contains("UNAUTHENTICATED"), nobody::output);
            }
        }
    }

    @Test
    @Needs({Tool.PYTHON_GRPC, Tool.PYTHON_PROTOC})
    void python() throws InterruptedException {
        var python = "/usr/bin/python3 ";
        writesAndReads("python", python + "weirlog_client.py", "append", "fetch");
    }

    @Test
    @Needs(Tool.NODE_GRPC)
    void node() throws InterruptedException {
        writesAndReads("node", "node weirlog-client.js", "produce", "consume");
    }

    /// Over single calls (`produce`, `since`) and over a stream (`survive`).
    private static void tourLogsIn(String folder, String build) throws InterruptedException {
        try (var building = run(folder, build)) {
            building.success(BUILD_SECONDS);
        }
        for (var login : logins().entrySet()) {
            var topic = "lines-" + folder + "-" + login.getKey();
            admin.admin().createTopic(new NewTopic(topic, 1, 1, Map.of()));
            var tour = login.getValue() + "target/tour ";
            var place = " " + node.address(1) + " " + topic;
            try (var writing = run(folder, "echo first | " + tour + "produce" + place)) {
                assertEquals(List.of("0"), writing.success());
            }
            try (var reading = run(folder, tour + "since" + place + " 0")) {
                assertEquals(List.of("0\tfirst"), reading.success());
            }
            try (var survivor = run(folder, tour + "survive" + place + " 10")) {
                assertEquals(List.of("10 records written and read back once and in order"), survivor.success());
            }
        }
        tourIsRefused(folder, "", "NOT_LOGGED_IN");
        tourIsRefused(folder, "WEIRLOG_USER=ann WEIRLOG_PASSWORD_FILE=" + wrongPasswordFile + " ", "LOGIN_REFUSED");
    }

    private static void tourIsRefused(String folder, String login, String reason) throws InterruptedException {
        var place = " " + node.address(1) + " lines-" + folder + "-password";
        for (var program : List.of("since", "survive")) {
            try (var refused = run(folder, login + "target/tour " + program + place + " 1")) {
                assertEquals(1, refused.exitCode(), refused::output);
                assertTrue(refused.output().contains(reason), refused::output);
            }
        }
    }

    /// Shares the program with [ExamplesTest]: `build` takes a lock, and compiles only what has changed.
    @Test
    @Needs(Tool.CPP_GRPC)
    void cpp() throws InterruptedException {
        tourLogsIn("cpp", "./build tour.cc");
    }

    /// [ExamplesTest] builds it as its readers do.
    @Test
    void java() throws InterruptedException {
        var command = System.getProperty("java.home") + "/bin/java --class-path '"
                + Repository.ROOT.resolve("deploy/target/weirlog/lib") + "/*' src/main/java/First.java "
                + node.address(1);
        var written = 0;
        for (var login : logins().values()) {
            try (var first = run("java", login + command)) {
                first.success();
                first.line(("written to first-0@" + written)::equals);
                first.line((written + " two books")::equals);
            }
            written++;
        }
    }

    @Test
    @Needs(Tool.GRPCURL)
    void grpcurl() throws InterruptedException {
        var call = " " + node.address(1) + " weirlog.v1.AdminService/ListTopics";
        try (var listing = run("", "grpcurl -plaintext -H 'authorization: Bearer " + token + "'" + call)) {
            listing.success();
        }
        try (var nobody = run("", "grpcurl -plaintext -H 'authorization: Bearer unknown'" + call)) {
            assertTrue(nobody.exitCode() != 0);
            assertTrue(nobody.output().contains("Unauthenticated"), nobody::output);
        }
    }

    @Test
    @Needs(Tool.CURL)
    void curl() throws InterruptedException {
        var url = " http://" + HOST + ":7180/v1/topics";
        for (var login : List.of("-H 'Authorization: Bearer " + token + "'", "-u ann:" + PASSWORD)) {
            try (var listing = run("", "curl -s --fail-with-body " + login + url)) {
                listing.success();
            }
        }
        try (var nobody = run("", "curl -s --fail-with-body" + url)) {
            assertTrue(nobody.exitCode() != 0);
            assertTrue(nobody.output().contains("UNAUTHENTICATED"), nobody::output);
        }
    }
}
