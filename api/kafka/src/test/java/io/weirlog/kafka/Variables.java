package io.weirlog.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/// The names of one run of a [Script], and the ids and epochs that one cluster has handed out to its clients.
final class Variables {
    private static final Map<ApiKeys, List<String>> OF_CLUSTER = Map.of(
            ApiKeys.METADATA, List.of("topic_id", "leader_epoch"),
            ApiKeys.DESCRIBE_CLUSTER, List.of("cluster_id"),
            ApiKeys.DESCRIBE_LOG_DIRS, List.of("log_dir"),
            ApiKeys.FIND_COORDINATOR, List.of("node_id"));
    private static final Map<ApiKeys, List<String>> OF_CLIENT = Map.of(
            ApiKeys.FETCH, List.of("session_id"),
            ApiKeys.INIT_PRODUCER_ID, List.of("producer_id", "producer_epoch"),
            ApiKeys.END_TXN, List.of("producer_id", "producer_epoch"),
            ApiKeys.JOIN_GROUP, List.of("member_id", "generation_id"),
            ApiKeys.SHARE_GROUP_HEARTBEAT, List.of("member_id", "member_epoch"),
            ApiKeys.CONSUMER_GROUP_HEARTBEAT, List.of("member_id", "member_epoch"));

    private final Map<String, String> ofCluster;
    private final Map<String, Map<String, String>> ofClients = new HashMap<>();

    /// @param own the prefix of all names that belong to this run
    Variables(String own, String topic) {
        ofCluster = new HashMap<>(
                Map.of("own", own, "topic", topic, "topic_id", new Uuid(5, 5).toString(), "leader_epoch", "0"));
    }

    /// Returns all variables as this client knows them.
    Map<String, String> of(String client) {
        var all = new HashMap<>(ofCluster);
        all.putAll(own(client));
        return all;
    }

    void learn(Script.Step step, Answer answer) {
        if (answer.errors().matches("NONE|MEMBER_ID_REQUIRED")) {
            copy(OF_CLUSTER.getOrDefault(step.api(), List.of()), answer, ofCluster);
            copy(OF_CLIENT.getOrDefault(step.api(), List.of()), answer, own(step.client()));
        }
    }

    private Map<String, String> own(String client) {
        return ofClients.computeIfAbsent(
                client,
                _ -> new HashMap<>(Map.of(
                        "client", client,
                        "producer_id", "-1",
                        "producer_epoch", "-1",
                        "member_id", "",
                        "generation_id", "-1",
                        "member_epoch", "0")));
    }

    private static void copy(List<String> names, Answer answer, Map<String, String> variables) {
        for (var name : names) {
            var value = answer.firstValues().get(name);
            if (value != null) {
                var before = variables.put(name, value);
                if (before != null && !before.equals(value)) {
                    variables.put("former_" + name, before);
                }
            }
        }
    }
}
