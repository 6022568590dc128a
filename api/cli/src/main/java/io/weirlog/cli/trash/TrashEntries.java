package io.weirlog.cli.trash;

import com.google.gson.JsonObject;
import com.google.protobuf.Timestamp;
import io.weirlog.cli.support.Columns;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.SilentBrokers;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.ListTrashResponse;
import io.weirlog.v1.TrashEntry;
import io.weirlog.v1.TrashKind;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Fetches and formats the entries of the trash.
final class TrashEntries {
    static final Columns<TrashEntry> COLUMNS = new Columns<TrashEntry>()
            .column("TOPIC", "topic", TrashEntry::getTopic)
            .column("DELETED", "kind", one -> one.getKind() == TrashKind.TRASH_KIND_TOPIC ? "topic" : "records")
            .jsonOnly("partitions", TrashEntry::getPartitions)
            .column("RECORDS", "records", TrashEntry::getRecords, Quantities::number)
            .column("BYTES", "size_bytes", TrashEntry::getSizeBytes, Quantities::number)
            .jsonOnly("disk_bytes", TrashEntry::getDiskBytes)
            .column("SINCE", "since", one -> time(one.hasSince(), one.getSince()))
            .column("UNTIL", "until", one -> time(one.hasUntil(), one.getUntil()))
            .textOnly("STATE", TrashEntries::state)
            .column("ID", "id", TrashEntry::getId)
            .jsonOnly("complete", TrashEntry::getComplete)
            .jsonOnly("absent_brokers", TrashEntry::getAbsentBrokersList)
            .jsonOnly("restoring_as", one -> Optional.of(one.getRestoringAs()).filter(name -> !name.isEmpty()))
            .jsonOnly("former_configs", TrashEntries::formerConfigs);

    private TrashEntries() {}

    /// Says that a list has no entries, and why if the trash is off.
    static String none(ListTrashResponse list, String topic) {
        if (ProtoTimes.millis(list.getKeep()) == 0) {
            return "the trash is off: `weirlog config set trash.keep.ms=1d` switches it on for later deletions";
        }
        return topic.isEmpty() ? "the trash is empty" : "the trash has nothing of '" + topic + "'";
    }

    /// Returns a hint if the list has left routine records out.
    static Optional<String> omission(ListTrashResponse list) {
        return list.getOmittedTopics() == 0
                ? Optional.empty()
                : Optional.of("--routine adds the finished or skipped jobs of "
                        + Quantities.count(list.getOmittedTopics(), "topic"));
    }

    /// Returns a warning if the list may lack records.
    static Optional<String> absence(WeirlogClient client, ListTrashResponse list) {
        return list.getAbsentBrokersCount() == 0
                ? Optional.empty()
                : Optional.of(brokers(list.getAbsentBrokersList()) + " did not answer, and may hold more"
                        + SilentBrokers.contacts(client, list.getAbsentBrokersList()));
    }

    /// Returns text such as `broker 1` or `brokers 1, 2`.
    static String brokers(List<Integer> ids) {
        return (ids.size() == 1 ? "broker " : "brokers ")
                + ids.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private static String state(TrashEntry entry) {
        if (!entry.getRestoringAs().isEmpty()) {
            return "restoring as " + entry.getRestoringAs();
        }
        return entry.getComplete() ? "complete" : "incomplete";
    }

    private static Optional<Instant> time(boolean known, Timestamp time) {
        return known ? Optional.of(ProtoTimes.instant(time).truncatedTo(ChronoUnit.SECONDS)) : Optional.empty();
    }

    private static JsonObject formerConfigs(TrashEntry entry) {
        var json = new JsonObject();
        new TreeMap<>(entry.getFormerConfigsMap()).forEach(json::addProperty);
        return json;
    }

    static JsonObject json(List<TrashEntry> entries) {
        return Json.object("entries", COLUMNS.array(entries));
    }
}
