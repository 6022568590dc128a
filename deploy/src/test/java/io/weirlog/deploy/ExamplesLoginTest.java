package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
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

/// The Java example and two tools for the shell log in by a token and by a password, at a node with `auth.mode=on`.
@Tag("side-by-side")
@Tag("long")
class ExamplesLoginTest {
    private static final String HOST = "127.82." + ProcessHandle.current().pid() % 250 + ".1";
    private static final String ADMIN_TOKEN = "a-token-that-nobody-can-guess-".repeat(2);
    private static final String PASSWORD = "secret";

    @AutoClose
    private static ServerProcesses node;

    @AutoClose
    private static WeirlogClient admin;

    private static String token;
    private static Path passwordFile;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var adminToken = Files.writeString(folder.resolve("admin-token"), ADMIN_TOKEN);
        passwordFile = Files.writeString(folder.resolve("password"), PASSWORD + "\n");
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
                List.of(), List.of(AccessRule.allow("ann", AccessOperation.ALL, ResourceType.TOPIC, "first")), false);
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
