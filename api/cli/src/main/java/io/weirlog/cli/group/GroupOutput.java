package io.weirlog.cli.group;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Quantities;
import io.weirlog.client.GroupDescription;
import io.weirlog.client.GroupState;
import io.weirlog.client.PartitionRef;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Formats groups as text and JSON.
final class GroupOutput {
    private static final Columns<GroupDescription.Member> MEMBERS = new Columns<GroupDescription.Member>()
            .column("MEMBER", "member", GroupDescription.Member::member)
            .column("INSTANCE", "instance", one -> one.instance().orElse(""), Quantities::dashIfEmpty)
            .column("CLIENT", "client_id", GroupDescription.Member::clientId, Quantities::dashIfEmpty)
            .column("EPOCH", "epoch", GroupDescription.Member::epoch)
            .column("PARTITIONS", "assigned", GroupDescription.Member::assigned, GroupOutput::names)
            .column("REVOKING", "revoking", GroupDescription.Member::revoking, GroupOutput::names);

    private static final Columns<GroupDescription.Partition> PARTITIONS = new Columns<GroupDescription.Partition>()
            .partition(GroupDescription.Partition::partition)
            .column("COMMITTED", "committed", GroupDescription.Partition::committed)
            .column("HIGH WATERMARK", "high_watermark", GroupDescription.Partition::highWatermark)
            .column("LAG", "lag_records", GroupDescription.Partition::lagRecords)
            .textOnly("BEHIND FOR", one -> one.lagAge().map(GroupOutput::age))
            .jsonOnly("lag_age_ms", one -> one.lagAge().map(Duration::toMillis))
            .column("MEMBER", "member", one -> one.member().orElse(""), Quantities::dashIfEmpty);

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
            lines.append(System.lineSeparator().repeat(2)).append(MEMBERS.table(group.members()));
        }
        if (!group.partitions().isEmpty()) {
            lines.append(System.lineSeparator().repeat(2)).append(PARTITIONS.table(group.partitions()));
        }
        return lines.toString();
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
        json.add("members", MEMBERS.array(group.members()));
        json.add("partitions", PARTITIONS.array(group.partitions()));
        return json;
    }
}
