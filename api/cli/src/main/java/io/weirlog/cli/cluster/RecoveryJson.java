package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.weirlog.cli.support.Json;
import io.weirlog.v1.ConflictingLog;
import io.weirlog.v1.DescribeRecoveryResponse;
import io.weirlog.v1.ExpiringTopic;
import io.weirlog.v1.StoppedPartition;
import java.util.Locale;
import java.util.TreeMap;

/// Formats a recovery as JSON.
final class RecoveryJson {
    private RecoveryJson() {}

    static JsonObject of(DescribeRecoveryResponse recovery) {
        var json = new JsonObject();
        var text = new RecoveryText(recovery);
        json.addProperty("open", recovery.getOpen());
        if (recovery.hasOpenTime()) {
            json.addProperty("opened_at", text.openedAt().toString());
            json.addProperty("forced", recovery.getForced());
            json.addProperty("former_index", recovery.getFormerIndex());
            json.addProperty("seen_index", recovery.getSeenIndex());
        }
        json.add("awaited_brokers", Json.array(recovery.getAwaitedBrokerIdsList(), JsonPrimitive::new));
        json.add("skipped_brokers", Json.array(recovery.getSkippedBrokerIdsList(), JsonPrimitive::new));
        json.add("found_topics", Json.strings(recovery.getFoundTopicsList()));
        json.add("found_partitions", Json.array(text.foundPartitions(), Json::partition));
        json.addProperty("found_log_count", recovery.getFoundLogCount());
        json.add("stopped_partitions", Json.array(recovery.getStoppedPartitionsList(), RecoveryJson::stopped));
        json.addProperty("stopped_partition_count", recovery.getStoppedPartitionCount());
        json.add("expiring_topics", Json.array(recovery.getExpiringTopicsList(), RecoveryJson::expiring));
        json.addProperty("expiring_topic_count", recovery.getExpiringTopicCount());
        if (text.needsResume()) {
            json.addProperty("resume_reason", recovery.getResumeReason());
        }
        if (!recovery.getEndRefusal().isEmpty()) {
            json.addProperty("end_refusal", recovery.getEndRefusal());
        }
        if (text.needsOperator()) {
            json.addProperty("next_command", text.next().command());
        }
        return json;
    }

    private static JsonObject stopped(StoppedPartition stopped) {
        var json = Json.partition(RecoveryText.partition(stopped));
        json.addProperty(
                "reason", stopped.getReason().name().replace("STOP_REASON_", "").toLowerCase(Locale.ROOT));
        json.add("logs", Json.array(stopped.getLogsList(), RecoveryJson::log));
        return json;
    }

    private static JsonObject log(ConflictingLog log) {
        var json = new JsonObject();
        json.addProperty("broker", log.getBrokerId());
        json.addProperty("lost_history", log.getLostHistory());
        json.add("log_start_offset", Json.numberOrNull(RecoveryText.start(log)));
        json.add("log_end_offset", Json.numberOrNull(RecoveryText.end(log)));
        return json;
    }

    private static JsonObject expiring(ExpiringTopic topic) {
        var configs = new JsonObject();
        new TreeMap<>(topic.getConfigsMap()).forEach(configs::addProperty);
        var json = Json.object("topic", topic.getTopic());
        json.add("configs", configs);
        return json;
    }
}
