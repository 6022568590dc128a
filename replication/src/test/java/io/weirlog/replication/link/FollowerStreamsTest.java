package io.weirlog.replication.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.ReadSource;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.core.StreamSession;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FollowerStreamsTest {
    private static final BrokerId FOLLOWER = new BrokerId(3);
    private static final TopicPartition PARTITION = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

    private static final StreamSession SESSION = new StreamSession(1);

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<FollowerStream> heard = new ArrayList<>();
    private final List<FollowerStream> gone = new ArrayList<>();

    private final FollowerStream.Leaders leaders = new FollowerStream.Leaders() {
        @Override
        public boolean said(FollowerStream stream, TopicPartition partition, FollowerMessage message) {
            return heard.add(stream);
        }

        @Override
        public void gone(FollowerStream stream) {
            gone.add(stream);
        }

        @Override
        public void violated(FollowerStream stream) {
            throw new IllegalStateException("it gave no credit");
        }

        @Override
        public Optional<LeaderLogs.Read> read(TopicPartition partition, Offset from, int bytesMax, ReadSource source) {
            return Optional.empty();
        }
    };

    private static final class Deaf implements Outbound<ToFollower> {
        @Override
        public void send(List<ToFollower> messages) {
            // Nobody looks at it.
        }

        @Override
        public void close(String why) {
            // Nobody looks at it.
        }
    }

    private static ToLeader open(long session) {
        return new ToLeader.Say(
                PARTITION,
                new FollowerMessage.Open(
                        new StreamSession(session),
                        new LeaderEpoch(1),
                        new BrokerEpoch(1),
                        Optional.empty(),
                        Offset.ZERO,
                        Offset.ZERO));
    }

    /// Otherwise the leader would answer over the stream that is dead, and the follower wait until it asks again.
    @Test
    void anOpeningThatComesLateOnAStreamThatWasReplacedIsNotHeard() {
        var streams = new FollowerStreams(
                leaders,
                new ReplicationStream.Limits(1 << 20, 1 << 10, true),
                new FollowerStream.Threads(tasks::add, tasks::add, _ -> tasks::add, DelayedTasks.AT_ONCE),
                new WindowMemory(0),
                () -> 0);
        var former = streams.accept(FOLLOWER, new Deaf());
        var newest = streams.accept(FOLLOWER, new Deaf());
        newest.received(open(2));
        former.received(open(1));
        assertEquals(List.of(newest), heard);
        tasks.forEach(Runnable::run);
        assertEquals(List.of(former), gone);
    }

    private final ArrayDeque<Runnable> looks = new ArrayDeque<>();
    private final List<ToFollower> sent = new ArrayList<>();
    private long nowNanos = -5;

    private FollowerStream watched() {
        var streams = new FollowerStreams(
                leaders,
                new ReplicationStream.Limits(1 << 20, 1 << 10, true),
                new FollowerStream.Threads(
                        Runnable::run, Runnable::run, _ -> Runnable::run, (task, delayMillis) -> looks.add(task)),
                new WindowMemory(0),
                () -> nowNanos);
        return streams.accept(FOLLOWER, new Outbound<>() {
            @Override
            public void send(List<ToFollower> messages) {
                sent.addAll(messages);
            }

            @Override
            public void close(String why) {
                throw new IllegalStateException(why);
            }
        });
    }

    /// Under steady load the next records are never far: a watermark by itself would only cost.
    @Test
    void aWatermarkGoesByItselfOnceNothingElseDoes() {
        var stream = watched();
        stream.answer(PARTITION, moved(1));
        var startOver = new LeaderMessage.StartOver(SESSION, Offset.ZERO);
        stream.answer(PARTITION, startOver);
        assertEquals(
                List.of(new ToFollower.Say(PARTITION, moved(1)), new ToFollower.Say(PARTITION, startOver)),
                sent,
                "in the order in which they were told");
        stream.answer(PARTITION, moved(2));
        sent.clear();
        looks.remove().run();
        assertEquals(List.of(), sent, "it has just come");
        looks.remove().run();
        assertEquals(List.of(new ToFollower.Say(PARTITION, moved(2))), sent);
        assertEquals(0, looks.size(), "nothing is left to look after");
    }

    /// A disk may hold the thread that was to look, and with it the watermarks of all streams.
    @Test
    void anotherThreadLooksWhereTheFirstIsHeldUp() {
        var stream = watched();
        stream.answer(PARTITION, moved(1));
        nowNanos += 10_000_000;
        stream.answer(PARTITION, moved(2));
        assertEquals(1, looks.size(), "it may still come");
        var heldUp = looks.remove();
        nowNanos += 50_000_000;
        stream.answer(PARTITION, moved(3));
        heldUp.run();
        assertEquals(List.of(), sent, "it has been replaced");
        looks.remove().run();
        assertEquals(List.of(new ToFollower.Say(PARTITION, moved(3))), sent);
        assertEquals(0, looks.size());
    }

    private static LeaderMessage moved(long highWatermark) {
        return new LeaderMessage.Moved(SESSION, new LeaderMessage.Progress(new Offset(highWatermark), Offset.ZERO));
    }
}
