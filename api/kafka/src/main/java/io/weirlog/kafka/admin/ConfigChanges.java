package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.share.GroupConfigs;
import io.weirlog.metadata.core.TopicConfigKey;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AlterTopicRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Changes the configs of topics, groups and brokers, for both APIs that alter configs.
final class ConfigChanges {
    private final TopicLookup topics;
    private final GroupConfigs groups;
    private final BrokerConfigChanges brokers;

    ConfigChanges(ServedBroker broker, TopicLookup topics, GroupConfigs groups) {
        this.topics = topics;
        this.groups = groups;
        this.brokers = new BrokerConfigChanges(broker, topics);
    }

    /// @throws org.apache.kafka.common.errors.ApiException if the changes are refused
    void apply(
            AdminCalls calls,
            RequestContext context,
            byte type,
            String name,
            Collection<AlterableConfig> changes,
            boolean validateOnly) {
        for (var change : changes) {
            if (change.value() == null && change.configOperation() != OpType.DELETE.id()) {
                throw Errors.INVALID_REQUEST.exception(
                        ServerProblems.shortened(change.name()) + ": the value is missing");
            }
        }
        switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> alter(calls, name, changes, validateOnly);
            case GROUP -> groups.alter(name, changes, validateOnly, context);
            case BROKER -> brokers.alterConfigs(calls, name, changes, validateOnly);
            case BROKER_LOGGER -> brokers.alterLoggers(calls, name, changes, validateOnly);
            case CLIENT_METRICS, UNKNOWN ->
                throw Errors.INVALID_REQUEST.exception(
                        "only topics, groups and brokers have configs, not resources of type " + type);
        }
    }

    private static boolean isTopic(byte type) {
        return type == ConfigResource.Type.TOPIC.id();
    }

    /// Returns the changes that set the named configs and reset all others.
    List<AlterableConfig> replacement(AlterConfigsRequestData.AlterConfigsResource resource) {
        var changes = new ArrayList<AlterableConfig>();
        resource.configs()
                .forEach(config -> changes.add(change(config.name(), OpType.SET).setValue(config.value())));
        var set = changes.stream().map(AlterableConfig::name).collect(Collectors.toSet());
        if (isTopic(resource.resourceType())) {
            explicit(resource.resourceName()).keySet().stream()
                    .filter(name -> !set.contains(name))
                    .filter(name -> KafkaTopicConfigs.find(name).isPresent() && !KafkaTopicConfigs.isOwn(name))
                    .forEach(name -> changes.add(change(name, OpType.DELETE)));
        } else if (resource.resourceType() == ConfigResource.Type.GROUP.id()) {
            GroupConfigs.keys()
                    .filter(name -> !set.contains(name))
                    .forEach(name -> changes.add(change(name, OpType.DELETE)));
        } else if (resource.resourceType() == ConfigResource.Type.BROKER.id()) {
            var named = changes.stream()
                    .map(one -> KafkaConfigNames.key(one.name()))
                    .collect(Collectors.toSet());
            KafkaConfigNames.sharedKeys().stream()
                    .filter(key -> !named.contains(key))
                    .forEach(key -> changes.add(change(key, OpType.DELETE)));
        }
        return changes;
    }

    private static AlterableConfig change(String name, OpType operation) {
        return new AlterableConfig().setName(name).setConfigOperation(operation.id());
    }

    /// The stored configs of a topic. Empty if the topic does not exist: the service reports that. Waits for the latest
    /// metadata first, or a recent change made through another broker could be undone.
    private Map<String, String> explicit(String topic) {
        topics.newest().join();
        return topics.image().topic(topic).map(TopicImage::configs).orElseGet(Map::of);
    }

    private void alter(AdminCalls calls, String topic, Collection<AlterableConfig> changes, boolean validateOnly) {
        var values = new HashMap<String, @Nullable String>();
        var deleted = new TreeSet<String>();
        for (var change : changes) {
            var name = change.name();
            switch (OpType.forId(change.configOperation())) {
                case SET -> values.put(name, change.value());
                case DELETE -> deleted.add(name);
                case APPEND, SUBTRACT ->
                    values.put(name, ListConfigs.changed(name, change, key -> effective(topic, key)));
                case null ->
                    throw Errors.INVALID_REQUEST.exception(
                            name + ": the operation is unknown: " + change.configOperation());
            }
        }
        if (values.size() + deleted.size() < changes.size()) {
            throw Errors.INVALID_REQUEST.exception("the request changes a config more than once");
        }
        // MirrorMaker deletes all configs that have their default at its source, also those of other versions.
        deleted.removeIf(name -> KafkaTopicConfigs.find(name).isEmpty());
        var request = AlterTopicRequest.newBuilder()
                .setName(topic)
                .putAllSetConfigs(KafkaTopicConfigs.toSet(values))
                .setLenientConfigs(true)
                .addAllDeleteConfigs(deleted)
                .setValidateOnly(validateOnly)
                .build();
        calls.ask(service -> service.alterTopic(request));
    }

    private String effective(String topic, TopicConfigKey key) {
        var stored = explicit(topic);
        return stored.getOrDefault(
                key.name(), stored.getOrDefault(TopicConfigs.inherited(key.name()), key.defaultValue()));
    }
}
