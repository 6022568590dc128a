package io.weirlog.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The tests share one node, so each uses names of its own.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@SuppressWarnings("NullAway.Init") // JUnit starts the node.
class ApplyCommandTest {
    private static final String ORDER = "{\"type\": \"record\", \"name\": \"Order\", \"fields\": [%s]}";
    private static final String ID = "{\"name\": \"id\", \"type\": \"long\"}";

    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        node = start("first");
    }

    private static TestNode start(String name) throws Exception {
        return NodeSetup.secured(Files.createDirectory(folder.resolve(name)), "on")
                .withSchemas()
                .start();
    }

    private static Console run(TestNode at, String token, String line) {
        var arguments = new ArrayList<>(List.of("-b", at.clientAddress(), "--token", token));
        arguments.addAll(List.of(line.split(" ")));
        return Console.runWithInput("one\n", arguments.toArray(String[]::new));
    }

    private Console run(String line) {
        return run(node, NodeSetup.ADMIN_TOKEN, line);
    }

    private static Path write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text);
    }

    private static String token(String name) throws IOException {
        var text = name.replace('/', '-') + "-0123456789abcdef0123456789abcdef";
        write(name, text + "\n");
        return text;
    }

    private Console apply(String options, String text) throws IOException {
        return run("apply " + write("cluster.yaml", text) + " " + options);
    }

    /// Applies a file, and makes sure that nothing differs afterwards.
    private List<String> applied(String text) throws IOException {
        var lines = apply("", text).succeeded().lines();
        assertEquals(new Console(0, "", "made 0 changes\n"), apply("", text));
        return lines;
    }

    private static List<String> faults(Console result) {
        assertEquals(2, result.code(), result::toString);
        assertEquals("", result.out());
        return result.err()
                .lines()
                .filter(line -> line.contains("cluster.yaml:"))
                .map(line -> line.replaceFirst(".*?cluster.yaml:", "").replace(folder + "/", ""))
                .toList();
    }

    @Test
    void theFileOfTheGuideAppliesAndItsChangesTakeEffect() throws Exception {
        var example = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/guides/declare.md")));
        assertTrue(example.find());
        var token = token("secrets/shop.token");
        write("order.avsc", ORDER.formatted(ID));
        var first = apply("", example.group(1)).succeeded();
        assertFalse(first.toString().contains(token));
        assertEquals(List.of(), applied(example.group(1)));
        run(node, token, "produce shop-orders").succeeded();

        var changed = example.group(1)
                .replace("partitions: 6", "partitions: 8")
                .replace("30d", "60d")
                .replace("max-attempts: 9", "max-attempts: 4")
                .replace("read: ['shop-*']", "read: [shop-orders]")
                .replace("{write: 10MiB}", "{connections: 70}");
        var expected = List.of(
                "topic shop-orders: partitions 6 -> 8",
                "topic shop-orders: retention.ms 30d -> 60d",
                "queue shop-mail: max-attempts 9 -> 4",
                "role shop-team: add the rule that role shop-team may read topic shop-orders",
                "role shop-team: remove the rule that role shop-team may read topic shop-*",
                "user shop: quota connections none -> 70",
                "user shop: quota write 10MiB -> none");
        var check = apply("--check", changed);
        assertEquals(1, check.code());
        assertEquals(expected, check.lines());
        assertEquals(expected, apply("--dry-run", changed).succeeded().lines());
        assertEquals(expected, applied(changed));

        run("acl add shop --read payroll").succeeded();
        assertEquals(
                List.of("user shop: remove the rule that shop may read topic payroll"),
                apply("--check", changed).lines());
        applied("users: {shop: {}}");
        assertEquals(1, run(node, token, "user whoami").code());
        assertFalse(run("apply --export").succeeded().out().contains("\n  shop:"));
    }

    @Test
    void anExportAppliesToAnEmptyClusterAndExportsAlike() throws Exception {
        var token = token("export.token");
        run("queue create jobs --no-jitter --max-crashes 0 --dead-topic=").succeeded();
        applied("""
                topics:
                  '007': {partitions: '2', config: {cleanup.policy: 'compact,delete', segment.bytes: 64MiB}}
                  'no': {config: {retention.ms: -1, min.cleanable.dirty.ratio: 0.30}}
                queues:
                  both: {topic: ['007=5', 'no'], order-by-key: true, hold: false, jitter: false, lease: 90s, from: latest}
                schemas:
                  a-outer:
                    format: avro
                    text: '{"type": "record", "name": "Outer", "fields": [{"name": "in", "type": "Inner"}]}'
                    reference: Inner=z-inner
                  z-inner: {format: avro, text: '{"type": "record", "name": "Inner", "fields": []}', level: none}
                  proto: {format: protobuf, text: 'syntax = "proto3"; message A { int32 b = 1; }'}
                roles:
                  empty: {}
                  Ann’s team: {}
                  '“quoted”': {}
                  'CN=a: b': &rights {operation: ['describe:cluster', 'all:group:a:b*'], transactional-id: '-x'}
                users:
                  '*': {read: 'no', quota: {requests: 100000.5}}
                  ann:
                    <<: *rights
                    roles: [empty, 'CN=a: b']
                    token-files: export.token
                    rules: [{deny: true, write: '*'}, {host: 10.0.0.1/32, read: a}, {host: '::1', deny: true, read: b}]
                quotas:
                  'ann-*': {user: ann, schemas: 1MB}
                  'common/*': {schemas: 1MB}
                """);
        var exported = run("apply --export").succeeded();
        assertEquals("", exported.err());
        assertFalse(exported.out().contains(token));
        assertTrue(exported.out().contains("- 007=5"), exported::out);
        assertEquals(List.of(), applied(exported.out()));
        run(node, token, "user whoami").succeeded();
        try (var empty = start("empty")) {
            run(empty, NodeSetup.ADMIN_TOKEN, "apply " + folder.resolve("cluster.yaml"))
                    .succeeded();
            assertEquals(exported, run(empty, NodeSetup.ADMIN_TOKEN, "apply --export"));
        }
    }

    @Test
    void oneRunNamesEveryFaultOfTheFileWithItsLine() throws Exception {
        write("short.token", "hunter2");
        token("shared.token");
        var text = """
                topics:
                  fine: {}
                  bad/name: {}
                  one:
                    partitons: 3
                    replication-factor: many
                    config:
                      retention.ms: soon
                      retension.bytes: 1
                  fine: {}
                queues:
                  work:
                    max-attempts: 0
                    lease: 30
                users:
                  bob:
                    read:
                      - orders
                      - '*-eu'
                      - “orders”
                    role: admins
                    token-files: [missing.token, short.token, shared.token]
                    quota: {stored: 1GB}
                  eve: {token-files: shared.token}
                  nobody:
                quotas:
                  shop: {partitions: 0}
                schemas:
                  none: {level: strict}
                topic: {}
                """;
        var result = apply("", text);
        assertEquals(
                "3 5 6 8 9 10 13 14 19 20 21 22 22 23 24 25 27 27 29 29 30",
                String.join(
                        " ",
                        faults(result).stream()
                                .map(fault -> fault.split(":", 2)[0])
                                .toList()),
                result::err);
        assertTrue(faults(result).contains("5: topics.one.partitons: is an unknown key; did you mean partitions?"));
        assertFalse(result.err().contains("hunter2"));
        assertEquals(1, run("topic describe fine").code());
        assertEquals(
                result,
                Console.run("apply", "--offline", folder.resolve("cluster.yaml").toString()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "topics:\\n\\ta: {}            | 2: not YAML: found character '\\t(TAB)'",
                "users:\\n  a: {read: [*]}     | ; quote a value that begins with *",
                "topics:\\n  a: {partitions:6} | 2: topics.a.partitions:6: is an unknown key",
                "topics:\\n  a:\\n   partitions:6 | 2: topics.a: must consist of `key: value`",
                "topics: {a: {}}\\n---\\ntopics: {a: {}} | 3: topics.a: is given twice, first at cluster.yaml:1",
                "topics: {a: {partitions: 1, partitions: 2}} | 1: topics.a.partitions: is given twice",
                "topics: {a: {partitions: [1]}} | 1: topics.a.partitions: must be a single value",
                "topics: {a: {config: {mirror: x}}} | only Weirlog's tools set",
                "topics:\\n  a:\\n    partitions:\u00a06\\n    config: {} | 3: has the character U+00A0",
                "topics: &a {<<: *a, b: 1}     | 1: not YAML: an anchor contains itself",
                "users: {a: {read: !env TOPIC}} | 1: not YAML: unknown tag !env",
                "topics: {<<: {a: {}}, b: {}, b: {}} | 1: topics.b: is given twice",
                "topics: {a: {partitions: 1e3}} | 1: topics.a.partitions: ",
                "users: {a: {deny: yes}}       | 1: users.a.deny: must be true or false"
            })
    void aMistakeNamesItsCause(String text, String cause) throws Exception {
        var faults = faults(apply("--offline", text.replace("\\n", "\n").replace("\\t", "\t")));
        assertTrue(faults.getFirst().contains(cause), faults::toString);
    }

    @Test
    void aFileFromWindowsMeansTheSame() throws Exception {
        applied("topics:\n  saved: {partitions: 2}\n");
        for (var encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            var file = Files.writeString(
                    folder.resolve("saved.yaml"), "\uFEFFtopics:\r\n  saved: {partitions: \"3\"}\r\n", encoding);
            assertEquals(
                    List.of("topic saved: partitions 2 -> 3"),
                    run("apply --check " + file).lines());
        }
    }

    @Test
    void whatTheClusterWouldRefuseOrLoseStopsAllChanges() throws Exception {
        write("kept.avsc", ORDER.formatted(ID));
        applied("""
                topics: {kept: {partitions: 2}, kept-full: {}, kept-empty: {}}
                schemas: {kept-value: {file: kept.avsc, level: none}}
                quotas: {'kept*': {partitions: 4}}
                """);
        run("produce kept-full").succeeded();
        write("kept.avsc", ORDER.formatted(ID.replace("long", "boolean")));
        var result = apply("", """
                topics:
                  untouched: {}
                  kept:
                    partitions: 1
                    replication-factor: 2
                  kept-full: {config: {cleanup.policy: compact}}
                  kept-empty: {config: {retention.ms: 1h}}
                  wide: {replication-factor: 3}
                  kept-more: {}
                queues: {orphan: {topic: absent}}
                schemas:
                  kept-value: {file: kept.avsc, level: full}
                  broken: {format: avro, text: '{'}
                users: {carl: {roles: [absent]}}
                """);
        assertEquals(
                List.of("4", "5", "6", "7", "8", "9", "10", "12", "13", "14"),
                faults(result).stream()
                        .map(fault -> fault.split(":", 2)[0])
                        .distinct()
                        .toList(),
                result::err);
        assertTrue(result.err().contains("weirlog topic alter kept -r 2"), result::err);
        assertTrue(result.err().contains("among 1 of the 1 records of topic kept-full"), result::err);
        assertEquals(1, run("topic describe untouched").code());

        var grown = "topics: {kept-more: {}, kept-most: {}}\nquotas: {'kept*': {partitions: %s}}";
        assertEquals(
                List.of("2: quotas.kept*.partitions: these topics would have 6 partitions"),
                faults(apply("", grown.formatted(5))));
        applied(grown.formatted(6));
        applied("topics: {kept-empty: {config: {retention.ms: 1h}, may-delete-records: true}}");
        applied("schemas: {kept-value: {file: kept.avsc, level: none}}");
    }

    @Test
    void aLoginOrQuotaThatTheClusterRefusesStopsAllChanges() throws Exception {
        token("reserved.token");
        write("plain.password", "Bleistift\n");
        write("tab.password", "Blei\tstift\n");
        var result = apply("", """
                topics: {unmade: {}}
                users:
                  ANONYMOUS: {token-files: reserved.token}
                  'with:colon': {password-file: plain.password}
                  tabbed: {password-file: tab.password}
                quotas: {'a/*': {schemas: 1MB, partitions: 1}}
                """);
        assertEquals(4, faults(result).size(), result::err);
        assertFalse(result.err().contains("stift"));
        assertEquals(1, run("topic describe unmade").code());
    }

    @Test
    void aCheckNamesAllDriftEvenIfSomeCannotBeUndone() throws Exception {
        run("topic create drifted -p 2 -c retention.ms=9d").succeeded();
        var check = apply("--check", "topics: {drifted: {partitions: 1, config: {retention.ms: 8d}}}");
        assertEquals(1, check.code());
        assertEquals(List.of("topic drifted: retention.ms 9d -> 8d"), check.lines());
        assertTrue(check.err().contains("topics.drifted.partitions: the topic has 2"), check::err);
        assertEquals(
                List.of("topic drifted: cleanup.policy none -> delete"),
                applied("topics: {drifted: {config: {cleanup.policy: delete}}}"));
    }

    @Test
    void aTokenIsReplacedWithoutAFailedWrite() throws Exception {
        var file = "topics: {till: {}}\nusers: {till: {write: till, token-files: [%s]}}";
        var old = token("old.token");
        var next = token("next.token");
        applied(file.formatted("old.token"));
        var byHand = run("token create till").succeeded().out().strip();
        applied(file.formatted("old.token, next.token"));
        run(node, old, "produce till").succeeded();
        run(node, next, "produce till").succeeded();
        assertEquals(
                List.of(),
                apply("--skip-secrets", file.formatted("missing.token"))
                        .succeeded()
                        .lines());

        var revoked = applied(file.formatted("next.token"));
        assertTrue(
                revoked.size() == 1 && revoked.getFirst().startsWith("user till: revoke the token "),
                revoked::toString);
        assertEquals(1, run(node, old, "user whoami").code());
        run(node, next, "produce till").succeeded();
        run(node, byHand, "produce till").succeeded();

        write("hand.token", byHand);
        var listed = apply("", file.formatted("next.token, hand.token")).succeeded();
        assertTrue(listed.err().contains("was created by hand"), listed::err);
        assertEquals(
                List.of("1: users.thief.token-files: this token belongs to the user till"),
                faults(apply("", "users: {thief: {token-files: next.token}}")));
    }

    /// The second change could not be made if the first had taken the old token or the old right away too early.
    @Test
    void theCallerCanReplaceItsOwnTokenAndRights() throws Exception {
        var old = token("deploy-old.token");
        var next = token("deploy-next.token");
        applied("users: {deploy: {operation: 'all:cluster', token-files: deploy-old.token}}");
        var file = write("deploy.yaml", """
                roles: {deployers: {operation: 'all:cluster'}}
                users: {deploy: {roles: deployers, token-files: deploy-next.token}}
                """);
        run(node, old, "apply " + file).succeeded();
        run(node, next, "apply --check " + file).succeeded();
        for (var lockout :
                List.of("roles: {deployers: {}}", "users: {deploy: {}}", "users: {deploy: {roles: deployers}}")) {
            assertEquals(
                    1,
                    faults(run(node, next, "apply " + write("cluster.yaml", lockout)))
                            .size());
        }
        run(node, next, "apply --check " + file).succeeded();
    }

    @Test
    void aPasswordChangesOnlyWithItsFile() throws Exception {
        var file = "users: {kafka: {password-file: password}}";
        var password = write("password", "Bleistift\n");
        assertEquals(List.of("user kafka: set a password"), applied(file));
        write("password", "Kugelschreiber\n");
        assertEquals(List.of("user kafka: change the password"), applied(file));
        Console.run(
                        "user",
                        "whoami",
                        "-b",
                        node.clientAddress(),
                        "--login",
                        "kafka",
                        "--login-password-file",
                        password.toString())
                .succeeded();
    }

    @Test
    void aTeamNeedsOnlyRightsOnItsTopicsAndAnAuditorOnlyLooks() throws Exception {
        var team = token("team.token");
        var auditor = token("auditor.token");
        applied("""
                users:
                  team: {operation: 'all:topic:team-*', token-files: team.token}
                  auditor: {operation: ['describe:topic:*', 'describe-configs:topic:*'], token-files: auditor.token}
                """);
        var file = write("cluster.yaml", "topics: {team-a: {}}");
        assertEquals(
                List.of("topic team-a: create"),
                run(node, auditor, "apply --check " + file).lines());
        assertEquals(1, faults(run(node, auditor, "apply " + file)).size());
        run(node, team, "apply " + file).succeeded();
        var exported = run(node, team, "apply --export").succeeded();
        assertTrue(
                exported.out().contains("team-a:") && exported.err().contains("left out the users"),
                exported::toString);
    }

    @Test
    void completionKnowsTheNamesOfTheCluster() throws Exception {
        applied("topics: {tab-a: {}, tab-b: {}}\nqueues: {'tab $(q)': {topic: tab-a, dead-topic: ''}}");
        run("group seek tab-group --topic tab-a --to earliest --yes").succeeded();
        var start = "weirlog -b " + node.clientAddress() + " --token " + NodeSetup.ADMIN_TOKEN + " ";
        Map.of(
                        "topic describe tab", "tab-a\ntab-b\n",
                        "consume tab-a tab-b", "tab-b\n",
                        "group seek x --topic=tab-a", "tab-a\n",
                        "consume x -g tab", "tab-group\n",
                        "explain group tab", "tab-group\n",
                        "queue work tab", "tab $(q)\n",
                        "queue work 'tab", "",
                        "topic create tab", "",
                        "user delete tab", "",
                        "topic describe --token-file missing tab", "")
                .forEach((line, names) ->
                        assertEquals(new Console(0, names, ""), Console.run("--complete-name", start + line), line));

        // The function stands in for the command, so that no second JVM starts.
        var script = write("complete.sh", Console.run("completion").out() + """
                compopt() { :; } # It works only at a prompt.
                weirlog() { printf '%s\\n' "$2" 'a $(exit) *'; }
                COMP_LINE='weirlog queue work a' COMP_POINT=20 COMP_WORDS=(weirlog queue work a) COMP_CWORD=3
                _complete_weirlog_names
                printf '%s\\n' "${COMPREPLY[@]}"
                """);
        var bash = new ProcessBuilder("bash", script.toString())
                .redirectErrorStream(true)
                .start();
        assertEquals(
                List.of("weirlog\\ queue\\ work\\ a", "a\\ \\$\\(exit\\)\\ \\*"),
                bash.inputReader(StandardCharsets.UTF_8).lines().toList());
    }

    @Test
    void aSiteRevokesOnlyItsOwnTokensOfAUserPerSite() throws Exception {
        token("canary.token");
        applied("users: {canary: {per-site: true, token-files: canary.token}}");
        var copied = Console.run(
                        "token",
                        "create",
                        "canary",
                        "--description",
                        "weirlog apply in another-site",
                        "-b",
                        node.clientAddress(),
                        "--token",
                        NodeSetup.ADMIN_TOKEN)
                .succeeded()
                .out()
                .strip();
        assertEquals(1, applied("users: {canary: {per-site: true}}").size());
        run(node, copied, "user whoami").succeeded();
        assertEquals(1, applied("users: {canary: {}}").size());
        assertEquals(1, run(node, copied, "user whoami").code());
    }

    @Test
    void aStandbyGetsOnlyItsOwnUsers() throws Exception {
        token("site.token");
        var file = write("site.yaml", """
                topics: {copied: {}}
                users:
                  program: {read: copied}
                  mirror-target: {per-site: true, operation: 'alter:cluster', token-files: site.token}
                """);
        try (var standby = start("standby")) {
            var first = run(standby, NodeSetup.ADMIN_TOKEN, "apply --standby " + file)
                    .succeeded();
            assertEquals(
                    2,
                    first.lines().stream()
                            .filter(line -> line.startsWith("user mirror-target: add"))
                            .count());
            assertEquals(2, first.lines().size());
            run(standby, NodeSetup.ADMIN_TOKEN, "mirror demote --yes").succeeded();
            var later =
                    run(standby, NodeSetup.ADMIN_TOKEN, "apply --check " + file).succeeded();
            assertTrue(later.err().contains("only users with per-site: true"), later::err);
        }
    }
}
