package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.link.ToFollower;
import io.weirlog.replication.link.ToLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FollowProbesTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private final Aliases aliases = new Aliases();

    /// A lookup of the latest offsets of a large topic asks for all its partitions at once.
    @Test
    void theProbesOfManyPartitionsAndTheirAnswersTravelTogether() throws Exception {
        var probes = new ArrayList<ToFollower>();
        var answers = new ArrayList<ToLeader>();
        for (var number = 0; number < 100; number++) {
            var partition = new TopicPartition(TOPIC, number);
            aliases.draw(partition);
            var session = new StreamSession(number + 7);
            probes.add(new ToFollower.Say(partition, new LeaderMessage.Probe(session, number)));
            answers.add(new ToLeader.Say(partition, new FollowerMessage.StillFollows(session, number)));
        }
        var responses = new FollowResponses(aliases);
        var asked = responses.encode(probes);
        assertEquals(1, asked.size());
        assertEquals(
                probes,
                responses.decode(asked.getFirst()).stream()
                        .map(one -> new ToFollower.Say(one.partition(), one.message()))
                        .toList());
        var requests = new FollowRequests(aliases);
        var answered = requests.encode(answers);
        assertEquals(1, answered.size());
        assertEquals(answers, List.copyOf(requests.decode(answered.getFirst())));
    }
}
