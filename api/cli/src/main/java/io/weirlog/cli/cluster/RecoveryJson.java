package io.weirlog.cli.cluster;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.client.Recoveries;
import io.weirlog.client.RecoveryDescription;
import java.util.Locale;

/// Formats a recovery as JSON.
final class RecoveryJson {
    private RecoveryJson() {}

    static JsonObject of(Recoveries.Outlook outlook) {
        var recovery = outlook.recovery();
        var json = new JsonObject();
        json.addProperty("open", recovery.open());
        recovery.cause().ifPresent(cause -> {
            json.addProperty("opened_at", cause.at().toString());
            json.addProperty("forced", cause.forced());
            json.addProperty("former_index", cause.formerIndex());
            json.addProperty("seen_index", cause.seenIndex());
        });
        json.add("awaited_brokers", Json.ids(recovery.brokers().awaited()));
        json.add("skipped_brokers", Json.ids(recovery.brokers().skipped()));
        json.add("found_topics", Json.strings(recovery.found().topics()));
        json.add("found_partitions", Json.array(recovery.found().partitions(), Json::partition));
        json.addProperty("found_log_count", recovery.found().logs());
        json.add("stopped_partitions", Json.array(recovery.stopped(), RecoveryJson::stopped));
        json.addProperty("stopped_partition_count", recovery.stoppedCount());
        json.add("expiring_topics", Json.array(recovery.expiring(), RecoveryJson::expiring));
        json.addProperty("expiring_topic_count", recovery.expiringCount());
        recovery.resumeReason().ifPresent(reason -> json.addProperty("resume_reason", reason));
        outlook.endRefusal().ifPresent(reason -> json.addProperty("end_refusal", reason));
        var text = new RecoveryText(outlook);
        if (text.needsOperator()) {
            json.addProperty("next_command", text.next().command());
        }
        return json;
    }

    private static JsonObject stopped(RecoveryDescription.Stopped stopped) {
        var json = Json.partition(stopped.partition());
        json.addProperty("reason", stopped.reason().name().toLowerCase(Locale.ROOT));
        json.add("logs", Json.array(stopped.logs(), RecoveryJson::log));
        return json;
    }

    private static JsonObject log(RecoveryDescription.Log log) {
        var json = new JsonObject();
        json.addProperty("broker", log.broker().value());
        json.addProperty("lost_history", log.lostHistory());
        json.add("log_start_offset", Json.numberOrNull(log.startOffset()));
        json.add("log_end_offset", Json.numberOrNull(log.endOffset()));
        return json;
    }

    private static JsonObject expiring(RecoveryDescription.Expiring topic) {
        var configs = new JsonObject();
        topic.configs().forEach(configs::addProperty);
        var json = Json.object("topic", topic.topic());
        json.add("configs", configs);
        return json;
    }
}
