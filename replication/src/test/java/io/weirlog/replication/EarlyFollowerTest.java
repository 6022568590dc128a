package io.weirlog.replication;

import static io.weirlog.replication.LonePartition.ID;
import static io.weirlog.replication.LonePartition.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.FollowerStream;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ToFollower;
import io.weirlog.replication.link.ToLeader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A follower learns of a leader epoch before its leader has begun it.
class EarlyFollowerTest {
    private static final BrokerId FOLLOWER = new BrokerId(2);

    private final CompletableFuture<LeaderMessage> answer = new CompletableFuture<>();

    @AutoClose
    private LonePartition lone;

    private FollowerStream stream;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        lone = new LonePartition(folder);
        lead(4);
        stream = lone.partitions().followers().accept(FOLLOWER, new Outbound<>() {
            @Override
            public void send(List<ToFollower> messages) {
                for (var message : messages) {
                    if (message instanceof ToFollower.Say say) {
                        answer.complete(say.message());
                    }
                }
            }

            @Override
            public void close(String why) {
                answer.completeExceptionally(new AssertionError(why));
            }
        });
    }

    @Test
    void itsNewestAttemptIsAcceptedWhenTheEpochBegins() throws Exception {
        open(1);
        open(2);
        lead(5);
        assertFirstAnswer(LeaderMessage.Accepted.class, 2);
    }

    @Test
    void aClosedAttemptIsForgotten() throws Exception {
        open(1);
        stream.received(new ToLeader.Say(ID, new FollowerMessage.Close(new StreamSession(1))));
        lead(5);
        open(2);
        assertFirstAnswer(LeaderMessage.Accepted.class, 2);
    }

    @Test
    @Tag("slow")
    void itIsRefusedIfTheEpochNeverBegins() throws Exception {
        open(1);
        assertFirstAnswer(LeaderMessage.Refused.class, 1);
    }

    private void lead(int epoch) throws Exception {
        lone.assign(List.of(SELF, FOLLOWER), Optional.of(SELF), epoch, LogConfig.defaults());
    }

    private void open(int session) {
        var open = new FollowerMessage.Open(
                new StreamSession(session),
                new LeaderEpoch(5),
                new BrokerEpoch(1),
                Optional.empty(),
                Offset.ZERO,
                Offset.ZERO);
        stream.received(new ToLeader.Say(ID, open));
    }

    private void assertFirstAnswer(Class<? extends LeaderMessage> kind, int session) throws Exception {
        assertEquals(
                new StreamSession(session),
                assertInstanceOf(kind, answer.get(20, TimeUnit.SECONDS)).session());
    }
}
