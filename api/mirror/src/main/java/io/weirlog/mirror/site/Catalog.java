package io.weirlog.mirror.site;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.Positions;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.v1.ListOffsetsRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.StartPosition;
import io.weirlog.v1.Topic;
import io.weirlog.v1.TopicFate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Reads a cluster's topics and their offsets. Its methods block. Not thread-safe.
public final class Catalog {
    private static final int PAGE_SIZE = 5_000;
    private static final int PARTITIONS_PER_REQUEST = 1_000;

    private final Site site;
    private final Predicate<String> selected;
    private final Interner<String> texts = Interners.newWeakInterner();
    private SortedMap<String, TopicView> topics = Collections.emptySortedMap();
    private Map<String, ByteString> unselected = Map.of();
    private long metadataIndex;
    private Map<ByteString, TopicFate> fates = Map.of();
    private long fatesIndex;

    public Catalog(Site site, Predicate<String> selected) {
        this.site = site;
        this.selected = selected;
    }

    /// Returns the selected topics, with every change that was acknowledged before the call.
    public SortedMap<String, TopicView> topics() {
        var listing = list();
        if (listing.index() != metadataIndex) {
            var described = new TreeMap<String, TopicView>();
            topics = site.retry(() -> complete(described, listing));
            unselected = listing.unselected();
            metadataIndex = listing.index();
        }
        return topics;
    }

    /// Returns the ids of the topics that the last call of [#topics] has left out, by their names.
    public Map<String, ByteString> unselected() {
        return unselected;
    }

    /// Returns the deletions and erasures by topic id, with all that the last call of [#topics] has shown.
    public Map<ByteString, TopicFate> fates() {
        if (fatesIndex != metadataIndex) {
            var request = ListTopicsRequest.newBuilder()
                    .setPageSize(1)
                    .setNewest(true)
                    .setWithFates(true);
            var response = site.call(AdminServiceGrpc.getListTopicsMethod(), request.build());
            fates = Maps.uniqueIndex(response.getFatesList(), TopicFate::getTopicId);
            fatesIndex = metadataIndex;
        }
        return fates;
    }

    private record Listing(List<String> names, Map<String, ByteString> unselected, long index) {}

    private Listing list() {
        var request = ListTopicsRequest.newBuilder().setPageSize(PAGE_SIZE).setNewest(true);
        var pages = site.pages(AdminServiceGrpc.getListTopicsMethod(), request.build())
                .toList();
        var names = new ArrayList<String>();
        var others = new TreeMap<String, ByteString>();
        pages.stream().flatMap(page -> page.getTopicsList().stream()).forEach(topic -> {
            if (selected.test(topic.getName())) {
                names.add(topic.getName());
            } else {
                others.put(topic.getName(), topic.getTopicId());
            }
        });
        return new Listing(names, others, pages.getFirst().getMetadataIndex());
    }

    /// Describes the listed topics that `described` lacks.
    ///
    /// A broker that lags does not know a new topic either, so only another listing proves a deletion (Y3).
    private SortedMap<String, TopicView> complete(SortedMap<String, TopicView> described, Listing listing) {
        var missing = new TreeSet<>(listing.names());
        missing.removeAll(described.keySet());
        for (var found :
                Site.concurrently(missing, Site.DISTANT_CONCURRENCY, name -> describe(name, listing.index()))) {
            found.ifPresent(topic -> described.put(topic.name(), topic));
        }
        missing.removeAll(described.keySet());
        if (!missing.isEmpty() && list().names().stream().anyMatch(missing::contains)) {
            throw new ProblemException(ServerProblems.unavailable(
                    ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "a broker's metadata lag behind"));
        }
        return Collections.unmodifiableSortedMap(described);
    }

    private Optional<TopicView> describe(String name, long indexMin) {
        return site.find(
                        AdminServiceGrpc.getDescribeTopicMethod(),
                        DescribeTopicRequest.newBuilder().setName(name).build(),
                        Set.of(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC))
                .filter(answer -> answer.getMetadataIndex() >= indexMin)
                .map(answer -> view(answer.getTopic()));
    }

    private TopicView view(Topic topic) {
        var configs = ImmutableMap.<String, String>builder();
        var overridden = ImmutableSet.<String>builder();
        for (var config : topic.getConfigsList()) {
            var key = texts.intern(config.getKey());
            configs.put(key, texts.intern(config.getValue()));
            if (config.getOverridden()) {
                overridden.add(key);
            }
        }
        configs.put(TopicConfigs.OFFSET_GAPS, topic.getOffsetGaps());
        if (!topic.getOffsetGaps().isEmpty()) {
            overridden.add(TopicConfigs.OFFSET_GAPS);
        }
        if (topic.getMayBeHeld()) {
            configs.put(TopicConfigs.RETENTION_HOLDS, "true");
            overridden.add(TopicConfigs.RETENTION_HOLDS);
        }
        var leaders = topic.getPartitionsList().stream()
                .map(one -> one.getLeader().toBuilder()
                        .setLeaderEpoch(one.getLeaderEpoch())
                        .build())
                .toList();
        return new TopicView(topic.getName(), topic.getTopicId(), configs.buildOrThrow(), overridden.build(), leaders);
    }

    /// Reads the starts, and then the ends. It leaves out a topic unless all its partitions answer.
    ///
    /// A replaced leader may not know its fate yet, so its answer does not count: it could lack committed records.
    public Map<String, Extent> extents(Collection<TopicView> of) {
        return extents(of, Isolation.ISOLATION_READ_UNCOMMITTED);
    }

    /// With `ISOLATION_READ_COMMITTED`, the ends are the last stable offsets.
    public Map<String, Extent> extents(Collection<TopicView> of, Isolation isolation) {
        var starts = offsets(of, Positions.EARLIEST, Isolation.ISOLATION_READ_UNCOMMITTED);
        var ends = offsets(of, Positions.LATEST, isolation);
        var extents = new TreeMap<String, Extent>();
        starts.forEach((name, first) ->
                Optional.ofNullable(ends.get(name)).ifPresent(last -> extents.put(name, new Extent(first, last))));
        return extents;
    }

    private Map<String, List<Long>> offsets(Collection<TopicView> of, StartPosition position, Isolation isolation) {
        var led = of.stream()
                .filter(topic -> topic.leaders().stream()
                        .noneMatch(one -> one.getAddress().isEmpty()))
                .toList();
        var queries = led.stream()
                .flatMap(topic -> IntStream.range(0, topic.partitions())
                        .mapToObj(number -> Positions.query(topic.name(), topic.id(), number, position)))
                .toList();
        var answers = Site.concurrently(
                        Lists.partition(queries, PARTITIONS_PER_REQUEST),
                        some -> site.call(
                                        ConsumerServiceGrpc.getListOffsetsMethod(),
                                        ListOffsetsRequest.newBuilder()
                                                .addAllPartitions(some)
                                                .setIsolation(isolation)
                                                .build())
                                .getOffsetsList())
                .stream()
                .flatMap(List::stream)
                .iterator();
        var offsets = new TreeMap<String, List<Long>>();
        for (var topic : led) {
            var known = new ArrayList<Long>();
            for (var leader : topic.leaders()) {
                var answer = answers.next();
                if (answer.hasOffset() && answer.getLeader().getLeaderEpoch() >= leader.getLeaderEpoch()) {
                    known.add(answer.getOffset());
                }
            }
            if (known.size() == topic.partitions()) {
                offsets.put(topic.name(), known);
            }
        }
        return offsets;
    }
}
