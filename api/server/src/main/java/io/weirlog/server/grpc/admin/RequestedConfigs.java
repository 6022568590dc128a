package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataCommand.AlterTopicConfigs;
import io.weirlog.metadata.command.MetadataCommand.CreateTopic;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.core.ConfigRules;
import io.weirlog.metadata.core.LenientConfigs;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Turns the configs of a request into those of a metadata command.
///
/// The metadata machine accepts what Kafka accepts. This class applies the stricter checks to requests that do not ask
/// for `lenient_configs`.
final class RequestedConfigs {
    private final MetadataImage image;
    private final NodeConfig.NewTopics defaults;

    RequestedConfigs(MetadataImage image, NodeConfig.NewTopics defaults) {
        this.image = image;
        this.defaults = defaults;
    }

    /// Converts values with units to plain numbers. Kafka refuses units, and so does a request with its rules.
    static CreateTopicRequest parsed(CreateTopicRequest request) {
        return request.getLenientConfigs()
                ? request
                : request.toBuilder()
                        .putAllConfigs(TopicConfigs.plain(request.getConfigsMap()))
                        .build();
    }

    static AlterTopicRequest parsed(AlterTopicRequest request) {
        return request.getLenientConfigs()
                ? request
                : request.toBuilder()
                        .putAllSetConfigs(TopicConfigs.plain(request.getSetConfigsMap()))
                        .build();
    }

    Optional<Problem> problem(CreateTopicRequest request, CreateTopic command) {
        var topic = command.topic();
        var bare = new NewTopic(
                topic.name(),
                topic.topicId(),
                topic.partitions(),
                topic.replicationFactor(),
                topic.replicas(),
                Map.of());
        return refusal(
                topic.name(),
                new CreateTopic(command.requestId(), bare),
                problems(request.getConfigsMap(), request.getLenientConfigs(), topic.replicationFactor()));
    }

    Optional<Problem> problem(AlterTopicRequest request, AlterTopicConfigs command) {
        int factor = image.topic(request.getName())
                .map(TopicImage::replicationFactor)
                .orElse(0);
        var problems = problems(request.getSetConfigsMap(), request.getLenientConfigs(), factor);
        request.getDeleteConfigsList().stream()
                .filter(name -> !LenientConfigs.keys().containsKey(name))
                .forEach(
                        name -> TopicConfigs.unknown(name, image.featureLevel()).ifPresent(problems::add));
        var bare = new AlterTopicConfigs(command.requestId(), command.topic(), Map.of(), Set.of());
        return refusal(request.getName(), bare, problems);
    }

    private List<String> problems(Map<String, String> configs, boolean lenient, int replicationFactor) {
        var problems = new ArrayList<String>();
        var strict = new TreeMap<String, String>();
        new TreeMap<>(configs).forEach((name, value) -> {
            if (lenient || LenientConfigs.isLevel(name)) {
                LenientConfigs.problem(name, value, image.featureLevel()).ifPresent(problems::add);
            } else {
                strict.put(name, value);
            }
        });
        // The replication factor is below 1 if it is illegal or the topic is unknown. Both are refused later.
        problems.addAll(ConfigRules.strictProblems(
                strict, replicationFactor < 1 ? Integer.MAX_VALUE : replicationFactor, image.featureLevel()));
        return problems;
    }

    /// @param bare the command without its configs, so that the refusal names its other problems too
    private Optional<Problem> refusal(String topic, MetadataCommand bare, List<String> problems) {
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(Rejections.problem(ConfigRules.rejection(image.dryRun(bare), problems), topic));
    }

    /// The configs to store for a new topic, with this node's defaults.
    Map<String, String> ofNewTopic(CreateTopicRequest request) {
        var configs = new HashMap<>(defaults.stored(request.getConfigsMap()));
        if (!request.hasReplicationFactor() && request.getReplicasCount() == 0 && defaults.grow(image)) {
            configs.put(TopicConfigs.REPLICAS_GROW, "true");
        }
        return configs;
    }

    /// Returns the replication factor of a topic whose request names none.
    int defaultReplicationFactor() {
        return defaults.replicationFactor(image);
    }

    /// A deleted config gets the value that a new topic would have. The built-in default may be less safe.
    AlterTopicConfigs command(RequestId requestId, AlterTopicRequest request) {
        var set = new HashMap<>(request.getSetConfigsMap());
        var deleted = new HashSet<>(request.getDeleteConfigsList());
        for (var name : request.getDeleteConfigsList()) {
            var value = defaults.configs().get(name);
            if (request.containsSetConfigs(name) || !TopicConfigs.keys().containsKey(name)) {
                continue; // The machine refuses a config that is both set and deleted.
            }
            if (value == null) {
                deleted.add(TopicConfigs.inherited(name));
            } else {
                set.put(TopicConfigs.inherited(name), value);
            }
        }
        return new AlterTopicConfigs(
                requestId,
                new TopicRef.ByName(request.getName()),
                set,
                deleted,
                request.hasIfMirror() ? Optional.of(request.getIfMirror()) : Optional.empty());
    }
}
