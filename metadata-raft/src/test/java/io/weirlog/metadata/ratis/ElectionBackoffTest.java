package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Await;
import io.weirlog.metadata.QuorumConfig;
import io.weirlog.metadata.QuorumConfigs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ElectionBackoffTest {
    private final ElectionBackoff backoff = new ElectionBackoff(400, 0, 0);

    @Test
    void growsWhileTermsFollowEachOtherAndShrinksUnderALastingLeader() {
        var grown = IntStream.rangeClosed(1, 6).mapToObj(term -> backoff.step(term * 1_500L, term, term % 2 == 0));
        assertEquals(List.of(400, 400, 800, 1_600, 3_200, 3_200), grown.toList());

        assertEquals(3_200, backoff.step(68_999, 6, true));
        var shrunk = IntStream.rangeClosed(1, 4)
                .mapToObj(round -> backoff.step(9_000 + round * ElectionBackoff.CALM_MILLIS, 6, true));
        assertEquals(List.of(1_600, 800, 400, 400), shrunk.toList());
    }

    @Test
    void ordinaryFailoversAndOutagesLeaveItAlone() {
        for (int round = 1; round <= 10; round++) {
            long now = round * 100_000L;
            assertEquals(400, backoff.step(now, 20L * round, false));
            assertEquals(400, backoff.step(now + 60_000, 20L * round + 1, true));
            assertEquals(400, backoff.step(now + 70_000, 20L * round + 1, true));
        }
    }

    /// Fails if a new version of Ratis keeps its timeouts elsewhere.
    @Test
    @Timeout(60)
    void ratisUsesTheGrownTimeout(@TempDir Path directory) throws Exception {
        var config = config(directory);
        try (var server = server(config, directory)) {
            server.start();
            var division = server.getDivision(RaftGroupId.valueOf(config.clusterId()));
            assertEquals(600, division.properties().maxRpcTimeoutMs());

            AdjustableTimeouts.install(division, new LeaderContact(() -> 0)).set(2_400);

            assertTrue(division.properties().maxRpcTimeoutMs() >= 2_400, "a leader adds its majority's silence");
            Await.await("its election", () -> division.getInfo().isLeader());
            assertEquals(200, division.properties().minRpcTimeoutMs(), "a leader's heartbeats keep their pace");
        }
    }

    @Test
    @Tag("slow")
    @Timeout(120)
    void aVoterWhoseTermsKeepEndingGetsALongerTimeout(@TempDir Path directory) throws Exception {
        var config = config(directory);
        var group = RaftGroupId.valueOf(config.clusterId());
        try (var server = server(config, directory)) {
            server.start();
            var division = server.getDivision(group);
            var membership = new RatisMembership(server, group, server.getId(), Runnable::run);
            try (var watch = new VoterWatch(membership, config.tuning().timeouts(), new LeaderContact(() -> 0))) {
                watch.start(division);
                Await.await("the election timeout grows", () -> {
                    if (division.getInfo().isLeaderReady()) {
                        var _ = membership.stepDown(Duration.ofSeconds(2)).join();
                    }
                    return watch.electionTimeout().toMillis() > 600;
                });
            }
        }
    }

    private static QuorumConfig config(Path directory) {
        return QuorumConfigs.single(directory, new UUID(0, 13), new BrokerId(18))
                .with(QuorumConfig.Tuning.DEFAULT.with(new QuorumConfig.Timeouts(600, 1_500)));
    }

    static RaftServer server(QuorumConfig config, Path directory) throws IOException {
        RatisEnvironment.prepare();
        var group = RaftGroup.valueOf(
                RaftGroupId.valueOf(config.clusterId()),
                RatisMembership.peer(config.voters().getFirst()));
        return RaftServer.newBuilder()
                .setServerId(RatisMembership.peerId(config.nodeId()))
                .setGroup(group)
                .setStateMachine(new BaseStateMachine())
                .setOption(StartupOption.RECOVER)
                .setProperties(RatisSettings.of(config, directory))
                .build();
    }
}
