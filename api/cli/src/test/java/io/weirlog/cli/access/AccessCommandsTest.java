package io.weirlog.cli.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.CommandsBase;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.ListRulesRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Users, tokens, rules and quotas, from one node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class AccessCommandsTest extends CommandsBase {
    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode node;

    @BeforeAll
    void start() throws Exception {
        node = TestNode.start(folder.resolve("node"));
    }

    @Override
    protected String bootstrapServer() {
        return node.clientAddress();
    }

    private void fails(String line, String message) {
        var console = run(line);
        assertTrue(console.code() != 0, line);
        assertTrue(console.err().contains(message), console.err());
    }

    @Test
    void aUserHasAPasswordFromAFileOrTheInput() throws Exception {
        var added = withInput("pen cil\nnot this\n", "user add ann --password-file -");
        assertEquals(List.of("added user ann"), added.lines(), added.err());
        var file = Files.writeString(folder.resolve("password"), "Bleistift-ü\r\n");
        assertEquals(List.of("changed the password of user ann"), lines("user password ann --password-file " + file));
        assertEquals("ann    SCRAM-SHA-256, SCRAM-SHA-512", lines("user list").get(1));
        assertTrue(lines("user list --ages").get(2).matches("ann +SCRAM-SHA-512 +\\d{4}-.*Z"));
        fails("user add ann --password-file " + file, "there is a user ann already");
        fails("user password bob --password-file " + file, "there is no user bob");
        fails("user add bob --password-file -", "the password is empty");
        fails("user add bob", "there is no terminal for the password prompt");
        done("acl add ann --read orders");
        assertEquals(List.of("deleted user ann; access rules that remain for that name: 1"), lines("user delete ann"));
        fails("user delete ann", "there is no user ann");
        done("acl remove ann --all");
    }

    @Test
    @Tag("slow")
    void aUserManagesTheOwnCredentials() throws Exception {
        var file = Files.writeString(folder.resolve("own-password"), "secret");
        done("user add sue --password-file " + file);
        var login = " --login sue --login-password-file " + file;
        assertEquals(List.of("sue", "no roles"), lines("user whoami" + login));
        done("token create" + login);
        var id = lines("token list --own" + login).get(1).split(" ", 2)[0];
        assertEquals(List.of("revoked token " + id), lines("token revoke --own " + id + login));
        var changed = withInput("new\n", "user password --password-file -" + login);
        assertEquals(List.of("changed the password of user sue"), changed.lines(), changed.err());
        fails("user whoami" + login, "the password is wrong");
        fails("token create", "it needs a login");
        done("user delete sue");
    }

    @Test
    void aTokenIsShownOnce() {
        var created =
                run("token create ci --expires-in 12h --description builds").succeeded();
        var text = created.out().strip();
        assertTrue(text.matches("wlt_[\\w-]{43}"), text);
        var listed = lines("token list");
        assertTrue(listed.get(1).matches("[0-9a-f]{16}   ci +\\S+Z +builds"), listed::toString);
        assertFalse(String.join("", listed).contains(text));
        var id = listed.get(1).split(" ", 2)[0];
        assertEquals(List.of("revoked token " + id), lines("token revoke " + id));
        fails("token revoke " + id, "there is no token " + id);
        fails("token create ci --expires-in 4000d", "at most 10 years");
    }

    @Test
    void rulesAreExplainedWithWhatWouldHaveToChange() {
        assertEquals(
                List.of("denied: no rule allows it", "to allow it:", "  weirlog acl add eve --write orders-eu"),
                lines("acl explain eve --write orders-eu"));
        assertEquals(
                List.of("eve may write topic orders-*", "eve may read group shop-*"),
                lines("acl add eve --write orders-* --group shop-*"));
        assertEquals(List.of("allowed: eve may write topic orders-*"), lines("acl explain eve --write orders-eu"));
        assertEquals(
                List.of("everybody may not write topic orders-eu from 10.0.0.0/8"),
                lines("acl add * --write orders-eu --deny --host 10.0.0.0/8"));
        assertEquals(
                List.of(
                        "allowed: eve may write topic orders-*",
                        "denied from another host: everybody may not write topic orders-eu from 10.0.0.0/8"),
                lines("acl explain eve --write orders-eu"));
        assertEquals(
                List.of(
                        "denied: everybody may not write topic orders-eu from 10.0.0.0/8",
                        "to allow it:",
                        "  weirlog acl remove '*' --write orders-eu --host 10.0.0.0/8 --deny"),
                lines("acl explain eve --write orders-eu --host 10.1.1.1"));
        done("acl remove * --write orders-eu --host 10.0.0.0/8 --deny");
        assertEquals(
                List.of("denied: no rule can allow it, only auth.super.users"),
                lines("acl explain eve --read __offsets"));
        fails("acl remove eve --write orders", "there is no such rule: eve may write topic orders");
        assertEquals("removed 2 rules:", lines("acl remove eve --all").getFirst());
    }

    @Test
    void aPatternThatMatchesNoTopicIsAddedWithANotice() {
        node.create("bills-eu", 1);
        var matching = run("acl add tom --read bills-eu --write bills-* --read * --group later");
        assertEquals(0, matching.code());
        assertEquals("", matching.err());
        var mistyped = run("acl add tom --read bils-* --write bils-* --write bills");
        assertEquals(0, mistyped.code());
        var rest = " matches no topic that is visible to you; the rule also applies to future topics";
        assertEquals(
                List.of("notice: 'bils-*'" + rest, "notice: 'bills'" + rest),
                mistyped.err().lines().toList());
        assertEquals("removed 7 rules:", lines("acl remove tom --all").getFirst());
    }

    @Test
    void aRuleIsRemovedAsItWasAdded() {
        for (var host : List.of("2001:db8::1", "2001:DB8::/32", "10.0.0.0/8", "*")) {
            done("acl add ipv6 --read orders --host " + host);
            assertEquals(
                    "removed 1 rule:",
                    lines("acl remove ipv6 --read orders --host " + host).getFirst());
        }
        fails("acl add ipv6 --read orders --host 2001:db8::1::2", "write an address such as 10.0.0.1");
    }

    @Test
    void anyOperationCanBeNamed() {
        done("acl add op --operation alter:cluster --operation describe-configs:topic:*");
        var listed = JsonParser.parseString(lines("acl list op --output json").getFirst())
                .getAsJsonArray();
        assertEquals(2, listed.size());
        assertEquals(
                "{\"principal\":\"op\",\"allow\":true,\"operation\":\"alter\",\"resource_type\":\"cluster\","
                        + "\"resource\":\"cluster\",\"prefix\":false,\"host\":\"*\"}",
                listed.get(1).toString());
        fails("acl add op --operation drink:topic:beer", "'drink' is unknown");
        fails("acl add op --operation write:group:g", "WRITE does not apply to a GROUP");
        var ofSubjects = run("acl add op --write common/*");
        assertEquals(0, ofSubjects.code());
        assertEquals(
                "notice: 'common/*' can match no topic; the rule applies only to subjects of the schema registry",
                ofSubjects.err().strip());
        fails("acl add op --read *-secret --deny", "no topic can be meant");
        done("acl add op --write common/secret.proto --deny");
        assertEquals(List.of("allowed: op may write topic common/*"), lines("acl explain op --write common/a.proto"));
        fails("acl add op --read a**", "no topic can be meant");
        fails("acl add op --read a --host example.org", "write an address such as 10.0.0.1");
        fails("acl add op", "nothing to add");
        done("acl remove op --all");
        assertEquals(1, lines("acl list op").size());
    }

    /// Kafka's tools store such a name.
    @Test
    void aLiteralNameThatLooksLikeAPrefixIsMarkedAndCanBeRemoved() {
        done("acl add star --read orders*");
        var service = AccessServiceGrpc.newBlockingStub(node.channel);
        var prefixed = service.listRules(
                        ListRulesRequest.newBuilder().setPrincipal("star").build())
                .getRules(0);
        var _ = service.alterRules(AlterRulesRequest.newBuilder()
                .addAdd(prefixed.toBuilder().setPrefix(false).setResource("orders*"))
                .setLenient(true)
                .build());

        done("acl remove star --read orders*");
        var listed = lines("acl list star");
        done("acl remove star --read orders*");
        assertTrue(listed.getLast().contains("orders* (literal)"), listed.toString());
        assertEquals(1, lines("acl list star").size());
    }

    @Test
    void aRoleHasRulesAndUsers() {
        for (var line : List.of(
                "acl add --role shop --read a",
                "acl list --role shop",
                "acl explain ann --role shop --read a",
                "role grant shop ann",
                "role describe shop",
                "role delete shop")) {
            fails(line, "there is no role shop");
        }
        assertEquals(List.of("created role shop"), lines("role create shop"));
        fails("role create shop", "there is a role shop already");
        assertEquals(List.of("role shop may read topic sales-*"), lines("acl add --role shop --read sales-*"));
        assertEquals(List.of("granted role shop to user amy"), lines("role grant shop amy"));
        assertEquals(List.of("NAME   USERS   RULES", "shop       1       1"), lines("role list --user amy"));
        assertEquals(1, lines("role list --user bob").size());
        assertEquals(List.of("GRANTED TO", "amy", "", "role shop may read topic sales-*"), lines("role describe shop"));
        assertTrue(lines("acl list --role shop").get(1).startsWith("role shop   allow"));
        assertEquals(1, lines("acl list shop").size());

        var allowed = List.of("allowed: role shop may read topic sales-*");
        assertEquals(allowed, lines("acl explain amy --read sales-eu"));
        assertEquals(allowed, lines("acl explain bob --role shop --read sales-eu"));
        assertEquals(
                "denied: no rule allows it",
                lines("acl explain shop --read sales-eu").getFirst());
        assertEquals(
                "  weirlog acl add --role=shop --write sales-eu",
                lines("acl explain --role shop --write sales-eu").getLast());
        done("acl add --role shop --read sales-eu --deny");
        assertEquals(
                List.of(
                        "denied: role shop may not read topic sales-eu",
                        "to allow it:",
                        "  weirlog acl remove --role=shop --read sales-eu --deny"),
                lines("acl explain amy --read sales-eu"));
        assertTrue(run("explain user amy --read sales-eu")
                .out()
                .contains("weirlog acl remove --role=shop --read sales-eu --deny"));
        assertEquals(
                "removed 1 rule:",
                lines("acl remove --role=shop --read sales-eu --deny").getFirst());

        fails("acl add amy --role shop --read a", "either USER or one --role");
        fails("acl remove --all", "either USER or one --role");
        fails("role revoke shop any", "user any was not granted the role shop");
        assertEquals(List.of("revoked role shop from user amy"), lines("role revoke shop amy"));
        assertEquals(List.of("deleted role shop"), lines("role delete shop"));
        assertEquals(1, lines("role list").size());
    }

    @Test
    void aQuotaIsForAUserAClientOrBoth() {
        assertEquals(
                List.of("limited user ann, each client id to 10.0 MiB/s written, 5 requests/s"),
                lines("quota set --user ann --default-client-id --write 10MiB --requests 5"));
        done("quota set --client-id app --partitions 0.5");
        assertEquals(
                List.of(
                        "SUBJECT                    LIMITS",
                        "client id app              0.5 partitions/min",
                        "user ann, each client id   10.0 MiB/s written, 5 requests/s"),
                lines("quota list"));
        fails("quota set --write 1MB", "specify --user, --client-id, or both");
        fails("quota set --user ann --requests 0", "a limit is a number above 0");
        done("quota delete --user ann --default-client-id");
        fails("quota delete --user ann", "there is no quota for user ann");
        done("quota delete --client-id app");
    }

    @Test
    void aQuotaLimitsConnectionsPartitionsAndStoredBytes() {
        assertEquals(
                List.of("limited topics shop-* of user ann to 2 partitions, 1.0 GiB stored"),
                lines("quota set --user ann --topics shop-* --partitions 2 --stored 1GiB"));
        done("quota set --user ann --connections 5 --requests 9");
        done("quota set --user ANONYMOUS --connections 1000");
        done("quota delete --user ANONYMOUS");
        assertEquals(
                List.of(
                        "SUBJECT                     LIMITS",
                        "user ann                    9 requests/s, 0 of 5 connections",
                        "topics shop-* of user ann   0 of 2 partitions, 0 B of 1.0 GiB stored"),
                lines("quota list"));
        fails("topic create shop-a --partitions 3", "the topics shop-* have 0 of the 2 partitions");
        fails("quota set --topics shop- --stored 1GB", "a prefix that ends with *");
        fails("quota set --topics a/b* --stored 1GB", "no topic can have this prefix");
        fails("quota set --topics shop-* --write 1MB", "only --partitions, --stored and --schemas");
        assertEquals(
                List.of("limited topics a/* to 4.0 MiB of schemas"), lines("quota set --topics a/* --schemas 4MiB"));
        done("quota delete --topics a/*");
        fails("quota set --topics shop-* --partitions 0.5", "a whole number");
        fails("quota set --user ann --stored 1GB", "--stored needs --topics");
        fails("quota set --client-id app --connections 1", "--connections needs --user");
        done("quota delete --topics shop-*");
        done("quota delete --user ann");
        fails("quota delete --topics shop-*", "there is no quota for topics shop-*");
        fails("quota delete --user ann", "there is no quota for user ann");
    }
}
