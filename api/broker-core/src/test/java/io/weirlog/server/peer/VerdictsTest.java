package io.weirlog.server.peer;

import static io.weirlog.server.SomeBrokers.brokerImage;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class VerdictsTest {
    private static final BrokerId OTHER = new BrokerId(2);

    private final List<Runnable> expiries = new ArrayList<>();
    private final Verdicts verdicts = new Verdicts((task, _) -> {
        expiries.add(task);
        return new CompletableFuture<>();
    });

    private void follow(long index, int epoch, boolean fenced) {
        var broker = brokerImage(OTHER, epoch, fenced);
        verdicts.onSnapshot(MetadataImage.of(
                MetadataState.EMPTY.followed(index, List.of(new MetadataEvent.BrokerRegistered(broker)))));
    }

    @Test
    void eachFencingIsReportedOnce() {
        var fencings = new ArrayList<Set<BrokerId>>();
        var _ = verdicts.subscribe((before, now) -> fencings.add(now.fencedSince(before)));
        follow(1, 1, false);
        follow(2, 1, true);
        follow(3, 1, true);
        assertEquals(List.of(Set.of(OTHER)), fencings);
        assertEquals(3, verdicts.current().metadataIndex());

        follow(4, 4, true);
        follow(5, 4, false);
        assertEquals(List.of(Set.of(OTHER), Set.of(OTHER), Set.of()), fencings);
    }

    @Test
    void aDemotionEndsUnlessItIsRepeated() {
        verdicts.demote(Set.of(OTHER));
        verdicts.demote(Set.of(OTHER));
        expiries.get(0).run();
        assertEquals(Set.of(OTHER), verdicts.current().demoted());
        expiries.get(1).run();
        assertEquals(Set.of(), verdicts.current().demoted());
    }

    @Test
    void aFailingListenerKeepsNothingFromTheOthers() throws Exception {
        var seen = new ArrayList<Boolean>();
        var _ = verdicts.subscribe((_, _) -> {
            throw new IllegalStateException("expected by the test");
        });
        var subscription = verdicts.subscribe((_, now) -> seen.add(now.cutOff()));
        verdicts.cutOff(true);
        verdicts.cutOff(true);
        subscription.close();
        verdicts.cutOff(false);
        assertEquals(List.of(true), seen);
    }
}
