package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.FollowAccepted;
import io.weirlog.internal.v1.FollowOpen;
import io.weirlog.internal.v1.FollowProgress;
import io.weirlog.internal.v1.FollowRequest;
import io.weirlog.internal.v1.FollowResponse;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.link.ToLeader;
import io.weirlog.wire.Framed;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// What brokers of version 0.1.0 say, who lack the newer fields.
class FirstVersionTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));

    private final Aliases aliases = new Aliases();

    @Test
    void aFollowerIsNotAskedWhetherItFollows() throws Exception {
        var open = FollowOpen.newBuilder()
                .setAlias(1)
                .setTopicId(ByteString.copyFrom(TOPIC.toBytes()))
                .setSession(7)
                .setLeaderEpoch(3)
                .setBrokerEpoch(2)
                .setLogEnd(100)
                .build();
        var decoded = new FollowRequests(aliases)
                .decode(FollowRequest.newBuilder().setOpen(open).build());
        var said = (FollowerMessage.Open) ((ToLeader.Say) decoded.iterator().next()).message();
        assertFalse(said.answersProbes());
        assertEquals(Offset.ZERO, said.droppedDeletesEnd());
    }

    /// It does not note which tombstones its compaction has dropped: any that are committed, perhaps.
    @Test
    void ofALeadersLogAnyTombstoneMayBeMissing() throws Exception {
        var alias = aliases.draw(new TopicPartition(TOPIC, 0));
        var accepted = FollowAccepted.newBuilder()
                .setAlias(alias)
                .setSession(7)
                .setProgress(FollowProgress.newBuilder().setHighWatermark(90))
                .build();
        var decoded = new FollowResponses(aliases)
                .decode(Framed.of(
                        FollowResponse.newBuilder().setAccepted(accepted).build()));
        assertEquals(
                new Offset(90), ((LeaderMessage.Accepted) decoded.getFirst().message()).droppedDeletesEnd());
    }
}
