package io.weirlog.kafka.admin;

import io.weirlog.common.BrokerId;
import io.weirlog.common.SafeText;
import io.weirlog.metadata.core.TopicConfigKey;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.config.KeyRules;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.v1.AlterSettingsRequest;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;

/// Changes the configs and loggers of brokers, as settings in the metadata.
final class BrokerConfigChanges {
    private final ServedBroker self;
    private final TopicLookup topics;
    private final CordonedLogDirs cordons;

    BrokerConfigChanges(ServedBroker self, TopicLookup topics) {
        this.self = self;
        this.topics = topics;
        this.cordons = new CordonedLogDirs(self, topics);
    }

    /// @param broker the broker's id; empty text for the whole cluster
    void alterConfigs(AdminCalls calls, String broker, Collection<AlterableConfig> changes, boolean validateOnly) {
        var node = broker.isEmpty() ? Optional.<BrokerId>empty() : Optional.of(id(broker));
        var settings = changes.stream()
                .filter(change -> !change.name().equals(CordonedLogDirs.NAME))
                .toList();
        var cordon = cordons.request(node, changes);
        // Checked first, so that a refused request changes nothing.
        cordon.ifPresent(one -> calls.askCluster(service ->
                service.alterCordon(one.toBuilder().setValidateOnly(true).build())));
        var request = request(node, settings, KafkaConfigNames::key, BrokerConfigChanges::plain);
        try {
            send(calls, request.setValidateOnly(validateOnly));
        } catch (InvalidConfigurationException e) {
            // Kafka reports invalid broker configs as `INVALID_REQUEST`.
            throw new InvalidRequestException(e.getMessage(), e);
        }
        if (!validateOnly) {
            cordon.ifPresent(one -> calls.askCluster(service -> service.alterCordon(one)));
        }
    }

    void alterLoggers(AdminCalls calls, String broker, Collection<AlterableConfig> changes, boolean validateOnly) {
        send(
                calls,
                request(Optional.of(id(broker)), changes, KafkaLoggers::key, KafkaLoggers::level)
                        .setValidateOnly(validateOnly));
    }

    private static void send(AdminCalls calls, AlterSettingsRequest.Builder request) {
        if (request.getSetCount() + request.getUnsetCount() > 0) {
            calls.alterSettings(request.build());
        }
    }

    private AlterSettingsRequest.Builder request(
            Optional<BrokerId> node,
            Collection<AlterableConfig> changes,
            UnaryOperator<String> keyOf,
            UnaryOperator<String> valueOf) {
        topics.newest().join();
        var stored = topics.image().state().settings().stream()
                .filter(one -> one.node().equals(node))
                .collect(Collectors.toMap(SettingImage::key, SettingImage::value, (_, later) -> later));
        var request = AlterSettingsRequest.newBuilder();
        node.ifPresent(id -> request.setNodeId(id.value()));
        var named = new HashSet<String>();
        for (var change : changes) {
            var key = keyOf.apply(change.name());
            if (!named.add(key)) {
                throw refusal(change, "the request changes it more than once");
            }
            if (change.configOperation() != OpType.DELETE.id()) {
                request.putSet(key, valueOf.apply(value(change, key, stored)));
            } else if (stored.containsKey(key)) {
                // Tools also delete configs that were never set, including those of other versions.
                request.addUnset(key);
            }
        }
        return request;
    }

    /// @param stored the settings of the broker, or of the cluster, that the request changes
    private String value(AlterableConfig change, String key, Map<String, String> stored) {
        if (!KeyRules.changesAtRunTime(key)) {
            throw refusal(change, "not a config that Weirlog can change at run time");
        }
        return switch (OpType.forId(change.configOperation())) {
            case SET -> change.value().strip();
            case APPEND, SUBTRACT ->
                ListConfigs.changed(
                        key.replace(ConfigKeys.TOPIC_DEFAULTS_PREFIX, ""),
                        change,
                        list -> stored.getOrDefault(key, defaultOf(list)));
            case null, default -> throw refusal(change, "the operation is unknown: " + change.configOperation());
        };
    }

    private String defaultOf(TopicConfigKey key) {
        return self.liveConfig().refresh().config().newTopics().configs().getOrDefault(key.name(), key.defaultValue());
    }

    /// Normalises a value, because Kafka also accepts `True`.
    private static String plain(String value) {
        return value.matches("(?i)true|false") ? value.toLowerCase(Locale.ROOT) : value;
    }

    private static BrokerId id(String broker) {
        if (!broker.matches("\\d{1,10}") || Long.parseLong(broker) > Integer.MAX_VALUE) {
            throw Errors.INVALID_REQUEST.exception("the name of a broker is its id, not " + SafeText.quoted(broker));
        }
        return new BrokerId(Integer.parseInt(broker));
    }

    private static ApiException refusal(AlterableConfig change, String why) {
        return Errors.INVALID_REQUEST.exception(ServerProblems.shortened(change.name()) + ": " + why);
    }
}
