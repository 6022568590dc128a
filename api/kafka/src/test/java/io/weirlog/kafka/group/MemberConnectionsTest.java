package io.weirlog.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.assignment.MemberId;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.kafka.api.RequestContext.Closed;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemberConnectionsTest {
    private final List<String> reported = new ArrayList<>();
    private final CompletableFuture<Closed> first = new CompletableFuture<>();
    private boolean isEnabled = true;
    private final MemberConnections connections = new MemberConnections(
            () -> isEnabled, one -> reported.add(one.member().value()));

    private void heard(String member, CompletableFuture<Closed> connection) {
        connections.heard(new GroupId("readers"), new MemberId(member), OptionalInt.empty(), connection);
    }

    @Test
    void onlyTheLastConnectionOfAMemberCounts() {
        var second = new CompletableFuture<Closed>();
        heard("a", first);
        heard("b", first);
        heard("b", first);
        heard("a", second);
        first.complete(Closed.DISCONNECTED);
        assertEquals(List.of("b"), reported);
        second.complete(Closed.DISCONNECTED);
        assertEquals(List.of("b", "a"), reported);
    }

    @Test
    void aConnectionMayCloseWhileItsRequestWaits() {
        first.complete(Closed.DISCONNECTED);
        heard("a", first);
        assertEquals(List.of("a"), reported);
    }

    @Test
    void aStoppingNodeReportsNobody() {
        heard("a", first);
        first.complete(Closed.DRAINED);
        assertEquals(List.of(), reported);
    }

    @Test
    void nobodyIsReportedOnceTheOptionIsOff() {
        heard("a", first);
        isEnabled = false;
        first.complete(Closed.DISCONNECTED);
        assertEquals(List.of(), reported);
    }

    @Test
    void aConnectionRemembersOnlyItsLatestMembers() {
        for (int i = 0; i < 1_000; i++) {
            heard("m" + i, first);
        }
        first.complete(Closed.DISCONNECTED);
        assertTrue(reported.size() < 50, reported::toString);
        assertEquals("m999", reported.getLast());
    }
}
