package io.weirlog.cli.topic;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.client.PartitionDescription;
import io.weirlog.client.TopicDescription;
import java.util.OptionalLong;

/// Formats topics as JSON with the gRPC API's field names. Unknown values are omitted.
final class TopicJson {
    private TopicJson() {}

    static JsonObject of(TopicDescription topic) {
        var json = new JsonObject();
        json.addProperty("name", topic.name());
        json.addProperty("topic_id", topic.id().toString());
        json.add("partitions", Json.array(topic.partitions(), TopicJson::of));
        json.add("configs", Json.array(topic.configs(), config -> {
            var entry = new JsonObject();
            entry.addProperty("key", config.key());
            entry.addProperty("value", config.value());
            entry.addProperty("overridden", config.overridden());
            return entry;
        }));
        return json;
    }

    private static JsonObject of(PartitionDescription partition) {
        var json = new JsonObject();
        json.addProperty("partition", partition.partition());
        partition.leader().ifPresent(leader -> {
            var leaderJson = new JsonObject();
            leaderJson.addProperty("broker_id", leader.broker().value());
            leaderJson.addProperty("leader_epoch", leader.epoch().value());
            leaderJson.addProperty("address", leader.address());
            json.add("leader", leaderJson);
        });
        json.add("replicas", Json.ids(partition.replicas()));
        json.add("in_sync_replicas", Json.ids(partition.inSyncReplicas()));
        if (!partition.addingReplicas().isEmpty()
                || !partition.removingReplicas().isEmpty()) {
            json.add("adding_replicas", Json.ids(partition.addingReplicas()));
            json.add("removing_replicas", Json.ids(partition.removingReplicas()));
        }
        json.addProperty("leader_epoch", partition.leaderEpoch());
        json.addProperty("partition_epoch", partition.partitionEpoch());
        add(json, "log_start_offset", partition.logStartOffset());
        add(json, "high_watermark", partition.highWatermark());
        add(json, "log_end_offset", partition.logEndOffset());
        add(json, "size_bytes", partition.sizeBytes());
        return json;
    }

    private static void add(JsonObject json, String name, OptionalLong value) {
        value.ifPresent(number -> json.addProperty(name, number));
    }
}
