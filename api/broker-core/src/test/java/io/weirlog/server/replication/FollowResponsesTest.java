package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.EpochEnd;
import io.weirlog.log.ProducerTable;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.ToFollower;
import io.weirlog.server.replication.FollowRequests.Malformed;
import io.weirlog.wire.Framed;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FollowResponsesTest {
    private static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

    @Test
    void theDetailsOfACutReachTheFollower() throws Exception {
        var aliases = new Aliases();
        aliases.draw(ID);
        var responses = new FollowResponses(aliases);
        var session = new StreamSession(3);
        var common = new EpochEnd(new LeaderEpoch(0), new Offset(20));
        for (var message : List.of(
                new LeaderMessage.Diverged(session, common.epoch(), common.endOffset(), true),
                new LeaderMessage.StartOver(session, Offset.ZERO),
                new LeaderMessage.StartOver(session, Offset.ZERO, Optional.of(common), true))) {
            var encoded =
                    responses.encode(List.of(new ToFollower.Say(ID, message))).getFirst();
            assertEquals(message, responses.decode(encoded).getFirst().message());
        }
    }

    @Test
    void producersArriveWholeOrAreRefused() throws Exception {
        var aliases = new Aliases();
        aliases.draw(ID);
        var responses = new FollowResponses(aliases);
        var last = new ProducerTable.Appended(4, 5, 10, 11, 99);
        var producer = new ProducerTable.Entry(
                7, (short) 1, Optional.of(last), 99, OptionalInt.of(2), OptionalLong.of(8), List.of());
        var withEarlier = producer.withEarlier(List.of(new ProducerTable.Appended(1, 3, 2, 4, 98)));
        var progress = new LeaderMessage.Progress(new Offset(20), Offset.ZERO);
        for (var producers : List.<Optional<List<ProducerTable.Entry>>>of(
                Optional.empty(),
                Optional.of(List.of()),
                Optional.of(List.of(producer)),
                Optional.of(List.of(withEarlier)))) {
            var accepted = new LeaderMessage.Accepted(new StreamSession(3), progress, Offset.ZERO, producers);
            var encoded =
                    responses.encode(List.of(new ToFollower.Say(ID, accepted))).getFirst();
            assertEquals(accepted, responses.decode(encoded).getFirst().message());

            var damaged = encoded.message().toBuilder();
            damaged.getAcceptedBuilder()
                    .setProducers(damaged.getAccepted().getProducers().concat(ByteString.copyFromUtf8("x")));
            assertThrows(Malformed.class, () -> responses.decode(Framed.of(damaged.build())));
        }
    }
}
