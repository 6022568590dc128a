package io.weirlog.server.http.registry;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.http.registry.Rest.schema;
import static io.weirlog.server.http.registry.SomeSchemas.FIRST;
import static io.weirlog.server.http.registry.SomeSchemas.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.client.TlsOptions;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestHttps;
import io.weirlog.server.fixture.TestNode;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The routes of one node with TLS and logins. Each test has subjects of its own.
@Timeout(120)
class RegistryRoutesTest {
    @AutoClose
    private static TestNode node;

    @AutoClose
    private static HttpClient http;

    private static Rest stranger;
    private static Rest admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var authority = TestAuthority.in(folder);
        node = NodeSetup.secured(folder, "on")
                .with(TestHttps.settings(authority.node()))
                .with(NodeKeys.HTTP_PORT, "off")
                .with(NodeKeys.HTTP_TLS, "false")
                .withClient(client ->
                        client.token(NodeSetup.ADMIN_TOKEN).tls(TlsOptions.trusting(folder.resolve("ca.crt"))))
                .withSchemas()
                .start();
        http = TestHttps.client(authority.trusting());
        stranger = new Rest(http, node.node.schemasAddress().orElseThrow());
        admin = stranger.with("Authorization", "Bearer " + NodeSetup.ADMIN_TOKEN);
        await(
                "the registry has its topic",
                () -> admin.send("GET /subjects", "").statusCode() == 200);
    }

    @Test
    void registersAndFinds() {
        var subject = "/subjects/find%2Fa+b";
        admin.refuses(40401, "GET " + subject + "/versions");
        admin.refuses(40401, "POST " + subject, FIRST);
        var first = admin.object("POST " + subject + "/versions?normalize=False&newer=1", FIRST);
        var id = first.get("id");
        assertEquals("find/a+b", first.get("subject").getAsString());
        assertEquals("AVRO", first.get("schemaType").getAsString());
        assertEquals(
                first,
                admin.ok("POST " + subject + "/versions", first.toString()).getAsJsonObject());
        assertEquals(first, admin.ok("POST " + subject, FIRST));
        admin.refuses(40403, "POST " + subject, SECOND);
        var second = admin.ok("POST " + subject + "/versions", SECOND);
        assertEquals(first, admin.ok("GET " + subject + "/versions/1", ""));
        assertEquals(second, admin.ok("GET " + subject + "/versions/latest", ""));
        assertEquals(second, admin.ok("GET " + subject + "/versions/-1", ""));
        admin.refuses(40402, "GET " + subject + "/versions/3");
        admin.refuses(42202, "GET " + subject + "/versions/0");
        admin.refuses(42202, "GET " + subject + "/versions/next");
        admin.answers("[1,2]", "GET /" + subject + "/versions/");
        admin.answers("[2]", "GET " + subject + "/versions?offset=1&limit=5");
        admin.answers("[1]", "GET " + subject + "/versions?limit=1");
        admin.answers("['find/a+b']", "GET /subjects?subjectPrefix=:*:find");
        admin.answers("[" + first + "," + second + "]", "GET /schemas?subjectPrefix=find");
        admin.answers("[" + second + "]", "GET /schemas?subjectPrefix=find&latestOnly=true");

        var text = first.get("schema").getAsString();
        admin.answers(text, "GET " + subject + "/versions/1/schema");
        admin.answers(text, "GET /schemas/ids/" + id + "/schema");
        first.remove("subject");
        first.remove("version");
        admin.answers(first.toString(), "GET /schemas/ids/" + id + "?subject=other-value");
        admin.answers(
                first.toString(), "GET /schemas/guids/" + first.get("guid").getAsString());
        admin.refuses(40403, "GET /schemas/ids/2000000000");
        admin.refuses(40403, "GET /schemas/ids/x");
    }

    @Test
    void subjectsKeepTheirCharacters() {
        for (var subject : List.of("..", "odd ?#%&;\\\"", "odd%2F", "odd-\u00e4\ud83d\ude00", "*")) {
            var path = "/subjects/"
                    + URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
            admin.ok("POST " + path + "/versions", FIRST);
            assertEquals(
                    subject,
                    admin.object("GET " + path + "/versions/1", "")
                            .get("subject")
                            .getAsString());
        }
        admin.refuses(42208, "POST /subjects/odd%0A/versions", FIRST);
        admin.refuses(42208, "POST /subjects/" + "%C3%A4".repeat(251) + "/versions", FIRST);
        assertTrue(admin.refuses(400, "POST /subjects/odd-%E4/versions", FIRST).contains("UTF-8"));
    }

    @Test
    void importsIdsAndVersions() {
        var imported = schema("'double'", "id:7000,version:4");
        admin.answers("{mode:READWRITE}", "GET /mode");
        admin.refuses(40409, "GET /mode/import");
        admin.refuses(42205, "POST /subjects/import/versions", imported);
        admin.register("import", schema("'float'", "id:-1,version:0"));
        admin.refuses(42204, "PUT /mode/import", "{}");
        admin.refuses(42205, "PUT /mode/import", "{'mode':'IMPORT'}");
        admin.answers("{mode:IMPORT}", "PUT /mode/import?force=true", "{'mode':'IMPORT'}");
        assertEquals(7000, admin.register("import", imported));
        admin.register("import", schema("'double'", "id:7000,version:5"));
        admin.answers("['import']", "GET /schemas/ids/7000/subjects");
        admin.answers("[{subject:import,version:4},{subject:import,version:5}]", "GET /schemas/ids/7000/versions");
        admin.answers("4", "DELETE /subjects/import/versions/4");
        var repeated = admin.object("POST /subjects/import/versions", imported);
        assertTrue(repeated.get("deleted").getAsBoolean(), repeated::toString);
        assertTrue(String.valueOf(repeated.get("warnings")).contains("stays soft-deleted"), repeated::toString);
        admin.refuses(40402, "GET /subjects/import/versions/4");
        admin.answers("{mode:IMPORT}", "DELETE /mode/import");
    }

    @Test
    void deletesSoftlyAndThenPermanently() {
        int id = admin.register("gone-a", schema("'boolean'", ""));
        admin.register("gone-b", FIRST);
        admin.register("gone-b", SECOND);
        admin.refuses(40407, "DELETE /subjects/gone-b/versions/2?permanent=true");
        admin.answers("2", "DELETE /subjects/gone-b/versions/latest");
        admin.refuses(40406, "DELETE /subjects/gone-b/versions/2");
        admin.answers("[2]", "GET /subjects/gone-b/versions?deletedOnly=true");
        assertTrue(
                admin.object("GET /subjects/gone-b/versions/2?deleted=true", "").has("deleted"));

        admin.refuses(40405, "DELETE /subjects/gone-a?permanent=true");
        admin.answers("[1]", "DELETE /subjects/gone-a");
        admin.refuses(40404, "DELETE /subjects/gone-a");
        admin.answers("['gone-b']", "GET /subjects?subjectPrefix=gone");
        admin.answers("['gone-a','gone-b']", "GET /subjects?subjectPrefix=gone&deleted=true");
        admin.answers("['gone-a']", "GET /subjects?subjectPrefix=gone&deletedOnly=true");
        admin.answers("['gone-a']", "GET /subjects?subject=gone&deleted_only=true");
        admin.ok("GET /schemas/ids/" + id, "");
        admin.answers("[1]", "DELETE /subjects/gone-a?permanent=true");
        admin.refuses(40403, "GET /schemas/ids/" + id);
    }

    @Test
    void theConfigNormalizesRegistrations() {
        admin.answers("{normalize:true}", "PUT /config/sorted", "{'normalize':true}");
        admin.answers("{normalize:true}", "GET /config/sorted");
        admin.answers("{compatibility:FULL}", "PUT /config/sorted", "{'compatibility':'FULL'}");
        admin.answers("{compatibilityLevel:FULL,normalize:true}", "GET /config/sorted");
        admin.refuses(40409, "GET /mode/sorted");
        admin.refuses(400, "PUT /config/sorted", "{'normalize':'yes'}");
        int id = admin.register("sorted", schema("{'type':'int','b':1,'a':2}", ""));
        assertEquals(
                "{\"type\":\"int\",\"a\":2,\"b\":1}",
                admin.send("GET /schemas/ids/" + id + "/schema", "").body());
        admin.answers("{compatibilityLevel:FULL,normalize:true}", "DELETE /config/sorted");
        admin.refuses(40408, "GET /config/sorted");
    }

    @Test
    void metadataBelongToASchemaButSerializersNeedNotKnowThem() {
        var text = "{'type':'enum','name':'Owned','symbols':['A']}";
        var wider = text.replace("'A'", "'A','B'");
        var metadata = JsonParser.parseString("{tags:{email:[A,PII]},properties:{owner:ann}}");
        int id = admin.register("owned", schema(text, "metadata:{properties:{owner:ann},tags:{email:[PII,A]}}"));
        assertEquals(metadata, admin.object("GET /schemas/ids/" + id, "").get("metadata"));
        assertEquals(id, admin.register("owned", schema(text, "metadata:" + metadata)));
        assertEquals(id, admin.register("owned", schema(text, "")));
        assertEquals(
                metadata, admin.object("POST /subjects/owned", schema(text, "")).get("metadata"));
        assertEquals(
                metadata,
                admin.object("POST /subjects/owned/versions", schema(wider, "")).get("metadata"));

        var other = schema(wider, "metadata:{properties:{owner:bob}}");
        admin.refuses(40403, "POST /subjects/owned", other);
        assertEquals(
                3,
                admin.object("POST /subjects/owned/versions", other)
                        .get("version")
                        .getAsInt());
        assertFalse(admin.object("POST /subjects/owned/versions", schema(wider, "metadata:{}"))
                .has("metadata"));
        admin.answers("[1,2,3,4]", "GET /subjects/owned/versions");
        for (var wrong :
                List.of("1", "{tags:{a:b}}", "{properties:{a:[b]}}", "{properties:{a:" + "x".repeat(1 << 16) + "}}")) {
            admin.refuses(42201, "POST /subjects/owned/versions", schema(wider, "metadata:" + wrong));
        }
    }

    @Test
    void knowsTheDefaultContext() {
        admin.register(":.:byte", schema("{'type':'fixed','name':'Byte','size':1}", ""));
        var optional = schema("['null','Byte']", "references:[{name:Byte,subject:':.:byte',version:1}]");
        int id = admin.idOf("POST /contexts/:.:/subjects/maybe/versions", optional);
        assertEquals(id, admin.idOf("GET /contexts/./subjects/:.:maybe/versions/1", ""));
        admin.answers("['byte']", "GET /contexts/./subjects?subjectPrefix=byte");
        admin.answers("{mode:READWRITE}", "GET /mode/:.:");
        admin.refuses(42208, "DELETE /subjects/:.:");
    }

    @Test
    void namesItsCluster() {
        admin.answers(
                "{scope:{path:[],clusters:{kafka-cluster:'%s',schema-registry-cluster:schema-registry}},id:''}"
                        .formatted(node.client().admin().describeCluster().clusterId()),
                "GET /v1/metadata/id");
        stranger.refuses(40101, "GET /v1/metadata/id");
    }

    @Test
    void namesWhatItDoesNotSupport() {
        var register = "POST /subjects/rules/versions";
        var rules = schema("'int'", "ruleSet:{domainRules:[{name:encrypt}]}");
        assertTrue(admin.refuses(42205, register, rules).contains("ruleSet"));
        var metadata = schema("'int'", "metadata:{properties:{key:secret},sensitive:[key]}");
        assertTrue(admin.refuses(42205, register, metadata).contains("sensitive"));
        assertTrue(admin.refuses(42205, "PUT /config", "{'alias':'other'}").contains("alias"));
        assertTrue(admin.refuses(42205, "GET /exporters").contains("exporters"));
        assertTrue(admin.refuses(42205, "GET /contexts/.a/subjects").contains("contexts"));
        assertTrue(admin.refuses(42205, "GET /schemas/ids/1?subject=:.a:b").contains("contexts"));
        assertTrue(admin.refuses(42208, "POST /subjects/:.a:b/versions", FIRST).contains("contexts"));
        assertTrue(admin.refuses(42205, "GET /schemas/ids/1?format=logical").contains("logical"));
        admin.refuses(40401, "GET /subjects/rules/versions");
        admin.register("rules", schema("'int'", "ruleSet:null,metadata:{tags:{}},references:null"));
        admin.answers("[]", "GET /associations/resources/-/orders?associationType=key&associationType=value");
        admin.answers("['.']", "GET /contexts");
    }

    @Test
    void refusesMalformedRequests() {
        var register = "POST /subjects/malformed/versions";
        for (var body :
                List.of("{}", schema("{", ""), schema("'int'", "schemaType:XML"), schema("'int'", "references:1"))) {
            admin.refuses(42201, register, body);
        }
        admin.refuses(400, register, "[".repeat(100_000));
        admin.refuses(413, register, " ".repeat(1 << 21));
        admin.with("Content-Type", "text/plain").refuses(415, register, FIRST);
        admin.with("Origin", "https://elsewhere.example").refuses(40301, register, FIRST);
        admin.refuses(400, "DELETE /subjects/malformed?permanent=yes");
        admin.refuses(404, "PUT /config//", "{'compatibility':'NONE'}");
        admin.refuses(405, "PUT /subjects");
        var plain = admin.with("Accept", "application/json").send("GET /", "");
        assertEquals(Optional.of("application/json"), plain.headers().firstValue("Content-Type"));
    }

    @Test
    void onlyProbesDoWithoutTls() {
        var plain = new Rest(http, admin.url().replace("https:", "http:"), admin.headers());
        assertEquals(200, plain.send("GET /readyz", "").statusCode());
        var refused = plain.send("GET /subjects", "");
        assertEquals(400, refused.statusCode());
        assertFalse(refused.body().startsWith("["));
    }

    @Nested
    class Forms extends SchemaFormScenarios {
        Forms() {
            super(admin);
        }
    }

    @Nested
    class Compatibility extends CompatibilityScenarios {
        Compatibility() {
            super(admin);
        }
    }

    @Nested
    class Rights extends SubjectRightsScenarios {
        Rights() {
            super(node, stranger, admin);
        }
    }
}
