package io.weirlog.kafka.migrate;

import io.weirlog.metadata.access.ReservedTopics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The Kafka cluster that topics are moved from. It is only read. Thread-safe.
public final class KafkaSource implements AutoCloseable {
    private static final long ANSWER_SECONDS_MAX = 90;
    /// Clients give up after a minute by default: too long for an address with a typing error.
    private static final String REACH_MILLIS_MAX = "20000";

    private static final Set<String> UNMARKED_INTERNAL_TOPICS = Set.of("__remote_log_metadata", "__cluster_metadata");

    private final Map<String, Object> properties;
    private final Admin admin;

    private KafkaSource(Map<String, Object> properties, Admin admin) {
        this.properties = properties;
        this.admin = admin;
    }

    /// @param properties Kafka client properties, including `bootstrap.servers`
    /// @throws SourceException if they cannot be used; nothing is connected yet
    public static KafkaSource open(Map<String, String> properties) {
        var all = new HashMap<String, Object>();
        all.put(AdminClientConfig.CLIENT_ID_CONFIG, "weirlog-migrate");
        // Kafka's clients compare these two timeouts, so a default for one could conflict with the user's other one.
        var timeouts =
                List.of(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG);
        if (timeouts.stream().noneMatch(properties::containsKey)) {
            timeouts.forEach(key -> all.put(key, REACH_MILLIS_MAX));
        } else if (!properties.containsKey(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG)) {
            all.put(
                    AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
                    properties.getOrDefault(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, REACH_MILLIS_MAX));
        }
        all.putAll(properties);
        OAuthSources.allow(properties);
        try {
            return new KafkaSource(all, Admin.create(all));
        } catch (KafkaException e) {
            throw SourceException.of("its clients cannot be set up", e);
        }
    }

    /// Returns the matching topics, sorted by name. Kafka's internal topics are always excluded.
    public List<SourceTopic> topics(Predicate<String> wanted) {
        var names = get("its topics cannot be listed", admin.listTopics().listings()).stream()
                .filter(topic -> !topic.isInternal() && !isInternal(topic.name()))
                .map(TopicListing::name)
                .filter(wanted)
                .sorted()
                .toList();
        var described = get(
                "its topics cannot be described", admin.describeTopics(names).allTopicNames());
        var resources = names.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        var configs = get(
                "its topics' configs cannot be read",
                admin.describeConfigs(resources).all());
        var topics = new ArrayList<SourceTopic>();
        for (var resource : resources) {
            var topic = described.get(resource.name());
            var config = configs.get(resource);
            if (topic != null && config != null) {
                var ours = SourceConfigs.of(config);
                topics.add(new SourceTopic(
                        resource.name(),
                        topic.topicId().toString(),
                        topic.partitions().size(),
                        ours.carried(),
                        ours.tiering(),
                        ours.leftOut(),
                        ours.changes()));
            }
        }
        return topics;
    }

    /// Returns the current offset range of each partition of a topic.
    public SortedMap<Integer, SourceRange> ranges(SourceTopic topic) {
        var partitions = partitions(topic);
        // Query in this order, so that concurrent writes cannot put the last stable offset beyond the end offset.
        var starts = offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        var stable = offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        var ends = offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        var ranges = new TreeMap<Integer, SourceRange>();
        for (var partition : partitions) {
            ranges.put(
                    partition.partition(),
                    new SourceRange(offset(starts, partition), offset(stable, partition), offset(ends, partition)));
        }
        return ranges;
    }

    private Map<TopicPartition, ListOffsetsResultInfo> offsets(
            Collection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        var wanted = partitions.stream().collect(Collectors.toMap(Function.identity(), _ -> spec));
        return get(
                "the offsets of " + partitions.iterator().next().topic() + " cannot be looked up",
                admin.listOffsets(wanted, new ListOffsetsOptions(isolation)).all());
    }

    private static long offset(Map<TopicPartition, ListOffsetsResultInfo> offsets, TopicPartition partition) {
        return Optional.ofNullable(offsets.get(partition))
                .orElseThrow(() -> new SourceException("Kafka: it does not tell the offsets of " + partition))
                .offset();
    }

    public SourceGroups.Listing groups() {
        return new SourceGroups(properties, admin).read();
    }

    /// Returns the bytes of one replica of each topic on Kafka's disks. The answer has all topics, also hidden ones.
    ///
    /// @throws SourceException without DESCRIBE on the cluster
    public Map<String, Long> localBytes() {
        var brokers = get(
                        "its brokers cannot be listed", admin.describeCluster().nodes())
                .stream()
                .map(Node::id)
                .toList();
        var largest = new HashMap<TopicPartition, Long>();
        get("its disks cannot be described", admin.describeLogDirs(brokers).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .forEach(directory -> directory
                        .replicaInfos()
                        .forEach((partition, replica) -> largest.merge(partition, replica.size(), Math::max)));
        var bytes = new TreeMap<String, Long>();
        largest.forEach((partition, size) -> bytes.merge(partition.topic(), size, Long::sum));
        return bytes;
    }

    /// Returns the sum of the offsets at which a tiered topic's partitions begin on Kafka's disks.
    public long localStarts(SourceTopic topic) {
        return offsets(partitions(topic), OffsetSpec.earliestLocal(), IsolationLevel.READ_UNCOMMITTED).values().stream()
                .mapToLong(ListOffsetsResultInfo::offset)
                .sum();
    }

    /// Returns the matching topics that the user may not describe, as far as the list of Kafka's disks reveals them.
    public List<String> hiddenTopics(Predicate<String> wanted) {
        List<String> stored;
        try {
            stored = localBytes().keySet().stream()
                    .filter(wanted.and(name -> !isInternal(name)))
                    .toList();
        } catch (SourceException deniedOrUnsupported) {
            return List.of();
        }
        var hidden = new TreeSet<String>();
        admin.describeTopics(stored).topicNameValues().forEach((name, answer) -> {
            try {
                get("its topics cannot be described", answer);
            } catch (SourceException e) {
                if (e.getCause() instanceof TopicAuthorizationException) {
                    hidden.add(name);
                }
            }
        });
        return List.copyOf(hidden);
    }

    private static boolean isInternal(String topic) {
        return Topic.isInternal(topic)
                || UNMARKED_INTERNAL_TOPICS.contains(topic)
                || ReservedTopics.ALL.contains(topic);
    }

    private static List<TopicPartition> partitions(SourceTopic topic) {
        return IntStream.range(0, topic.partitions())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
    }

    /// The cluster's ACLs, quotas and users.
    ///
    /// @param anonymous whether ACLs may be moved that would serve clients without a login
    public SourceAccess access(boolean anonymous) {
        var notes = new ArrayList<String>();
        var acls =
                ifOffered("its ACLs", admin.describeAcls(AclBindingFilter.ANY).values());
        if (acls.isEmpty()) {
            notes.add("Kafka has no authorizer (authorizer.class.name), so it has no ACLs and allows everything. With"
                    + " auth.mode=on Weirlog allows only what rules allow: add them with 'weirlog acl add'");
        }
        var quotas = ifOffered(
                "its quotas",
                admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
        if (quotas.isEmpty()) {
            notes.add("Kafka before 2.6 does not list its quotas: set them with 'weirlog quota set'");
        }
        var users = ifOffered("its users", admin.describeUserScramCredentials().users());
        if (users.isEmpty()) {
            notes.add("Kafka before 2.7 does not list its users: add them with 'weirlog user add'");
        }
        return new SourceAccess(
                SourceAcls.of(acls.orElse(List.of()), anonymous),
                SourceQuotas.of(quotas.orElse(Map.of())),
                users.orElse(List.of()).stream().sorted().toList(),
                notes);
    }

    /// Returns empty if the cluster lacks the feature, or is too old to list it.
    static <T> Optional<T> ifOffered(String what, KafkaFuture<T> answer) {
        try {
            return Optional.ofNullable(get(what + " cannot be listed", answer));
        } catch (SourceException e) {
            if (e.getCause() instanceof SecurityDisabledException
                    || e.getCause() instanceof UnsupportedVersionException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /// The batches of a partition, to be copied.
    public SourceBatches batches(String topic, int partition) {
        var id = new TopicPartition(topic, partition);
        return new SourceBatches(id, new BatchFetcher(id, new AdminClientConfig(properties), this::leader));
    }

    private Optional<Node> leader(TopicPartition partition) {
        var topic = get(
                        "the leader of " + partition + " cannot be looked up",
                        admin.describeTopics(List.of(partition.topic())).allTopicNames())
                .get(partition.topic());
        return Optional.ofNullable(topic)
                .flatMap(known -> known.partitions().stream()
                        .filter(one -> one.partition() == partition.partition())
                        .findFirst())
                .flatMap(known -> Optional.ofNullable(known.leader()))
                .filter(node -> !node.isEmpty());
    }

    /// The records of a partition from one offset to another, to be compared with a copy.
    public SourceRecords records(String topic, int partition, long from, long end) {
        var config = new HashMap<>(properties);
        config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "false");
        config.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, "false");
        config.remove(ConsumerConfig.GROUP_ID_CONFIG);
        try {
            var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            return new SourceRecords(new TopicPartition(topic, partition), consumer, from, end);
        } catch (KafkaException e) {
            throw SourceException.of("a consumer cannot be set up", e);
        }
    }

    static <T> T get(String whatFailed, KafkaFuture<T> answer) {
        try {
            return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw SourceException.of(whatFailed, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SourceException.of(whatFailed, e);
        }
    }

    @Override
    public void close() {
        admin.close();
    }
}
