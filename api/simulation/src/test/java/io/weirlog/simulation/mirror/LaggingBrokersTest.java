package io.weirlog.simulation.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.mirror.readers.DelayedJobs;
import io.weirlog.mirror.readers.Readers;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.Changes;
import io.weirlog.mirror.state.Kind;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.storage.v1.MirrorPhase;
import io.weirlog.storage.v1.MirrorRole;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A broker without the newest metadata hides nothing from the mirror (Y3).
@VirtualTime
@Tag("slow")
class LaggingBrokersTest {
    private static final Duration LAG = Duration.ofSeconds(3);

    @Test
    void theFirstDelayedJobIsCopied() {
        var cluster = withLaggingBroker();
        cluster.node(1).client().queues().put(List.of(ProducerRecord.of("mail", "first")), Duration.ofHours(1));
        var log = newState(cluster);

        DelayedJobs.copyNew(atLaggingBroker(cluster), log, _ -> true);

        assertTrue(DelayedJobs.count(log.state()) > 0);
    }

    @Test
    void theFirstRoleIsRead() {
        var cluster = withLaggingBroker();
        var role = MirrorRole.newBuilder()
                .setPhase(MirrorPhase.MIRROR_PHASE_DEMOTED)
                .build();
        newState(cluster).write(new Changes().put(Kind.ROLE, role));

        assertEquals(role, new StateLog(atLaggingBroker(cluster)).read().role());
    }

    @Test
    void theFirstGroupAndTheFirstQueueAreSurveyed() {
        var cluster = withLaggingBroker();
        cluster.node(1).client().queues().create("mail");
        cluster.node(1).groups().commitOffsets(SomeRequests.commitRequest("shop", "mail", 0));

        assertEquals(
                2, Readers.survey(atLaggingBroker(cluster), MirrorState.EMPTY).size());
    }

    @Test
    void theGroupsOfABrokerThatDoesNotKnowThatItLeadsAreSurveyed() {
        var cluster = new VirtualCluster(3, 1).startAll();
        cluster.createTopic("mail", 1);
        IntStream.range(0, 30)
                .forEach(number ->
                        cluster.node(1).groups().commitOffsets(SomeRequests.commitRequest("g" + number, "mail", 0)));
        cluster.cut(3, 1);
        cluster.kill(2);

        assertEquals(
                30,
                Readers.survey(new Site(cluster.node(1).client()), MirrorState.EMPTY)
                        .size());
    }

    private static VirtualCluster withLaggingBroker() {
        var cluster = new VirtualCluster(2, 1).startAll();
        cluster.node(1).createOn("mail", 1);
        cluster.cut(2, 1);
        cluster.runFor(Duration.ofSeconds(30));
        return cluster;
    }

    private static StateLog newState(VirtualCluster cluster) {
        var log = new StateLog(new Site(cluster.node(1).client()));
        log.create();
        log.read();
        return log;
    }

    /// The broker catches up while the calls are repeated.
    private static Site atLaggingBroker(VirtualCluster cluster) {
        long beganNanos = System.nanoTime();
        return new Site(cluster.node(2).client(), () -> {
            if (System.nanoTime() - beganNanos > LAG.toNanos()) {
                cluster.healAll();
            }
            return false;
        });
    }
}
