package io.weirlog.mirror.role;

import static io.weirlog.server.MirrorProblems.SEALED_END_OFFSET;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.weirlog.log.ContiguousBatches;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.Leader;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Finds the final ends of sealed topics. Not thread-safe.
///
/// A probe is an import that no log can store. A leader that has applied the seal refuses it in the partition's turn,
/// and names the log's end. After that, only the markers of open transactions can be appended. So the end is final once
/// the last stable offset equals it.
final class Barrier {
    private static final long PROBE_OFFSET = Long.MAX_VALUE / 2;
    private static final ByteString PROBE = ByteString.copyFrom(ContiguousBatches.gap(PROBE_OFFSET, PROBE_OFFSET + 1));
    private static final long PROBE_MILLIS = 3_000;

    private final RoleChange change;
    private final Map<String, Extent> passed = new TreeMap<>();
    private final SortedMap<String, String> waiting = new TreeMap<>();

    /// A sealed end, or why the partition has none.
    private record Probed(OptionalLong end, String obstacle) {
        static Probed none(String obstacle) {
            return new Probed(OptionalLong.empty(), obstacle);
        }
    }

    Barrier(RoleChange change) {
        this.change = change;
    }

    /// Returns the extents of the topics whose ends are final.
    Map<String, Extent> passed() {
        return passed;
    }

    /// Returns why the other topics of the last look have not passed.
    SortedMap<String, String> waiting() {
        return waiting;
    }

    /// Looks once at the topics that have not passed yet, and returns what to wait for.
    Optional<String> look(Predicate<TopicView> selected) {
        return look(selected, (_, ends) -> ends);
    }

    /// @param ending appends the last markers to a sealed topic, and returns its new ends
    Optional<String> look(Predicate<TopicView> selected, BiFunction<TopicView, List<Long>, List<Long>> ending) {
        var topics = change.catalog.topics().values().stream()
                .filter(selected)
                .filter(topic -> !passed.containsKey(topic.name())
                        || passed.get(topic.name()).ends().size() != topic.partitions())
                .toList();
        var found = new ConcurrentSkipListMap<String, String>();
        var sealed = new ConcurrentSkipListMap<>(sealedEnds(topics, found));
        Site.concurrently(topics, topic -> {
            try {
                var ends = sealed.remove(topic.name());
                if (ends != null) {
                    sealed.put(topic.name(), ending.apply(topic, ends));
                }
            } catch (ProblemException e) {
                change.site.checkCancelled();
                found.put(
                        topic.name(),
                        "its transactions cannot be ended: " + e.problem().getMessage());
            }
            return topic;
        });
        var probed =
                topics.stream().filter(one -> sealed.containsKey(one.name())).toList();
        var extents = change.catalog.extents(probed, Isolation.ISOLATION_READ_COMMITTED);
        sealed.forEach((name, ends) -> {
            var extent = extents.get(name);
            if (extent == null) {
                found.put(name, "a leader has not answered");
            } else if (extent.ends().equals(ends)) {
                passed.put(name, extent);
            } else {
                int first = IntStream.range(0, ends.size())
                        .filter(number -> !ends.get(number).equals(extent.ends().get(number)))
                        .findFirst()
                        .orElseThrow();
                found.put(
                        name,
                        "partition " + first + " has an open transaction, or records that are not replicated yet");
            }
        });
        waiting.clear();
        waiting.putAll(found);
        return found.isEmpty() ? Optional.empty() : Optional.of(Marks.describe(found));
    }

    private Map<String, List<Long>> sealedEnds(List<TopicView> topics, Map<String, String> obstacles) {
        // A silent broker would cost the probe's whole time for each of its partitions.
        Set<Integer> silent = ConcurrentHashMap.newKeySet();
        var answers = topics.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions()).mapToObj(number -> Map.entry(topic, number)))
                .gather(Gatherers.mapConcurrent(
                        Site.DISTANT_CONCURRENCY, one -> probe(one.getKey(), one.getValue(), silent)))
                .toList()
                .iterator();
        var sealed = new TreeMap<String, List<Long>>();
        for (var topic : topics) {
            var ends = new ArrayList<Long>();
            for (int number = 0; number < topic.partitions(); number++) {
                var answer = answers.next();
                if (answer.end().isPresent()) {
                    ends.add(answer.end().getAsLong());
                } else {
                    obstacles.putIfAbsent(topic.name(), "partition " + number + answer.obstacle());
                }
            }
            if (ends.size() == topic.partitions()) {
                sealed.put(topic.name(), ends);
            }
        }
        return sealed;
    }

    private Probed probe(TopicView topic, int number, Set<Integer> silent) {
        change.site.checkCancelled();
        var leader = topic.leaders().get(number);
        if (leader.getAddress().isEmpty()) {
            return Probed.none(" has no leader");
        }
        var unanswered = Probed.none(" is led by broker " + leader.getBrokerId() + ", which does not answer");
        if (silent.contains(leader.getBrokerId())) {
            return unanswered;
        }
        var request = AppendRequest.newBuilder()
                .setTopic(topic.name())
                .setTopicId(topic.id())
                .setPartition(number)
                .setImported(true)
                .setExpectedBaseOffset(PROBE_OFFSET)
                .setBatch(PROBE);
        var problem = refusal(leader, request.build());
        if (problem.containsMetadata(SEALED_END_OFFSET)) {
            return new Probed(OptionalLong.of(Long.parseLong(problem.getMetadataOrThrow(SEALED_END_OFFSET))), "");
        }
        if (problem.getCode() == Status.Code.DEADLINE_EXCEEDED.value()) {
            silent.add(leader.getBrokerId());
            return unanswered;
        }
        boolean isBehind = problem.getReason() == ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET
                || problem.getMetadataOrDefault("config", "").equals(TopicConfigs.IMPORTING);
        return Probed.none(
                isBehind ? " has a leader that does not know of the change yet" : ": " + problem.getMessage());
    }

    private Problem refusal(Leader leader, AppendRequest probe) {
        try {
            return ClientCalls.blockingUnaryCall(
                            change.site.at(leader.getAddress()),
                            ProducerServiceGrpc.getAppendMethod(),
                            CallOptions.DEFAULT.withDeadlineAfter(PROBE_MILLIS, TimeUnit.MILLISECONDS),
                            probe)
                    .getResults(0)
                    .getFailure()
                    .getProblem();
        } catch (StatusRuntimeException e) {
            return Problems.fromThrowable(e);
        }
    }
}
