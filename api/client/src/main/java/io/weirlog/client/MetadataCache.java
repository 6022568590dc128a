package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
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
import org.jspecify.annotations.Nullable;

/// The topics in use: their partition counts and leaders. Thread-safe.
///
/// Entries may be stale, and callers refresh them when a broker indicates that. A response older than metadata that
/// this client has already seen is ignored, because its broker is lagging.
///
/// Metadata leaves out a forbidden topic just like one that does not exist. `DescribeTopic` tells the two apart: it
/// refuses a caller without the right, whether the topic exists or not.
final class MetadataCache {
    /// The refresh timeout, after which the next refresh uses another broker.
    private static final Duration REFRESH_MAX = Duration.ofSeconds(2);

    private final UnaryCalls calls;
    private final ConcurrentMap<String, TopicMetadata> topics = new ConcurrentHashMap<>();
    private final SeenMetadata seen = new SeenMetadata();
    /// The cluster to which the seen metadata index belongs; empty before the first response.
    private volatile String clusterId = "";
    /// The cached topics that may have been deleted or recreated.
    private final Set<String> doubted = ConcurrentHashMap.newKeySet();
    /// The topics with a background lookup in progress.
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    MetadataCache(UnaryCalls calls) {
        this.calls = calls;
    }

    Optional<TopicMetadata> cached(String topic) {
        return Optional.ofNullable(topics.get(topic));
    }

    /// Returns the names of the cached topics.
    Collection<String> inUse() {
        return List.copyOf(topics.keySet());
    }

    /// Records a metadata index from a response, so that older metadata is ignored.
    void saw(long metadataIndex) {
        seen.saw(metadataIndex);
    }

    /// Returns the cached topic, or fetches it within `timeout`. A zero timeout still starts a background lookup.
    ///
    /// @throws WeirlogException `UNKNOWN_TOPIC` if the topic does not exist, `NOT_ALLOWED` if it is forbidden, or
    ///     another reason if no broker responds in time
    TopicMetadata topic(String topic, Duration timeout) throws InterruptedException {
        var known = current(topic);
        return known != null ? known : fresh(topic, timeout);
    }

    /// Returns the cached topic unless it is in doubt. Allocates nothing, because each send calls it.
    @Nullable
    TopicMetadata current(String topic) {
        return doubted.isEmpty() || !doubted.contains(topic) ? topics.get(topic) : null;
    }

    /// Starts a background lookup that fills the cache.
    void ask(String topic) {
        if (asked.add(topic)) {
            refresh(List.of(topic), () -> asked.remove(topic));
        }
    }

    /// Marks a topic as possibly deleted or recreated, so that its next use fetches it again.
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

    /// Fetches the topic from a broker, even if it is cached.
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
                var site = site();
                var answer = calls.lookUp(ClusterServiceGrpc.getDescribeClusterMethod(), request(topic), remaining);
                if (take(answer, List.of(topic), site)) {
                    var found = topics.get(topic);
                    if (found != null) {
                        return found;
                    }
                    requireVisible(topic, Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
                }
                failure = unknown(topic);
            } catch (WeirlogException e) {
                // Retry a lost connection until the caller's timeout, because brokers may still be starting.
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
            calls.connections().counters().retries.increment();
        }
    }

    /// Throws the reason why the metadata left out a topic. Returns if the topic has appeared since.
    /// The topic counts as unknown if the answer takes longer than a refresh may.
    private void requireVisible(String topic, Duration remaining) {
        var timeout = Collections.min(List.of(remaining, refreshTimeout()));
        try {
            calls.lookUp(AdminServiceGrpc.getDescribeTopicMethod(), describe(topic), timeout);
        } catch (WeirlogException e) {
            throw isRefusal(e.problem()) || RetryPolicy.isConnectionLoss(e.problem()) ? e : unknown(topic);
        }
    }

    /// Asks in the background why the metadata left out a topic. `done` runs on a network thread.
    void askWhyMissing(String topic, UnaryCalls.Done<DescribeTopicResponse> done) {
        calls.ask(AdminServiceGrpc.getDescribeTopicMethod(), describe(topic), refreshTimeout(), done);
    }

    /// Returns whether the caller lacks a right or a valid login.
    static boolean isRefusal(Problem problem) {
        return problem.getCode() == Status.Code.PERMISSION_DENIED.value()
                || problem.getCode() == Status.Code.UNAUTHENTICATED.value();
    }

    private static DescribeTopicRequest describe(String topic) {
        return DescribeTopicRequest.newBuilder()
                .setName(topic)
                .setMaxPartitions(0)
                .build();
    }

    private Duration refreshTimeout() {
        return Collections.min(List.of(REFRESH_MAX, calls.connections().config().requestTimeout()));
    }

    /// Refreshes these topics in the background, and evicts those that are deleted or forbidden. `done` runs on a
    /// network thread when the request has succeeded or failed.
    void refresh(Collection<String> names, Runnable done) {
        var request = DescribeClusterRequest.newBuilder().addAllTopics(names).build();
        var site = site();
        calls.ask(ClusterServiceGrpc.getDescribeClusterMethod(), request, refreshTimeout(), new UnaryCalls.Done<>() {
            @Override
            public void answered(DescribeClusterResponse answer) {
                try {
                    take(answer, names, site);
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

    /// Applies the leader hint of a produce response. Every response has one, but it rarely changes anything.
    ///
    /// @param topicId the id of the topic concerned, which may have been recreated since
    void leader(PartitionRef partition, ByteString topicId, Leader leader) {
        var known = cached(partition.topic()).flatMap(topic -> topic.leader(partition.partition()));
        if (known.isEmpty() || known.get().epoch().value() < leader.getLeaderEpoch()) {
            leader(partition, topicId, FromProto.leader(leader));
        }
    }

    /// Updates a partition's cached leader if this one has a later epoch.
    ///
    /// @param topicId must match the cached topic, because epochs of different topics are not comparable
    void leader(PartitionRef partition, ByteString topicId, LeaderDescription leader) {
        topics.computeIfPresent(
                partition.topic(),
                (name, topic) ->
                        topic.idBytes().equals(topicId) ? topic.withLeader(partition.partition(), leader) : topic);
    }

    /// Caches the returned topics, and evicts requested ones that are missing. Returns false, and ignores the response,
    /// if it is older than metadata seen before.
    ///
    /// @param site the client's site before the request. After a move it is unknown which site has answered
    private boolean take(DescribeClusterResponse answer, Collection<String> names, int site) {
        if (site != site()) {
            return false;
        }
        var answering = calls.connections().cluster().incarnation(answer.getClusterId());
        if (!answering.equals(clusterId)) {
            if (!clusterId.isEmpty()) {
                // A cluster recreated at the same addresses restarts its metadata index.
                seen.begin(answer.getMetadataIndex());
            }
            clusterId = answering;
        }
        if (!seen.takes(answer.getMetadataIndex(), System.nanoTime())) {
            return false;
        }
        var gone = new HashSet<>(names);
        for (var topic : answer.getTopicsList()) {
            topics.merge(topic.getTopic(), TopicMetadata.of(topic, site), (known, told) -> told.since(known));
            gone.remove(topic.getTopic());
        }
        topics.keySet().removeAll(gone);
        doubted.removeAll(names);
        return true;
    }

    private int site() {
        return calls.connections().sites().site();
    }

    private static DescribeClusterRequest request(String topic) {
        return DescribeClusterRequest.newBuilder().addTopics(topic).build();
    }

    /// Creates the client-side error for a topic that is missing from the metadata.
    static WeirlogException unknown(String topic) {
        return WeirlogException.of(Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "there is no topic " + topic + ": create it first",
                Map.of("topic", topic)));
    }

    /// Creates the client-side error for a partition whose topic was deleted.
    static WeirlogException unknown(PartitionRef partition) {
        return WeirlogException.of(Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "there is no partition " + partition + " any more: its topic was deleted",
                Map.of("topic", partition.topic())));
    }
}
