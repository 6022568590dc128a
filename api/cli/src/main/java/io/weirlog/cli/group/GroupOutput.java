package io.weirlog.cli.group;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.TextTable;
import io.weirlog.client.GroupDescription;
import io.weirlog.client.GroupState;
import io.weirlog.client.PartitionRef;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Formats groups as text and JSON.
final class GroupOutput {
    private GroupOutput() {}

    static String state(GroupState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    static String text(GroupDescription group) {
        var lines = new StringBuilder("group " + group.group() + ": " + state(group.state()));
        lines.append(group.reason().isEmpty() ? "" : ", " + ErrorLines.oneLine(group.reason()));
        lines.append(System.lineSeparator())
                .append("coordinator: broker ")
                .append(group.coordinator().broker());
        if (!group.members().isEmpty()) {
            lines.append(System.lineSeparator().repeat(2)).append(members(group.members()));
        }
        if (!group.partitions().isEmpty()) {
            lines.append(System.lineSeparator().repeat(2)).append(partitions(group.partitions()));
        }
        return lines.toString();
    }

    private static TextTable members(List<GroupDescription.Member> members) {
        var table = new TextTable("MEMBER", "INSTANCE", "CLIENT", "EPOCH", "PARTITIONS", "REVOKING");
        members.forEach(member -> table.row(
                member.member(),
                member.instance().orElse("-"),
                member.clientId().isEmpty() ? "-" : member.clientId(),
                member.epoch(),
                names(member.assigned()),
                names(member.revoking())));
        return table;
    }

    private static TextTable partitions(List<GroupDescription.Partition> partitions) {
        var table = new TextTable("PARTITION", "COMMITTED", "HIGH WATERMARK", "LAG", "BEHIND FOR", "MEMBER");
        partitions.forEach(one -> table.row(
                one.partition(),
                Quantities.orDash(one.committed()),
                Quantities.orDash(one.highWatermark()),
                Quantities.orDash(one.lagRecords()),
                one.lagAge().map(GroupOutput::age).orElse("-"),
                one.member().orElse("-")));
        return table;
    }

    /// Formats whole seconds, or milliseconds for an age below one second.
    static String age(Duration age) {
        return age.isZero() || age.toSeconds() > 0 ? age.toSeconds() + "s" : age.toMillis() + "ms";
    }

    private static String names(List<PartitionRef> partitions) {
        return partitions.isEmpty()
                ? "-"
                : partitions.stream().map(PartitionRef::toString).collect(Collectors.joining(","));
    }

    static JsonObject json(GroupDescription group) {
        var json = new JsonObject();
        json.addProperty("group", group.group());
        json.addProperty("state", state(group.state()));
        json.addProperty("reason", group.reason());
        json.addProperty("coordinator", group.coordinator().broker().value());
        json.add("members", Json.array(group.members(), GroupOutput::json));
        json.add("partitions", Json.array(group.partitions(), GroupOutput::json));
        return json;
    }

    private static JsonObject json(GroupDescription.Member member) {
        var json = new JsonObject();
        json.addProperty("member", member.member());
        json.addProperty("instance", member.instance().orElse(""));
        json.addProperty("client_id", member.clientId());
        json.addProperty("epoch", member.epoch());
        json.add("assigned", Json.array(member.assigned(), Json::partition));
        json.add("revoking", Json.array(member.revoking(), Json::partition));
        return json;
    }

    private static JsonObject json(GroupDescription.Partition partition) {
        var json = Json.partition(partition.partition());
        json.add("committed", Json.numberOrNull(partition.committed()));
        json.add("high_watermark", Json.numberOrNull(partition.highWatermark()));
        json.add("lag_records", Json.numberOrNull(partition.lagRecords()));
        json.addProperty(
                "lag_age_ms", partition.lagAge().map(Duration::toMillis).orElse(null));
        json.addProperty("member", partition.member().orElse(""));
        return json;
    }
}
