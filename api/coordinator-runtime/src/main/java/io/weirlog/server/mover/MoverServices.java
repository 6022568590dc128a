package io.weirlog.server.mover;

import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.delay.DelayedCounts;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.BatchAppends;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.queue.LeasedRecords;
import io.weirlog.server.queue.QueueKind;
import io.weirlog.server.security.Authorizer;
import io.weirlog.server.transaction.AtomicWrites;
import io.weirlog.server.transaction.ServiceLogs;
import io.weirlog.server.transaction.Tickets;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/// Wires `Put` and the movers of this broker.
public final class MoverServices implements AutoCloseable {
    /// The number of concurrent moves is limited, because each needs a few mebibytes of memory.
    private static final int MOVES_IN_FLIGHT_MAX = 6;
    private static final int COPIES_IN_FLIGHT_MAX = 4;

    private final Dependencies broker;
    private final Targets targets;
    private final MoverWrites writes;
    private final Puts puts;
    private final DelayMovers delays;

    /// @param clientLogs append on behalf of the current client
    /// @param brokerLogs append on the broker's own behalf
    /// @param executor runs blocking tasks
    public record Dependencies(
            TopicLookup topics,
            TopicSettings settings,
            ReplicaManager partitions,
            BatchAppends appends,
            AtomicWrites writes,
            Tickets tickets,
            ServiceLogs clientLogs,
            ServiceLogs brokerLogs,
            Executor executor) {}

    public MoverServices(Dependencies broker, MetadataClient metadata, TopicOpenings openings, DelayedCounts counts) {
        var topics = broker.topics();
        this.broker = broker;
        this.targets = new Targets(topics, broker.settings(), broker.writes()::admits, counts::isEvicted);
        this.writes = new MoverWrites(broker.writes(), broker.brokerLogs(), targets);
        this.puts = new Puts(
                broker,
                targets,
                new TopicCreation(DelayedTopic.TOPIC, topics, metadata, openings::await, broker.executor()));
        this.delays = new DelayMovers(
                topics.self(),
                new StepRunner.Dependencies(
                        broker.partitions(), targets, writes, counts, new Semaphore(MOVES_IN_FLIGHT_MAX, true)));
    }

    public Puts puts() {
        return puts;
    }

    public QueueKind.Mover deadLetters(LeasedRecords records, Authorizer authorizer) {
        return new DeadLetterMovers(
                new DeadLetterCopy.Dependencies(
                        broker.topics(),
                        records,
                        broker.appends().quotas(),
                        new LetterRights(authorizer),
                        targets,
                        writes),
                new Semaphore(COPIES_IN_FLIGHT_MAX, true),
                broker.executor());
    }

    /// Returns the listener that starts and stops delay movers as this broker's leaderships change.
    public MetadataListener follower() {
        return delays;
    }

    @Override
    public void close() {
        delays.close();
    }
}
