package io.weirlog.kafka.migrate;

import static io.weirlog.kafka.migrate.KafkaSource.get;
import static io.weirlog.kafka.migrate.KafkaSource.ifOffered;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;

/// Reads the consumer groups and share groups of a Kafka cluster.
public final class SourceGroups {
    private static final Duration SHARE_PATIENCE = Duration.ofSeconds(60);

    private final Map<String, Object> properties;
    private final Admin admin;

    /// @param groups those that have offsets, sorted by name
    /// @param hidden the groups whose offsets the user may not read
    /// @param complete whether Kafka listed all groups, and not only those that the user may describe
    public record Listing(List<SourceGroup> groups, List<String> hidden, boolean complete) {}

    SourceGroups(Map<String, Object> properties, Admin admin) {
        this.properties = properties;
        this.admin = admin;
    }

    Listing read() {
        var rights = clusterRights();
        var listed = list();
        var committed = new TreeMap<String, Map<String, Map<Integer, SourceGroup.Position>>>();
        var hidden = new ArrayList<String>();
        requestOffsets(listed.values(), rights.contains(AclOperation.CLUSTER_ACTION))
                .forEach((name, answer) -> ifAllowed(answer)
                        .ifPresentOrElse(offsets -> committed.put(name, offsets), () -> hidden.add(name)));
        committed.values().removeIf(Map::isEmpty);
        listed.keySet().retainAll(committed.keySet());
        var active = active(listed.values());
        var configs = admin.describeConfigs(listed.values().stream()
                .filter(group -> group.type().isPresent() && !group.groupId().isEmpty())
                .map(group -> new ConfigResource(ConfigResource.Type.GROUP, group.groupId()))
                .toList());
        var groups = listed.values().stream()
                .map(group -> new SourceGroup(
                        group.groupId(),
                        type(group),
                        active.contains(group.groupId()),
                        committed.getOrDefault(group.groupId(), Map.of()),
                        configs(group, configs)))
                .toList();
        return new Listing(groups, hidden, rights.contains(AclOperation.DESCRIBE));
    }

    /// Fails if any broker does not answer: topics must not be opened while the offsets of its groups are missing.
    private SortedMap<String, GroupListing> list() {
        return get("its groups cannot be listed", admin.listGroups().all()).stream()
                .collect(Collectors.toMap(GroupListing::groupId, Function.identity(), (one, _) -> one, TreeMap::new));
    }

    private static SourceGroup.Type type(GroupListing group) {
        return switch (group.type().orElse(GroupType.CLASSIC)) {
            case SHARE -> SourceGroup.Type.SHARE;
            case CONSUMER -> SourceGroup.Type.CONSUMER;
            case STREAMS -> SourceGroup.Type.STREAMS;
            case CLASSIC, UNKNOWN -> SourceGroup.Type.CLASSIC;
        };
    }

    /// Kafka reports rights since 2.3. An older one is asked for its ACLs, which need DESCRIBE.
    private Set<AclOperation> clusterRights() {
        var rights = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                .authorizedOperations();
        return ifOffered("the user's rights", rights)
                .orElseGet(() -> ifAllowed(() -> ifOffered(
                                "its ACLs",
                                admin.describeAcls(AclBindingFilter.ANY).values()))
                        .map(_ -> Set.of(AclOperation.DESCRIBE))
                        .orElse(Set.of()));
    }

    /// Sends all requests together. Each supplier waits for the answer of one group.
    private SortedMap<String, Supplier<Map<String, Map<Integer, SourceGroup.Position>>>> requestOffsets(
            Collection<GroupListing> groups, boolean mayReadShareStates) {
        var shares = new HashMap<String, ListShareGroupOffsetsSpec>();
        var others = new HashMap<String, ListConsumerGroupOffsetsSpec>();
        for (var group : groups) {
            if (type(group) == SourceGroup.Type.SHARE) {
                shares.put(group.groupId(), new ListShareGroupOffsetsSpec());
            } else {
                others.put(group.groupId(), new ListConsumerGroupOffsetsSpec());
            }
        }
        var starts = admin.listShareGroupOffsets(shares);
        var commits = admin.listConsumerGroupOffsets(others);
        var answers = new TreeMap<String, Supplier<Map<String, Map<Integer, SourceGroup.Position>>>>();
        for (var group : groups) {
            var name = group.groupId();
            var failure = "the offsets of group " + name + " cannot be read";
            boolean exact = mayReadShareStates && group.groupState().equals(Optional.of(GroupState.EMPTY));
            answers.put(
                    name,
                    () -> shares.containsKey(name)
                            ? starts(name, get(failure, starts.partitionsToOffsetInfo(name)), exact)
                            : positions(name, get(failure, commits.partitionsToOffsetAndMetadata(name))));
        }
        return answers;
    }

    private static Map<String, Map<Integer, SourceGroup.Position>> starts(
            Map<TopicPartition, SharePartitionOffsetInfo> listed,
            BiFunction<TopicPartition, SharePartitionOffsetInfo, SourceGroup.Position> position) {
        var positions = new TreeMap<String, Map<Integer, SourceGroup.Position>>();
        listed.forEach((partition, info) -> positions
                .computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
                .put(partition.partition(), position.apply(partition, info)));
        return positions;
    }

    /// @param exact whether the share coordinators are asked for the acknowledgements beyond the listed offsets
    private Map<String, Map<Integer, SourceGroup.Position>> starts(
            String group, Map<TopicPartition, SharePartitionOffsetInfo> listed, boolean exact) {
        if (!exact || listed.isEmpty()) {
            return starts(listed, (_, info) -> ShareStates.listed(info));
        }
        var brokers = List.copyOf(
                get("its brokers cannot be listed", admin.describeCluster().nodes()));
        var topics = admin.describeTopics(
                        listed.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()))
                .topicNameValues();
        try (var requests = new BrokerRequests(new AdminClientConfig(properties), group)) {
            var states = new ShareStates(new ShareCoordinators(requests, brokers, group), SHARE_PATIENCE);
            return starts(listed, (partition, info) -> {
                try {
                    var topic =
                            get("the topic cannot be described", Objects.requireNonNull(topics.get(partition.topic())));
                    return states.exact(new TopicIdPartition(topic.topicId(), partition), info);
                } catch (SourceException e) {
                    return ShareStates.listed(info).unverified(e.getMessage());
                }
            });
        }
    }

    /// Returns the values that are not Kafka's built-in defaults. A classic group does not use its configs, so they may
    /// be hidden, and only those that were set on the group are kept for a later change of protocol.
    private static Optional<Map<String, String>> configs(GroupListing group, DescribeConfigsResult all) {
        boolean usesConfigs = type(group) == SourceGroup.Type.SHARE || type(group) == SourceGroup.Type.CONSUMER;
        var found = ifAllowed(() -> configs(
                group.groupId(),
                all,
                entry -> usesConfigs
                        ? !entry.isDefault()
                        : entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG));
        return usesConfigs ? found : Optional.of(found.orElse(Map.of()));
    }

    /// Kafka before 4.0 refuses the request as invalid.
    private static Map<String, String> configs(String group, DescribeConfigsResult all, Predicate<ConfigEntry> wanted) {
        var answer = all.values().get(new ConfigResource(ConfigResource.Type.GROUP, group));
        try {
            return answer == null
                    ? Map.of()
                    : get("the configs of group " + group + " cannot be read", answer).entries().stream()
                            .filter(entry -> wanted.test(entry) && entry.value() != null)
                            .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
        } catch (SourceException e) {
            if (e.getCause() instanceof InvalidRequestException) {
                return Map.of();
            }
            throw e;
        }
    }

    private static <T> Optional<T> ifAllowed(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (SourceException e) {
            if (e.getCause() instanceof AuthorizationException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// The names of the groups that have members.
    private Set<String> active(Collection<GroupListing> groups) {
        var active = new HashSet<String>();
        var unclear = new ArrayList<String>();
        for (var group : groups) {
            var state = group.groupState();
            if (state.isEmpty()) {
                unclear.add(group.groupId());
            } else if (state.get() != GroupState.EMPTY && state.get() != GroupState.DEAD) {
                active.add(group.groupId());
            }
        }
        // Kafka lists states since 2.6. Before, all groups were classic ones.
        if (!unclear.isEmpty()) {
            get(
                            "its groups cannot be described",
                            admin.describeClassicGroups(unclear).all())
                    .forEach((name, group) -> {
                        if (group.state() != ClassicGroupState.EMPTY && group.state() != ClassicGroupState.DEAD) {
                            active.add(name);
                        }
                    });
        }
        return active;
    }

    private Map<String, Map<Integer, SourceGroup.Position>> positions(
            String group, Map<TopicPartition, OffsetAndMetadata> committed) {
        if (committed.values().stream().anyMatch(Objects::isNull)) {
            var brokers =
                    get("its brokers cannot be listed", admin.describeCluster().nodes());
            try (var requests = new BrokerRequests(new AdminClientConfig(properties), group)) {
                return NegativeCommits.read(requests, brokers.iterator().next(), group);
            }
        }
        var positions = new TreeMap<String, Map<Integer, SourceGroup.Position>>();
        committed.forEach((partition, offset) -> positions
                .computeIfAbsent(partition.topic(), _ -> new TreeMap<>())
                .put(partition.partition(), new SourceGroup.Position(offset.offset(), offset.metadata())));
        return positions;
    }
}
