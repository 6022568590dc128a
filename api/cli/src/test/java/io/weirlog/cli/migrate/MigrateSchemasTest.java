package io.weirlog.cli.migrate;

import static io.weirlog.cli.migrate.TwoClusters.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import io.weirlog.cli.Console;
import io.weirlog.client.Schemas;
import io.weirlog.fixture.FreePorts;
import io.weirlog.kafka.KafkaPort;
import io.weirlog.mirror.schemas.IdGap;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.tls.TlsKeys;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Each test has a source, subjects and ids of its own, and all share the target.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class MigrateSchemasTest {
    private static final String MONEY = "{'type':'fixed','name':'Money','size':%d}";
    private static final String PRICES = "{'type':'array','items':'Money'}";
    private static final String PROTOBUF = "'schemaType':'PROTOBUF'";
    private static final String NESTED = "syntax = 'proto3'; message Order { %s message Paid {} }";
    private static final String WRITTEN_OUT = NESTED.formatted("repeated LabelsEntry labels = 1;"
            + " message LabelsEntry { option map_entry = true; bool key = 1; bool value = 2; }");

    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode target;

    private Schemas schemas;
    private FakeRegistry source;

    @BeforeAll
    void start() throws Exception {
        target = NodeSetup.in(folder.resolve("target")).withSchemas().start();
        schemas = target.client().schemas();
    }

    @BeforeEach
    void startSource() throws IOException {
        source = new FakeRegistry(Optional.empty());
    }

    @AfterEach
    void stopSource() {
        source.close();
        schemas.setMode("", SchemaMode.SCHEMA_MODE_UNSPECIFIED, false);
        schemas.setLevel("", CompatibilityLevel.COMPATIBILITY_LEVEL_UNSPECIFIED);
        schemas.setNormalize("", Optional.empty());
    }

    private static Console run(int code, TestNode node, String input, String line) {
        var done = Console.runWithInput(input, (line.strip() + " -b " + node.clientAddress()).split(" ", -1));
        assertEquals(code, done.code(), done::toString);
        return done;
    }

    private Console migrate(int code, String options) {
        return run(code, target, "", "migrate --from-registry " + source.url() + "/ " + options);
    }

    private static String money(String subject, int version) {
        return "'references':[{'name':'Money','subject':'%s','version':%d}]".formatted(subject, version);
    }

    private List<String> versions(String prefix) {
        return schemas
                .versions(ListSchemaVersionsRequest.newBuilder()
                        .setSubjectPrefix(prefix)
                        .setIncludeDeleted(true)
                        .build())
                .stream()
                .map(one -> one.getSubject() + " " + one.getVersion() + " " + one.getId()
                        + (one.getDeleted() ? " deleted" : ""))
                .toList();
    }

    private SchemaMode mode(String subject) {
        return schemas.settings(subject).getOwn().getMode();
    }

    private int register(String subject, String text) {
        return schemas.register(
                        subject,
                        SchemaDefinition.newBuilder()
                                .setText(text.replace('\'', '"'))
                                .build())
                .getId();
    }

    @Test
    void aRegistryMovesInSeveralRuns() throws Exception {
        source.put("a/z +ü", 2, 17, MONEY.formatted(4), "'deleted':true");
        source.put("a/z +ü", 5, 11, MONEY.formatted(8), "'ruleSet':{'domainRules':[]},'metadata':null");
        source.put("a/old", 1, 12, PRICES, money("a/z +ü", 2) + ",'deleted':true");
        source.put("a/prices", 1, 13, PRICES, money(":.:a/z +ü", -1) + ",'metadata':{'sensitive':['a']}");
        source.put("a/proto", 1, 14, "syntax = 'proto3'; message A {}", "'schemaType':'PROTOBUF'");
        source.put("a/shape", 1, 15, "{ 'type': 'object' }", "'schemaType':'JSON','metadata':{'tags':{'a':['b']}}");
        source.settings.putAll(Map.of(
                "/config", "{'compatibilityLevel':'FULL','normalize':true}",
                "/config/a/prices", "{'compatibilityLevel':'NONE','normalize':false}",
                "/mode/a/shape", "{'mode':'READONLY'}"));

        var foreseen = migrate(0, "--dry-run --finish");
        assertSays("subject a/prices: note: the metadata of its versions with sensitive properties", foreseen.err());
        assertSays("the source's config normalize", foreseen.err());
        assertEquals(List.of(), versions("a/"));
        assertEquals(SchemaMode.SCHEMA_MODE_UNSPECIFIED, mode("a/prices"));

        try (var routes = flags(Map.of()).open()) {
            var options = new SchemaMigration.Options(false, false, _ -> true);
            var interrupted = new SchemaMigration(new RegistryReader(routes, 1 << 20).read(), schemas, options);
            assertThrows(
                    CancellationException.class,
                    () -> interrupted.run(done -> {
                        if (done == 3) {
                            throw new CancellationException();
                        }
                    }));
        }
        assertEquals(3, versions("a/").size());
        migrate(0, "");
        var copies = List.of(
                "a/old 1 12 deleted",
                "a/prices 1 13",
                "a/proto 1 14",
                "a/shape 1 15",
                "a/z +ü 2 17 deleted",
                "a/z +ü 5 11");
        assertEquals(copies, versions("a/"));
        assertEquals(SchemaMode.SCHEMA_MODE_IMPORT, mode("a/prices"));

        source.put("a/prices", 2, 18, "'long'", "");
        source.put("a/proto", 1, 14, "syntax = 'proto3'; message A {}", "'schemaType':'PROTOBUF','deleted':true");
        assertSays(
                "\"versions\":2,\"versions_copied\":1,\"versions_compared\":2,\"state\":\"moved\"",
                migrate(0, "--finish -o json").out());
        assertEquals(List.of("a/prices 1 13", "a/prices 2 18", "a/proto 1 14 deleted"), versions("a/p"));
        assertEquals(SchemaMode.SCHEMA_MODE_READONLY, mode("a/shape"));
        assertEquals(
                List.of("b"),
                schemas.get(15).getSchema().getMetadata().getTagsOrThrow("a").getNamesList());
        assertTrue(schemas.settings("a/proto").getEffective().getNormalize());
        assertTrue(schemas.settings("a/prices").getOwn().hasNormalize());
        assertEquals(
                CompatibilityLevel.COMPATIBILITY_LEVEL_FULL,
                schemas.settings("").getOwn().getLevel());
        assertTrue(register("a/prices", "'boolean'") >= 2_000_000, "the level NONE allows it, behind the gap");
    }

    @Test
    void aLaterRunUndoesNothingInAnOpenSubject() {
        source.put("b", 1, 21, "'int'", "");
        source.settings.put("/config", "{'compatibilityLevel':'NONE'}");
        migrate(0, "--finish");
        var _ = schemas.delete("b", OptionalInt.of(1), false);
        schemas.setLevel("b", CompatibilityLevel.COMPATIBILITY_LEVEL_FORWARD);
        schemas.setLevel("", CompatibilityLevel.COMPATIBILITY_LEVEL_FULL);
        source.put("b", 2, 22, "'float'", "");

        var again = migrate(0, "--finish").err();
        assertSays("note: version 1 is deleted only in Weirlog", again);
        assertSays("for the source's, run: weirlog schema level none", again);
        assertEquals(List.of("b 1 21 deleted", "b 2 22"), versions("b"));
        assertEquals(
                CompatibilityLevel.COMPATIBILITY_LEVEL_FORWARD,
                schemas.settings("b").getOwn().getLevel());

        int own = register("b", "{'type':'float','mine':1}");
        source.put("b", 3, 23, "'double'", "");
        assertSays(
                "version 3 (id 23) is not moved: Weirlog has this version with the id " + own,
                migrate(1, "").err());
        assertEquals(SchemaMode.SCHEMA_MODE_UNSPECIFIED, mode("b"));
    }

    @Test
    void whatCannotBeMovedIsNamedAndStopsNothingElse() {
        source.put("c-taken", 1, 30, "'bytes'", "");
        migrate(0, "");
        source.put("c-taken", 1, 30, "'string'", "");
        source.put("c-good", 1, 31, "'null'", "");
        source.put("c-invalid", 1, 32, MONEY.formatted(-1), "");
        source.put("c-invalid", 2, 33, MONEY.formatted(1), "");
        source.put("c-referrer", 1, 34, PRICES, money("c-rules", 1));
        source.put("c-cycle", 1, 35, PRICES, money("c-cycle", 1));
        source.put("c-rules", 1, 7_100_000, "'int'", "'ruleSet':{'domainRules':[{'type':'ENCRYPT'}]}");
        source.put("c-xml", 1, 36, "<a/>", "'schemaType':'XSD'");
        source.put(":.other:c", 1, 37, "'int'", "");
        source.settings.putAll(Map.of("/contexts", "['.','.other']", "/config/c-xml", "{'alias':'c-good'}"));

        for (var options : List.of("--dry-run", "--finish")) {
            var problems = migrate(1, options).err();
            assertSays("c-taken: version 1 (id 30) is not moved: the id names another schema in Weirlog", problems);
            assertSays("c-invalid: note: Weirlog shows the records of version 1 raw, because its parser", problems);
            assertSays("c-referrer: version 1 (id 34) is not moved: it references version 1 of c-rules", problems);
            assertSays("c-cycle: version 1 (id 35) is not moved", problems);
            assertSays("c-rules: version 1 (id 7100000) is not moved: it has a ruleSet", problems);
            assertSays("c-xml: version 1 (id 36) is not moved: its format XSD", problems);
            assertSays("c-xml: the config alias is not moved", problems);
            assertSays("the subject ':.other:c' names a context", problems);
        }
        assertEquals(List.of("c-good 1 31", "c-invalid 1 32", "c-invalid 2 33", "c-taken 1 30"), versions("c-"));
        assertEquals(SchemaMode.SCHEMA_MODE_UNSPECIFIED, mode("c-good"));
        assertEquals(SchemaMode.SCHEMA_MODE_IMPORT, mode("c-rules"));
        assertEquals(9_000_000, register("own", MONEY.formatted(99)));
        assertEquals(Integer.MAX_VALUE - 4, IdGap.nextIdMin(Integer.MAX_VALUE - 9));
    }

    @Test
    void nestedMessagesKeepThePositionsOfTheSourcesText() {
        source.put("i-kept", 1, 101, WRITTEN_OUT, PROTOBUF);
        migrate(0, "--finish");
        assertSays("message LabelsEntry", schemas.get(101).getSchema().getText());
    }

    @Test
    void aCopyWhoseMessagesHaveOtherPositionsIsNotCalledMoved() {
        // Version 0.4.0 has made such copies.
        source.put("i-rewritten", 1, 102, NESTED.formatted("map<bool, bool> labels = 1;"), PROTOBUF);
        migrate(0, "");
        source.put("i-rewritten", 1, 102, WRITTEN_OUT, PROTOBUF);
        assertSays(
                "i-rewritten: version 1 (id 102): the message Order.Paid has the indexes [0, 1] in the source's text",
                migrate(1, "--finish").err());
        assertEquals(SchemaMode.SCHEMA_MODE_IMPORT, mode("i-rewritten"));
    }

    @Test
    void aTextIsCopiedAsItWasWritten() {
        source.put("j-nested", 1, 111, WRITTEN_OUT, PROTOBUF);
        source.put("j-edition", 1, 112, "edition = '2023';", PROTOBUF);
        source.put("j-invalid", 1, 113, "{", "");

        migrate(0, "--finish");
        assertEquals(List.of("j-edition 1 112", "j-invalid 1 113", "j-nested 1 111"), versions("j-"));
        assertEquals("{\n", run(0, target, "", "schema show j-invalid").out());
        assertSays(
                "its records stay raw",
                run(1, target, "", "schema risks --prefix j-").out());
    }

    @Test
    void aSourceMayHaveShortPagesAndOneSchemaUnderSeveralIds() {
        source.pageLength = 2;
        source.put("g1", 1, 71, MONEY.formatted(71), "'deleted':true");
        source.put("g1", 4, 72, MONEY.formatted(71).replace(",", " , "), "");
        source.put("g1", 9, 71, MONEY.formatted(71), "");
        source.put("g2", 1, 73, MONEY.formatted(71), "");
        source.put("g3", 1, 74, PRICES, money("g1", 4));
        for (int run = 0; run < 2; run++) {
            migrate(0, "--finish");
            assertEquals(List.of("g1 1 71 deleted", "g1 4 72", "g1 9 71", "g2 1 73", "g3 1 74"), versions("g"));
        }
        assertEquals(73, register("g2", MONEY.formatted(71)));
    }

    @Test
    void aSubjectWithAHistoryOfItsOwnKeepsItsLatestVersion() {
        schemas.reserveIdsBelow(1_000);
        int own = register("h", MONEY.formatted(80));
        source.put("h", 1, 81, MONEY.formatted(81), "");
        source.put("h", 2, 82, MONEY.formatted(82), "");
        var problems = migrate(1, "").err();
        assertEquals(List.of("h 1 " + own), versions("h"));
        assertSays("version 2 (id 82) is not moved: the subject is in use in Weirlog", problems);
    }

    @Test
    void aClosedSubjectThatTheSourceHasLostIsNamed() throws Exception {
        source.put("0-lost", 1, 91, MONEY.formatted(91), "");
        migrate(0, "");
        source.close();
        source = new FakeRegistry(Optional.empty());
        assertSays("stay in mode IMPORT, such as 0-lost", migrate(0, "--finish").err());
    }

    @Test
    void aRefusalThatQuotesTheLoginDoesNotShowIt() throws Exception {
        source.refusal = "s3cret has expired";
        var token = Files.writeString(folder.resolve("expired"), "s3cret");
        var refused = migrate(1, "--registry-token-file " + token).err();
        assertSays("has expired", refused);
        assertFalse(refused.contains("s3cret"), refused);
    }

    @Test
    @Tag("slow")
    void anEndlessAnswerEndsAtTheLimit() {
        source.refusal = "x".repeat(17 << 20);
        source.failures.add(400);
        assertSays("16777216", migrate(1, "").err());
    }

    private RegistryFlags flags(Map<String, String> environment) {
        return CommandLine.populateCommand(new RegistryFlags(environment), "--from-registry", source.url());
    }

    @Test
    void aSourceThatCannotBeReadChangesNothing() throws Exception {
        source.put("d", 1, 41, MONEY.formatted(41), "");
        source.authorization = Optional.of("Basic YW5uOnM6IGM=");
        assertSays(
                "the status is 401 (no): give --registry-login-file",
                migrate(1, "").err());
        var login = Files.writeString(folder.resolve("login"), "\ufeffann:s: c\r\n");
        source.failures.addAll(List.of(200, 200, 404, 403));
        assertSays(
                "/subjects/d/versions?deleted=true: the status is 403",
                migrate(1, "--registry-login-file " + login).err());
        source.failures.add(302);
        assertSays(
                "the status is 302",
                migrate(1, "--registry-login-file " + login).err());
        var inUrl = run(2, target, "", "migrate --from-registry " + source.url().replace("//", "//ann:secret@"))
                .err();
        assertFalse(inUrl.contains("secret"), inUrl);
        try (var routes = flags(Map.of("WEIRLOG_REGISTRY_LOGIN", "ann:s: c\n")).open()) {
            assertSays(
                    "-Xmx",
                    assertThrows(IOException.class, new RegistryReader(routes, 100)::read)
                            .toString());
        }
        assertEquals(List.of(), versions("d"));

        source.failures.add(429);
        migrate(0, "--registry-login-file " + login);
        assertEquals(List.of("d 1 41"), versions("d"));
    }

    @Test
    @Tag("slow")
    void aSourceMayNeedTlsACertificateAndAToken() throws Exception {
        var authority = TestAuthority.in(Files.createDirectories(folder.resolve("tls")));
        var keys = TlsKeys.open(authority.node());
        var context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {keys.keyManager()}, new TrustManager[] {keys.trustManager()}, null);
        source.close();
        source = new FakeRegistry(Optional.of(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                var mutual = context.getDefaultSSLParameters();
                mutual.setNeedClientAuth(true);
                parameters.setSSLParameters(mutual);
            }
        }));
        source.put("e", 1, 51, MONEY.formatted(51), "");
        source.authorization = Optional.of("Bearer abc");
        assertSays("there is no secure connection", migrate(1, "").err());

        var files = authority.client("mover");
        var own = files.own().orElseThrow();
        migrate(
                0,
                "--registry-ca %s --registry-certificate %s --registry-key %s --registry-token-file %s"
                        .formatted(
                                files.authorities(),
                                own.certificate(),
                                own.key(),
                                Files.writeString(folder.resolve("token"), "abc\n")));
        assertEquals(List.of("e 1 51"), versions("e"));
    }

    @Test
    @Tag("slow")
    void movedRecordsAreReadableAndOnlyTheirSubjectsOpen() throws Exception {
        int port = FreePorts.next();
        try (var kafka = NodeSetup.in(folder.resolve("kafka"))
                .with(NodeKeys.KAFKA_PORT, Integer.toString(port))
                .serving(KafkaPort::new)
                .start()) {
            kafka.create("f", 1);
            run(0, kafka, "000000003d046869", "produce f --format hex");
            source.put("f-value", 1, 61, "'string'", "");
            source.put("fellow-value", 1, 61, "'string'", "");
            var topic = "--from 127.0.0.1:" + port + " --topic f";
            assertSays(
                    "\"schemas\":{\"subjects\":[{",
                    migrate(0, topic + " --dry-run -o json").out());

            source.put("f-rules", 1, 62, "'int'", "'ruleSet':{'domainRules':[{}]}");
            assertSays(
                    "topic f: it stays closed: its records may need the subject f-rules",
                    migrate(1, topic + " --dry-run").err());
            assertSays(
                    "topic f: it stays closed", migrate(1, topic + " --finish").err());
            run(1, target, "late", "produce f");

            source.put("f-rules", 1, 62, "'int'", "");
            source.put("fellow-key", 1, 63, "'int'", "'ruleSet':{'domainRules':[{}]}");
            assertFalse(migrate(1, topic + " --finish").out().contains("Next:"));
            run(0, target, "late", "produce f");
        }
        assertEquals(
                "\"hi\"\n", run(0, target, "", "consume f -n 1 --decode value").out());
        assertEquals(SchemaMode.SCHEMA_MODE_UNSPECIFIED, mode("f-value"));
        assertEquals(SchemaMode.SCHEMA_MODE_IMPORT, mode("fellow-value"));
    }
}
