package io.weirlog.cli.topic;

import io.weirlog.cli.declare.Change.Step;
import io.weirlog.cli.declare.Comparison;
import io.weirlog.cli.declare.Declaration;
import io.weirlog.cli.declare.Entry;
import io.weirlog.cli.declare.Section;
import io.weirlog.client.NewTopic;
import io.weirlog.client.TopicConfig;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.ShellCommand;
import io.weirlog.server.config.OfflineChecks;
import io.weirlog.server.config.Units;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.ErrorReason;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The topics of a file. Their keys are the options of `topic create`.
public final class DeclaredTopics implements Section {
    private static final String PARTITIONS = "partitions";
    private static final String REPLICAS = "replication-factor";
    private static final String CONFIG = "config";
    private static final String MAY_DELETE = "may-delete-records";

    private final Map<String, Integer> partitions = new TreeMap<>();

    /// Returns a view of the least number of partitions of each topic that has been read.
    public Map<String, Integer> partitions() {
        return Collections.unmodifiableMap(partitions);
    }

    @Override
    public Declared read(Entry entry) {
        OfflineChecks.topic(entry.name()).ifPresent(entry::fault);
        boolean mayDelete = entry.isTrue(MAY_DELETE);
        var topic = entry.options(TopicFlags::new, flags -> checked(flags.named(entry.name())));
        topic.ifPresent(one -> partitions.put(one.name(), one.partitions().orElse(1)));
        return comparison -> {
            var present = comparison.target().topics().get(entry.name());
            if (present == null) {
                create(topic.orElseThrow(), comparison);
            } else {
                resize(entry, topic.orElseThrow(), present, comparison);
                configure(entry, topic.orElseThrow().configs(), mayDelete, comparison);
            }
        };
    }

    private static NewTopic checked(NewTopic topic) {
        if (topic.partitions().orElse(1) < 1 || topic.replicationFactor().orElse(1) < 1) {
            throw new IllegalArgumentException("must be at least 1");
        }
        topic.configs().forEach((key, value) -> Entry.refuse(OfflineChecks.config(key, value)));
        return topic;
    }

    private static void create(NewTopic topic, Comparison comparison) {
        var admin = comparison.client().admin();
        var values = new LinkedHashMap<String, Object>();
        topic.partitions().ifPresent(count -> values.put(PARTITIONS, count));
        topic.replicationFactor().ifPresent(count -> values.put(REPLICAS, count));
        values.putAll(withUnits(topic.configs()));
        validate(topic, comparison, () -> admin.validateTopic(topic));
        comparison.add(Step.TOPICS, Comparison.creation(values), () -> admin.createTopic(topic));
    }

    /// A quota that the file declares changes before the topics, and is checked with its new limit.
    private static void validate(NewTopic topic, Comparison comparison, Runnable call) {
        try {
            comparison.validate(call);
        } catch (WeirlogException e) {
            boolean isDeclared = comparison.declaration().names("quotas").stream()
                    .anyMatch(pattern -> topic.name().startsWith(pattern.replace("*", "")));
            if (e.reason() != ErrorReason.ERROR_REASON_QUOTA_FULL || !isDeclared) {
                throw e;
            }
        }
    }

    private static void resize(Entry entry, NewTopic topic, TopicListing present, Comparison comparison) {
        var client = comparison.client();
        int replicas = topic.replicationFactor().orElse(present.replicationFactor());
        // A listing also counts the replicas that a running move will remove.
        if (replicas != present.replicationFactor() && replicas != replicas(client, topic.name())) {
            entry.at(REPLICAS)
                    .fault("the topic has " + replicas(client, topic.name()) + ": first move its data with "
                            + ShellCommand.format("weirlog topic alter %s -r %s", topic.name(), replicas));
        }
        int partitions = topic.partitions().orElse(present.partitions());
        if (partitions < present.partitions()) {
            entry.at(PARTITIONS).fault("the topic has " + present.partitions() + ", and their number can only grow");
        } else if (partitions > present.partitions()) {
            var request =
                    CreatePartitionsRequest.newBuilder().setName(topic.name()).setPartitions(partitions);
            validate(
                    topic,
                    comparison,
                    () -> client.calls()
                            .call(
                                    AdminServiceGrpc.getCreatePartitionsMethod(),
                                    request.setValidateOnly(true).build()));
            comparison.add(
                    Step.TOPICS,
                    List.of(PARTITIONS + " " + present.partitions() + " -> " + partitions),
                    () -> client.admin().createPartitions(topic.name(), partitions));
        }
    }

    private static int replicas(WeirlogClient client, String topic) {
        var first = client.admin().describeTopic(topic).partitions().getFirst();
        return first.replicas().size() - first.removingReplicas().size();
    }

    private static void configure(Entry entry, Map<String, String> wanted, boolean mayDelete, Comparison comparison) {
        if (wanted.isEmpty()) {
            return;
        }
        var client = comparison.client();
        var configs = client.admin().describeTopic(entry.name()).configs();
        if (configs.isEmpty()) {
            throw new IllegalArgumentException("you need the right describe-configs on the topic " + entry.name());
        }
        // A value that is only the default is set too, or it would change with the default.
        var present = configs.stream()
                .filter(config -> config.overridden() || !config.value().equals(wanted.get(config.key())))
                .collect(Collectors.toMap(TopicConfig::key, TopicConfig::value));
        var differences = Comparison.differences(withUnits(present), withUnits(wanted));
        if (differences.isEmpty()) {
            return;
        }
        var request = AlterTopicRequest.newBuilder()
                .setName(entry.name())
                .putAllSetConfigs(wanted)
                .setValidateOnly(true)
                .setEstimateDeletion(true);
        comparison.validate(() -> {
            var loss = client.calls()
                    .call(AdminServiceGrpc.getAlterTopicMethod(), request.build())
                    .getDeletion();
            if (mayDelete) {
                loss.getWarningsList().forEach(comparison::warn);
            } else if (loss.getMayDelete() || loss.getWarningsCount() > 0) {
                entry.at(CONFIG)
                        .fault(String.join(", ", differences) + " needs " + MAY_DELETE + ": true, because "
                                + (loss.getWarningsCount() > 0
                                        ? String.join("; ", loss.getWarningsList())
                                        : "the topic would keep fewer records"));
            }
        });
        comparison.add(Step.TOPICS, differences, () -> client.admin().alterTopic(entry.name(), wanted, Set.of()));
    }

    private static Map<String, String> withUnits(Map<String, String> configs) {
        var shown = new TreeMap<>(configs);
        shown.replaceAll((key, value) -> {
            if (!value.matches("\\d{1,18}")) {
                return value;
            }
            long number = Long.parseLong(value);
            return key.endsWith(".ms")
                    ? Units.showDuration(Duration.ofMillis(number))
                    : key.endsWith(".bytes") ? Units.showBytes(number) : value;
        });
        return shown;
    }

    @Override
    public Map<String, Map<String, Object>> export(WeirlogClient client, Consumer<String> omitted) {
        var topics = client.admin().listTopics().stream()
                .filter(topic -> OfflineChecks.topic(topic.name()).isEmpty())
                .toList();
        var exported = new TreeMap<String, Map<String, Object>>();
        Declaration.concurrently(topics, topic -> Map.entry(topic.name(), export(client, topic, omitted)))
                .forEach(one -> exported.put(one.getKey(), one.getValue()));
        return exported;
    }

    private static Map<String, Object> export(WeirlogClient client, TopicListing topic, Consumer<String> omitted) {
        var own = new TreeMap<String, String>();
        var configs = client.admin().describeTopic(topic.name()).configs();
        if (configs.isEmpty()) {
            omitted.accept("the configs of topic " + topic.name() + ", which need the right describe-configs");
        }
        for (var config : configs) {
            if (config.overridden() && !OfflineChecks.isState(config.key())) {
                OfflineChecks.config(config.key(), config.value())
                        .ifPresentOrElse(
                                why -> omitted.accept("a config of topic " + topic.name() + ": " + why),
                                () -> own.put(config.key(), config.value()));
            }
        }
        var values = new LinkedHashMap<String, Object>();
        values.put(PARTITIONS, topic.partitions());
        values.put(REPLICAS, replicas(client, topic.name()));
        if (!own.isEmpty()) {
            values.put(CONFIG, withUnits(own));
        }
        return values;
    }
}
