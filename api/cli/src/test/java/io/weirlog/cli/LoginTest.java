package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.support.LoginOption;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The commands and the Java client at a cluster that asks who they are.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class LoginTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    private Path adminToken;
    private Path password;
    private final AtomicInteger shown = new AtomicInteger();
    private volatile String token = "";

    @BeforeAll
    void start() throws Exception {
        adminToken = Files.writeString(folder.resolve("admin-token"), "0123456789abcdef0123456789abcdef\n");
        password = Files.writeString(folder.resolve("password"), "Bleistift-ü\n");
        node = NodeSetup.in(folder.resolve("data"))
                .with(SecurityKeys.AUTH_MODE, "on")
                .with(SecurityKeys.AUTH_ADMIN_TOKEN_FILE, adminToken.toString())
                .start();
        done("user add ann --password-file " + password, "--token-file", adminToken.toString());
        done("topic create orders", "--token-file", adminToken.toString());
        done("acl add ann --read orders --write orders --group shop", "--token-file", adminToken.toString());
    }

    private Console run(String line, String... login) {
        return answering("", line, login);
    }

    private Console answering(String input, String line, String... login) {
        var arguments = new ArrayList<>(Arrays.asList(line.split(" ")));
        arguments.addAll(List.of("--bootstrap-server", node.clientAddress()));
        arguments.addAll(Arrays.asList(login));
        return Console.runWithInput(input, arguments.toArray(String[]::new));
    }

    private List<String> done(String line, String... login) {
        return run(line, login).succeeded().lines();
    }

    private void fails(String message, String line, String... login) {
        var console = run(line, login);
        assertTrue(console.code() != 0, line);
        assertTrue(console.err().contains(message), console.err());
    }

    @Test
    void commandsLogIn() throws Exception {
        fails("this needs a login", "topic list");
        assertTrue(String.join("\n", done("topic list", "--login", "ann", "--login-password-file", password.toString()))
                .contains("orders"));
        var wrong = Files.writeString(folder.resolve("wrong"), "pencil\n").toString();
        fails(
                "the password is wrong, or there is no such user",
                "topic list",
                "--login",
                "ann",
                "--login-password-file",
                wrong);
        fails(
                "the password is wrong, or there is no such user",
                "topic list",
                "--login",
                "bob",
                "--login-password-file",
                wrong);
        fails("is unknown, has expired, or was revoked", "topic list", "--token", "weirlog_x");
        fails(
                "'ann' has no right to CREATE topic payments: 'weirlog acl explain' shows",
                "topic create payments",
                "--login",
                "ann",
                "--login-password-file",
                password.toString());
    }

    /// Files differ by what editors make of them, and the password in them does not.
    @Test
    void aPasswordIsTheSameFromWhicheverFileItComes() throws Exception {
        var marked = Files.writeString(folder.resolve("marked"), "\uFEFF  two blanks \r\nmore")
                .toString();
        var plain = Files.writeString(folder.resolve("plain"), "  two blanks ").toString();
        done("user add eve --password-file " + marked, "--token-file", adminToken.toString());
        done("topic list", "--login", "eve", "--login-password-file", plain);
        done("topic list", "--login", "eve", "--login-password-file", marked);
        var empty = Files.writeString(folder.resolve("empty"), "\n").toString();
        fails(empty + " is empty", "topic list", "--login", "eve", "--login-password-file", empty);
        fails("there is no terminal for the password prompt", "topic list", "--login", "eve");
    }

    @Test
    void whoDeletesThemselvesIsToldThatItIsDone() throws Exception {
        var file = Files.writeString(folder.resolve("op"), "pencil").toString();
        done("user add op --password-file " + file, "--token-file", adminToken.toString());
        done("acl add op --operation alter:cluster", "--token-file", adminToken.toString());
        assertEquals(
                new Console(
                        0,
                        "deleted user op; access rules that remain for that name: 1\n",
                        "weirlog: User op is your own account.\n"),
                run("user delete op", "--login", "op", "--login-password-file", file));
    }

    /// The login of a new user who may change rules, and nothing else.
    private String[] operator(String name) {
        done("acl add " + name + " --operation alter:cluster", "--token-file", adminToken.toString());
        var created = done("token create " + name + " --expires-in 1h", "--token-file", adminToken.toString());
        return new String[] {"--token", created.getFirst()};
    }

    @Test
    void aChangeThatLocksItsAuthorOutNeedsAYes() {
        var login = operator("olga");
        var question = "You will lose the right to change access rules. Continue? [y/N] ";
        var remove = "acl remove olga --operation alter:cluster";
        for (var line : List.of(remove, "acl add olga --deny --operation all:cluster")) {
            for (var answer : List.of("", "\n", "no\n")) {
                assertEquals(
                        new Console(1, "", question + "weirlog: nothing was changed: answer yes, or use --yes\n"),
                        answering(answer, line, login));
            }
        }
        assertEquals("", run("acl add olga --group harmless", login).err());
        var confirmed = answering("y\n", remove, login).succeeded();
        assertEquals(question, confirmed.err());
        fails("'olga' has no right to ALTER", "acl add olga --operation alter:cluster", login);
    }

    @Test
    void deletingOneselfNeedsAYesIfTheRightComesFromARole() {
        var admin = new String[] {"--token-file", adminToken.toString()};
        done("role create keepers", admin);
        done("acl add --role keepers --operation alter:cluster", admin);
        done("role grant keepers rita", admin);
        var token = done("token create rita --expires-in 1h", admin).getFirst();
        fails("nothing was changed", "user delete rita", "--token", token);
        assertEquals(List.of("deleted user rita"), done("user delete rita --yes", "--token", token));
    }

    @Test
    void theOptionYesSkipsTheQuestion() {
        var login = operator("otto");
        var forced = run("acl add otto --deny --operation alter:cluster --yes", login)
                .succeeded();
        assertEquals("", forced.err());
        fails("'otto' has no right to ALTER", "acl add otto --group shop", login);
    }

    @Test
    void addingARuleDoesNotRevealAHiddenTopic() {
        var login = operator("oscar");
        var hidden = run("acl add tom --read orders", login);
        var missing = run("acl add tom --read absent", login);
        assertEquals(0, hidden.code(), hidden.err());
        assertTrue(hidden.err().contains("'orders' matches no topic that is visible to you"), hidden.err());
        assertEquals(hidden.err().replace("orders", "absent"), missing.err());
        assertEquals("", run("acl add oscar --read orders", login).err());
    }

    @Test
    void superUsersNeedNoRules() {
        var login = new String[] {"--token-file", adminToken.toString()};
        assertEquals(
                List.of("allowed: admin is a super user (auth.super.users)"),
                done("acl explain admin --write orders", login));
        assertEquals(
                List.of("Allowed: admin is a super user (auth.super.users).", "no problems found"),
                done("explain user admin --write orders", login));
        done("acl add admin --operation alter:cluster", login);
        // They can change rules afterwards, so nobody asks whether they mean it.
        done("acl remove admin --all", login);
    }

    /// As a shell makes one of `--token-file <(command)`.
    @Test
    void aTokenMayComeThroughAPipe() throws Exception {
        var pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        var writer = Thread.startVirtualThread(() -> {
            try {
                Files.writeString(pipe, "0123456789abcdef0123456789abcdef\n", StandardOpenOption.WRITE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        done("user list", "--token-file", pipe.toString());
        writer.join();
    }

    @Test
    void optionsCountMoreThanVariables() throws Exception {
        var environment = Map.of("WEIRLOG_USER", "nobody", "WEIRLOG_PASSWORD_FILE", password.toString());
        var option = new LoginOption();
        new CommandLine(option)
                .parseArgs("--token", Files.readString(adminToken).strip());
        var builder = WeirlogClient.builder().bootstrap(node.clientAddress());
        option.addTo(builder, environment);
        try (var client = builder.build()) {
            assertTrue(client.admin().access().listUsers().stream()
                    .anyMatch(user -> user.name().equals("ann")));
        }
    }

    /// The chart gives the same secret to the node as a file, and to commands as that file or as a variable.
    @Test
    void aVariableMayNameTheTokensFileOrHoldItAsItIs() throws Exception {
        for (var variable : List.of(
                Map.of("WEIRLOG_TOKEN", Files.readString(adminToken), "WEIRLOG_TOKEN_FILE", "/not/there"),
                Map.of("WEIRLOG_TOKEN_FILE", adminToken.toString()))) {
            var builder = WeirlogClient.builder().bootstrap(node.clientAddress());
            new LoginOption().addTo(builder, variable);
            try (var client = builder.build()) {
                assertTrue(client.admin().access().listUsers().stream()
                        .anyMatch(user -> user.name().equals("ann")));
            }
        }
    }

    /// An open stream ends when its token does, and the next one shows the new token.
    @Test
    @Tag("slow")
    void aProducerGoesOnWithARenewedToken() throws Exception {
        try (var admin = WeirlogClient.builder()
                        .bootstrap(node.clientAddress())
                        .token(Files.readString(adminToken).strip())
                        .build();
                var client = WeirlogClient.builder()
                        .bootstrap(node.clientAddress())
                        .token(this::shown)
                        .build();
                var producer = client.producer()) {
            var access = admin.admin().access();
            var first = access.createToken("ann", Duration.ofHours(1), "");
            var second = access.createToken("ann", Duration.ofHours(1), "");
            token = first.text();
            producer.send(ProducerRecord.of("orders", "before")).join();
            token = second.text();
            int shownBefore = shown.get();
            access.revokeToken(first.listing().id());
            // The broker looks at open streams every second.
            await("the stream with the revoked token ends", () -> {
                producer.send(ProducerRecord.of("orders", "meanwhile")).join();
                return shown.get() > shownBefore;
            });
            producer.send(ProducerRecord.of("orders", "after")).join();
        }
    }

    private String shown() {
        shown.incrementAndGet();
        return token;
    }

    private WeirlogClient ann() {
        return WeirlogClient.builder()
                .bootstrap(node.clientAddress())
                .login("ann", "Bleistift-ü".toCharArray())
                .build();
    }

    @Test
    @Tag("slow")
    void aCommitThatTheEndOfALoginPreventsFailsAndTheMemberGoesOn() throws Exception {
        var builder = WeirlogClient.builder().bootstrap(node.clientAddress());
        var current = new AtomicReference<String>("");
        try (var admin = builder.token(Files.readString(adminToken).strip()).build();
                var client = builder.token(current::get).build()) {
            admin.admin().createTopic(NewTopic.named("shifts").withPartitions(1));
            admin.producer().send("shifts", "night").join();
            done("acl add nurse --read shifts --group ward", "--token-file", adminToken.toString());
            var access = admin.admin().access();
            var first = access.createToken("nurse", Duration.ofHours(1), "");
            current.set(first.text());
            var options = GroupOptions.builder("ward").topic("shifts").manualCommits();
            try (var member = client.groupConsumer(options.build())) {
                await(
                        "the record comes",
                        () -> !member.poll(Duration.ofSeconds(1)).isEmpty());
                current.set(access.createToken("nurse", Duration.ofHours(1), "").text());
                access.revokeToken(first.listing().id());
                await(
                        "the stream ends",
                        () -> admin.groups().describe("ward").members().isEmpty());
                var refused = assertThrows(WeirlogException.class, member::commit);
                assertEquals(ErrorReason.ERROR_REASON_PARTITION_NOT_OWNED, refused.reason());
                await(
                        "it comes again",
                        () -> !member.poll(Duration.ofSeconds(1)).isEmpty());
                member.commit();
            }
            assertEquals(
                    1,
                    admin.groups().committed("ward").values().iterator().next().nextOffset());
        }
    }

    @Test
    void aProducerLogsInByItself() throws Exception {
        try (var client = ann();
                var producer = client.producer()) {
            var sent = producer.send(ProducerRecord.of("orders", "one")).join();
            assertTrue(sent.offset().isPresent());
            var refused =
                    assertThrows(WeirlogException.class, () -> client.admin().deleteTopic("orders"));
            assertEquals(ErrorReason.ERROR_REASON_NOT_ALLOWED, refused.reason());
        }
    }
}
