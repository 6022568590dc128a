package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.FormerLeader;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderContactTest {
    private static final BrokerId LEADER = new BrokerId(1);
    private static final BrokerId OTHER = new BrokerId(2);

    private long now;
    private final LeaderContact contact = new LeaderContact(() -> now);

    @BeforeEach
    void follow() {
        contact.heard(LEADER, 5);
        run(1_000);
        contact.heard(LEADER, 5);
    }

    private void run(long millis) {
        for (long end = now + millis; now < end; ) {
            now++;
            var _ = contact.tick();
        }
    }

    @Test
    void aSilentLeaderIsReportedOnceWithItsSilence() {
        run(700);
        assertEquals(Optional.of(new FormerLeader(LEADER, 700, false)), contact.take());
        assertEquals(Optional.empty(), contact.take());
    }

    @Test
    void aPauseOfThisProcessIsNoSilenceOfTheLeader() {
        now += 60_000;
        assertEquals(Optional.of(new FormerLeader(LEADER, 250, false)), contact.take());
    }

    @Test
    void aLeaderIsGoneIfItsStreamBreaksAndItsPortAcceptsNothing() {
        assertTrue(contact.broke(LEADER));
        assertFalse(contact.broke(LEADER), "one probe is enough");
        run(99);
        assertFalse(contact.isGone(LEADER));
        run(1);
        assertEquals(Optional.of(new FormerLeader(LEADER, 100, true)), contact.take());
    }

    @Test
    void aLeaderWhosePortAcceptsIsOnlySilent() {
        assertTrue(contact.broke(LEADER));
        run(300);
        contact.reached(LEADER);
        assertEquals(Optional.of(new FormerLeader(LEADER, 300, false)), contact.take());
    }

    @Test
    void aLeaderThatReconnectsIsNotGone() {
        assertTrue(contact.broke(LEADER));
        contact.heard(LEADER, 5);
        run(300);
        assertFalse(contact.isGone(LEADER));
    }

    @Test
    void aDeposedLeaderChangesNothing() {
        run(200);
        contact.heard(OTHER, 4);
        assertFalse(contact.broke(OTHER));
        assertEquals(Optional.of(new FormerLeader(LEADER, 200, false)), contact.take());
    }

    @Test
    void aLeaderThatDidNotLastIsNoPredecessor() {
        contact.heard(OTHER, 6);
        run(999);
        contact.heard(OTHER, 6);
        assertEquals(Optional.empty(), contact.take());
    }
}
