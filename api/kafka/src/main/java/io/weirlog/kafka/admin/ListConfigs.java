package io.weirlog.kafka.admin;

import io.weirlog.metadata.core.TopicConfigKey;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/// Appends items to a topic config that is a list, or to a broker's default for it, and subtracts them.
final class ListConfigs {
    private ListConfigs() {}

    /// Returns the list after the change.
    ///
    /// @param present returns the list before the change
    /// @throws org.apache.kafka.common.errors.ApiException if the topic config is not a list
    static String changed(String topicConfig, AlterableConfig change, Function<TopicConfigKey, String> present) {
        var key = KafkaTopicConfigs.find(topicConfig)
                .filter(known -> KafkaTopicConfigs.type(known) == ConfigType.LIST)
                .orElseThrow(
                        () -> Errors.INVALID_CONFIG.exception(change.name() + ": not a list, so it can only be set"));
        var items = new LinkedHashSet<>(items(present.apply(key)));
        if (change.configOperation() == OpType.APPEND.id()) {
            items.addAll(items(change.value()));
        } else {
            items.removeAll(items(change.value()));
        }
        return String.join(",", items);
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
