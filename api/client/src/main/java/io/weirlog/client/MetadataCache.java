package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The topics in use: their partition counts and leaders. Thread-safe.
///
/// What is cached may be old; whoever is told so by a broker refreshes it. An answer older than what this client has
/// seen already (a broker may lag behind the metadata) does not count.
final class MetadataCache {
    /// One that takes longer is asked of another broker.
    private static final Duration REFRESH_MAX = Duration.ofSeconds(2);

    private final UnaryCalls calls;
    private final ConcurrentMap<String, TopicMetadata> topics = new ConcurrentHashMap<>();
    private final SeenMetadata seen = new SeenMetadata();
    /// The cluster that counts so; empty until one has answered.
    private volatile String clusterId = "";
    /// Topics of which a broker has said that they are others by now.
    private final Set<String> doubted = ConcurrentHashMap.newKeySet();
    /// Topics that are being asked for while nobody waits for the answer.
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    MetadataCache(UnaryCalls calls) {
        this.calls = calls;
    }

    Optional<TopicMetadata> cached(String topic) {
        return Optional.ofNullable(topics.get(topic));
    }

    /// The topics that were asked for so far and are there.
    Collection<String> inUse() {
        return List.copyOf(topics.keySet());
    }

    /// Says that something was true at this metadata index.
    void saw(long metadataIndex) {
        seen.saw(metadataIndex);
    }

    /// The topic as cached, or as a broker tells it within `timeout`; without any time it is asked for all the
    /// same.
    ///
    /// @throws WeirlogException `UNKNOWN_TOPIC` if there is none; or if no broker tells it in time
    TopicMetadata topic(String topic, Duration timeout) throws InterruptedException {
        var known = topics.get(topic);
        if (known != null && (doubted.isEmpty() || !doubted.contains(topic))) {
            return known;
        }
        return fresh(topic, timeout);
    }

    /// Has a topic asked for without waiting: it is found in the cache another time.
    void ask(String topic) {
        if (asked.add(topic)) {
            refresh(List.of(topic), () -> asked.remove(topic));
        }
    }

    /// Says that there is another topic of this name: whoever sends to it next has to ask.
    void doubt(String topic) {
        if (topics.containsKey(topic)) {
            doubted.add(topic);
        }
    }

    private static WeirlogException notYet(String topic) {
        return WeirlogException.of(Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "the partitions of topic " + topic + " are not known yet, and the call cannot wait for them:"
                        + " try again in a moment",
                Map.of("topic", topic)));
    }

    /// The topic as a broker tells it now.
    ///
    /// @throws WeirlogException as [#topic]
    TopicMetadata fresh(String topic, Duration timeout) throws InterruptedException {
        if (timeout.isZero()) {
            ask(topic);
            throw notYet(topic);
        }
        var deadlineNanos = System.nanoTime() + timeout.toNanos();
        for (var attempts = 1; ; attempts++) {
            var remaining = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
            WeirlogException failure;
            try {
                var answer = calls.call(ClusterServiceGrpc.getDescribeClusterMethod(), request(topic), remaining);
                if (take(answer, List.of(topic))) {
                    return Optional.ofNullable(topics.get(topic)).orElseThrow(() -> unknown(topic));
                }
                failure = unknown(topic);
            } catch (WeirlogException e) {
                // Brokers may be starting: the caller said how long it is willing to wait.
                if (!RetryPolicy.isConnectionLoss(e.problem())) {
                    throw e;
                }
                failure = e;
            }
            var delayMillis = RetryPolicy.DEFAULT.delayMillis(
                    attempts, ThreadLocalRandom.current().nextDouble());
            if (System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis) - deadlineNanos >= 0) {
                throw failure;
            }
            calls.connections().pause(delayMillis);
        }
    }

    /// Asks anew for these topics; those that do not exist any more leave the cache. `done` is called on a network
    /// thread when an answer has arrived or failed to.
    void refresh(Collection<String> names, Runnable done) {
        var request = DescribeClusterRequest.newBuilder().addAllTopics(names).build();
        var timeout = Collections.min(
                List.of(REFRESH_MAX, calls.connections().config().requestTimeout()));
        calls.ask(ClusterServiceGrpc.getDescribeClusterMethod(), request, timeout, new UnaryCalls.Done<>() {
            @Override
            public void answered(DescribeClusterResponse answer) {
                try {
                    take(answer, names);
                } finally {
                    done.run();
                }
            }

            @Override
            public void failed(Problem problem) {
                done.run();
            }
        });
    }

    /// Takes what a broker said in passing of a partition's leader: with each answer, and rarely anything new.
    ///
    /// @param topicId of the topic that was spoken of: another one may have its name by now
    void leader(PartitionRef partition, ByteString topicId, Leader leader) {
        var known = cached(partition.topic()).flatMap(topic -> topic.leader(partition.partition()));
        if (known.isEmpty() || known.get().epoch().value() < leader.getLeaderEpoch()) {
            leader(partition, topicId, FromProto.leader(leader));
        }
    }

    /// Takes what a broker said of a partition's leader.
    ///
    /// @param topicId as above: the epochs of two topics have nothing to do with each other
    void leader(PartitionRef partition, ByteString topicId, LeaderDescription leader) {
        topics.computeIfPresent(
                partition.topic(),
                (name, topic) ->
                        topic.idBytes().equals(topicId) ? topic.withLeader(partition.partition(), leader) : topic);
    }

    /// Takes what a broker says of the topics that it was asked for; those that it does not know are gone. False if
    /// the answer is older than what was seen before: then it does not count.
    private boolean take(DescribeClusterResponse answer, Collection<String> names) {
        if (!answer.getClusterId().equals(clusterId)) {
            if (!clusterId.isEmpty()) {
                // One that was made anew at the same addresses counts from the beginning.
                seen.begin(answer.getMetadataIndex());
            }
            clusterId = answer.getClusterId();
        }
        if (!seen.takes(answer.getMetadataIndex(), System.nanoTime())) {
            return false;
        }
        var gone = new HashSet<>(names);
        for (var topic : answer.getTopicsList()) {
            topics.merge(topic.getTopic(), TopicMetadata.of(topic), (known, told) -> told.since(known));
            gone.remove(topic.getTopic());
        }
        topics.keySet().removeAll(gone);
        doubted.removeAll(names);
        return true;
    }

    private static DescribeClusterRequest request(String topic) {
        return DescribeClusterRequest.newBuilder().addTopics(topic).build();
    }

    /// What the client itself says of a topic that no broker told of.
    static WeirlogException unknown(String topic) {
        return WeirlogException.of(Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "there is no topic " + topic + ": create it first",
                Map.of("topic", topic)));
    }

    /// What the client itself says of a partition that has gone with its topic.
    static WeirlogException unknown(PartitionRef partition) {
        return WeirlogException.of(Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "there is no partition " + partition + " any more: its topic was deleted",
                Map.of("topic", partition.topic())));
    }
}
