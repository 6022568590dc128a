package io.weirlog.server.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ClientIdentity.Principal;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.SetOffsetsRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AuditLogTest {
    private static final ClientIdentity ANN = from("10.0.0.1").provedToBe("ann");
    private static final ClientIdentity BOB = from("10.0.0.2").provedToBe("bob");
    /// The first letter differs, because searching megabytes of equal letters for equal letters takes seconds.
    private static final String LONG = "L" + "x".repeat(239);

    private Instant now = Instant.parse("2026-01-31T12:00:00Z");

    @AutoClose
    private final CapturedTrail trail = CapturedTrail.open();

    private final AuditLog log = new AuditLog(new Clock() {
        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    });
    private final AclAuthorizer authorizer = new AclAuthorizer(
            AuthMode.OBSERVE,
            new FixedRights(Set.of(), false, () -> MetadataImage.EMPTY),
            () -> AccessImage.EMPTY,
            new DenialRecorder(new SimpleMeterRegistry(), log));

    private static ClientIdentity from(String address) {
        return ClientIdentity.at("client", Optional.of(new InetSocketAddress(InetAddress.ofLiteral(address), 1)));
    }

    private void read(ClientIdentity client, String prefix, int topics) {
        for (int i = 0; i < topics; i++) {
            assertTrue(authorizer.allows(client, Operation.READ, ResourceType.TOPIC, prefix + i));
        }
    }

    private void deleteTopic(ClientIdentity client, String name, Status outcome) {
        var request = DeleteTopicRequest.newBuilder().setName(name).build();
        authorizer.changed(client, "AdminService.DeleteTopic", request, outcome);
    }

    private static DeleteRecordsRequest deletion(String prefix, int topics) {
        var request = DeleteRecordsRequest.newBuilder();
        for (int i = 1; i <= topics; i++) {
            request.addPartitionsBuilder().setTopic(prefix + i);
        }
        return request.build();
    }

    @Test
    void aNameCannotForgeALineOrControlATerminal() {
        var user = "ann\"}\r\n{\"user\":\"{} ü \u009b31m\u0085\u202e\u2028\udb40\udc41";
        deleteTopic(ANN.provedToBe(user), "orders", Status.OK);
        var line = trail.containing("DeleteTopic").getFirst();
        assertEquals("ü", line.replaceAll("[ -~]", ""));
        assertEquals(user, trail.parsed("DeleteTopic").getFirst().get("user").getAsString());
    }

    @Test
    void eachRuleOfARequestIsRecorded() {
        var request = AlterRulesRequest.newBuilder();
        for (int i = 1; i <= 1_000; i++) {
            request.addAdd(AclRule.newBuilder().setPrincipal("user-" + i));
        }
        authorizer.changed(ANN, "AlterRules", request.build(), Status.OK);
        assertEquals(1, trail.containing("user-1000").size());
    }

    @Test
    void anAbortNamesItsPartitionEvenIfThatIsZero() {
        var request = AbortTransactionRequest.newBuilder().setPartition(0).build();
        authorizer.changed(ANN, "TransactionService.AbortTransaction", request, Status.OK);
        assertEquals(1, trail.containing("\"partition\":0").size());
    }

    @Test
    void eachPartitionOfADeletionIsRecorded() {
        authorizer.changed(ANN, "AdminService.DeleteRecords", deletion("orders-", 1_000), Status.OK);
        assertEquals(1, trail.containing("\"orders-1000\"").size(), "lines with the last topic");
    }

    @Test
    void everyMissingRightOfAThousandTopicsIsNamedOnce() {
        read(ANN, "orders-", 1_000);
        read(ANN, "orders-", 1_000);
        assertEquals(1_000, trail.containing("READ topic orders-").size());
    }

    @Test
    void theRefusalsOfOneUserDoNotHideAnothers() {
        read(ANN, LONG, 8_000);
        read(BOB, "orders-", 100);
        assertEquals(100, trail.containing("READ topic orders-").size());
    }

    @Test
    void eachClientWithoutALoginIsNamed() {
        authorizer.missingLogin(from("10.0.0.1"), AuthMode.OBSERVE);
        authorizer.missingLogin(from("10.0.0.2"), AuthMode.OBSERVE);
        authorizer.missingLogin(from("10.0.0.2").named("billing"), AuthMode.OBSERVE);
        assertEquals(3, trail.containing("\"log in\"").size());
    }

    @Test
    void callsThatChangeNothingHaveASmallBudgetOfTheirOwn() {
        var request = SetOffsetsRequest.newBuilder().setValidateOnly(true);
        for (int i = 0; i < 20; i++) {
            request.addOffsetsBuilder().setTopic(LONG);
        }
        for (int i = 0; i < 1_000; i++) {
            authorizer.changed(ANN, "GroupsService.SetOffsets", request.build(), Status.OK);
            deleteTopic(ANN, LONG, Status.NOT_FOUND);
        }
        assertTrue(trail.chars() < 300_000, () -> trail.chars() + " characters");
        deleteTopic(ANN, "orders", Status.OK);
        deleteTopic(ANN, "invoices", Status.CANCELLED);
        deleteTopic(BOB, "typo", Status.NOT_FOUND);
        for (var topic : List.of("orders", "invoices", "typo")) {
            assertEquals(1, trail.containing(topic).size(), topic);
        }
    }

    @Test
    void commitsUnderEverNewGroupsAreBounded() {
        for (int i = 0; i < 5_000; i++) {
            commit(LONG + i, 1);
        }
        assertTrue(trail.chars() < 1_100_000, () -> trail.chars() + " characters");
    }

    private void pass(Duration time) {
        now = now.plus(time);
        log.flush();
    }

    private List<Long> counts(String text) {
        return trail.parsed(text).stream()
                .map(line -> line.has("count") ? line.get("count").getAsLong() : 1)
                .toList();
    }

    /// A stream asks once, so nothing may depend on a repetition.
    @Test
    void missingRightsBeyondTheBudgetAreQueued() {
        read(ANN, LONG, 5_500);
        assertTrue(trail.containing(LONG).size() < 5_500);
        pass(Duration.ofHours(2));
        assertEquals(5_500, trail.containing(LONG).size());
    }

    @Test
    void repetitionsTakeTurnsAndLeaveRoomForNewRefusals() {
        for (int minute = 0; minute < 8; minute++) {
            read(ANN, LONG, 1_000);
            pass(Duration.ofMinutes(1));
        }
        assertTrue(trail.chars() < 1_200_000, () -> trail.chars() + " characters");
        trail.clear();
        read(ANN, "orders-", 1_000);
        assertEquals(1_000, trail.containing("orders-").size());
        read(ANN, LONG, 1_000);
        pass(Duration.ofHours(3));
        assertEquals(1_000, trail.containing(LONG).size());
    }

    @Test
    @Tag("slow")
    void whatFindsNoMemoryIsCounted() {
        read(ANN, LONG, 25_000);
        read(BOB, "orders-", 1);
        pass(Duration.ZERO);
        assertEquals(
                List.of("ann"),
                trail.parsed("omission").stream()
                        .map(line -> line.get("user").getAsString())
                        .toList());
    }

    @Test
    void loginsAreMergedWithACount() {
        var token = from("10.0.0.1").provedToBe(new Principal.User("ann", LoginMethod.TOKEN));
        for (int i = 0; i < 1_000; i++) {
            authorizer.loggedIn(token);
        }
        authorizer.loggedIn(token.provedToBe(new Principal.User("ann", LoginMethod.PASSWORD)));
        pass(Duration.ofMinutes(9));
        assertEquals(List.of(1L), counts("\"method\":\"token\""));
        pass(Duration.ofMinutes(1));
        assertEquals(List.of(1L, 999L), counts("\"method\":\"token\""));
        assertEquals(List.of(1L), counts("\"method\":\"password\""));
    }

    @Test
    void refusedLoginsHaveTheClaimedNameAndACount() {
        for (var user : List.of("ann", "bob", "ann", "ann")) {
            authorizer.refused(from("10.0.0.1"), new LoginRefused("wrong").claiming(user));
        }
        log.close();
        assertEquals(List.of(1L, 2L), counts("\"claimed_user\":\"ann\""));
        assertEquals(List.of(1L), counts("\"claimed_user\":\"bob\""));
    }

    @Test
    @Tag("slow")
    void clientsWithoutALoginShareOneBudget() {
        for (int i = 0; i < 5_000; i++) {
            var refused = new LoginRefused(LONG.repeat(9));
            authorizer.refused(from("10.0." + i / 256 + "." + i % 256), refused);
        }
        assertTrue(trail.chars() < 4_300_000, () -> trail.chars() + " characters");
        trail.clear();
        pass(Duration.ofHours(1));
        assertTrue(trail.chars() < 160_000, () -> trail.chars() + " characters");
    }

    @Test
    void mergedCommitsShowTheLastOffset() {
        List.of(5, 6, 7).forEach(offset -> commit("shop", offset));
        pass(Duration.ofMinutes(1));
        assertEquals(List.of(1L), counts("\"next_offset\":5"));
        assertEquals(List.of(2L), counts("\"next_offset\":7"));
    }

    private void commit(String group, long offset) {
        var request = CommitOffsetsRequest.newBuilder()
                .setGroupId(group)
                .addOffsets(OffsetCommit.newBuilder().setTopic("orders").setNextOffset(offset));
        authorizer.changedRoutinely(ANN, "GroupsService.CommitOffsets", group, request.build(), Status.OK);
    }

    @Test
    @Tag("slow")
    void aFloodOfMovedOffsetsIsBoundedAndHidesNoOtherCall() {
        var request = SetOffsetsRequest.newBuilder();
        for (int i = 0; i < 5_000; i++) {
            request.addOffsetsBuilder().setTopic(LONG + i);
        }
        for (int i = 0; i < 40; i++) {
            authorizer.changed(ANN, "GroupsService.SetOffsets", request.build(), Status.OK);
        }
        var longest = trail.containing("").stream().mapToInt(String::length).max();
        assertTrue(longest.orElseThrow() < 1_100_000, longest::toString);
        assertTrue(trail.chars() < 10_000_000, () -> trail.chars() + " characters");
        var abort = AbortTransactionRequest.newBuilder().setTransactionalId("orders");
        authorizer.changed(ANN, "TransactionService.AbortTransaction", abort.build(), Status.OK);
        assertFalse(trail.containing("orders").isEmpty());
        pass(Duration.ZERO);
        var omitted = trail.parsed("omission").getFirst().getAsJsonObject("counts");
        assertEquals(
                41,
                trail.containing("\"what\"").size()
                        + omitted.get("GroupsService.SetOffsets").getAsInt());
    }

    @Test
    @Tag("slow")
    void aFloodOfDeletionsHidesNoDeletion() {
        var request = deletion(LONG, 1_000);
        for (int i = 0; i < 60; i++) {
            authorizer.changed(ANN, "AdminService.DeleteRecords", request, Status.OK);
        }
        trail.clear();
        authorizer.changed(ANN, "AdminService.DeleteRecords", deletion("orders-", 100), Status.OK);
        authorizer.changed(ANN, "AdminService.DeleteRecords", deletion("orders-", 100), Status.CANCELLED);
        assertEquals(2, trail.containing("\"orders-100\"").size());
    }

    /// A program that applies its wanted state again and again must leave room for its real changes.
    @Test
    @Tag("slow")
    void repeatedChangesAreCountedAndLeaveRoomForNewOnes() {
        var request = deletion(LONG, 1_000);
        for (int i = 0; i < 80; i++) {
            authorizer.changed(ANN, "AdminService.DeleteRecords", request, Status.OK);
        }
        assertEquals(80, trail.containing(LONG + "1000").size(), "the trail and its excess hold each in full");
        long before = trail.mainChars();
        authorizer.changed(ANN, "AdminService.DeleteRecords", deletion("orders-", 1_000), Status.OK);
        assertTrue(trail.mainChars() - before > 20_000, "the new change is in the trail in full");
        long written = before / trail.containing(LONG + "1000").getFirst().length();
        pass(Duration.ofHours(3));
        assertEquals(List.of(80 - written), counts("\"event\":\"excess\""));
    }

    @Test
    void aGrantCannotHideBehindLongNames() {
        var request = AlterRulesRequest.newBuilder();
        for (int i = 1; i < 1_000; i++) {
            request.addAdd(AclRule.newBuilder().setPrincipal("ü".repeat(200) + i));
        }
        request.addAdd(AclRule.newBuilder().setPrincipal("mallory"));
        authorizer.changed(ANN, "AccessService.AlterRules", request.build(), Status.OK);
        assertEquals(1, trail.containing("mallory").size());
    }

    /// It needs no right, and its client can cancel it before it is refused.
    @Test
    void aCancelledDeletionOfNothingCountsAsAnAttempt() {
        for (int i = 0; i < 1_000; i++) {
            authorizer.changed(ANN.named(LONG), "AdminService.DeleteRecords", deletion("", 0), Status.CANCELLED);
        }
        assertTrue(trail.chars() < 300_000, () -> trail.chars() + " characters");
    }

    @Test
    void theValueOfARefusedKeyIsHidden() {
        var request = AlterSettingsRequest.newBuilder()
                .putSet("ssl.key.password", "hunter2")
                .putSet("disk.reserve", "7GiB");
        authorizer.changed(ANN, "AlterSettings", request.build(), Status.INVALID_ARGUMENT);
        var line = trail.containing("ssl.key.password").getFirst();
        assertTrue(line.contains("7GiB"), line);
        assertFalse(line.contains("hunter2"), line);
    }
}
