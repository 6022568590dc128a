package io.weirlog.coordinator.queue;

import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The stored state of a queue apart from its partitions.
///
/// @param metadataIndex the metadata index at which the queue's cursors were last added, removed or moved to a fork
/// @param serial the queue's last serial number when this was written; see [Cursor]
/// @param formerTotals the totals of removed cursors
/// @param letters dead letters that were copied and not kicked
/// @param kicks kicked letters that are not yet in a [KickRange]
/// @param requests the latest administrative requests, the oldest first
/// @param controls false only in a record of version 0.3.0, which [Upgrade] converts
public record QueueMeta(
        long incarnation,
        String user,
        QueueSettings settings,
        long metadataIndex,
        long serial,
        Totals formerTotals,
        long letters,
        long kicks,
        List<Applied> requests,
        boolean controls,
        LetterState letterState) {
    private static final int REQUESTS_MAX = 16;

    /// @param kicked the number of jobs in the reply to a kick or a control; otherwise 0
    public record Applied(UUID request, long kicked) {}

    public QueueMeta {
        requests = List.copyOf(requests);
    }

    Optional<Applied> applied(UUID request) {
        return requests.stream().filter(each -> each.request().equals(request)).findFirst();
    }

    QueueMeta remembering(UUID request, long kicked) {
        var latest =
                new ArrayList<>(requests.subList(Math.max(0, requests.size() + 1 - REQUESTS_MAX), requests.size()));
        latest.add(new Applied(request, kicked));
        return new QueueMeta(
                incarnation,
                user,
                settings,
                metadataIndex,
                serial,
                formerTotals,
                letters,
                kicks,
                latest,
                controls,
                letterState);
    }

    QueueMeta with(QueueSettings changed) {
        return new QueueMeta(
                incarnation,
                user,
                changed,
                metadataIndex,
                serial,
                formerTotals,
                letters,
                kicks,
                requests,
                controls,
                letterState);
    }

    QueueMeta with(LetterState changed) {
        return new QueueMeta(
                incarnation,
                user,
                settings,
                metadataIndex,
                serial,
                formerTotals,
                letters,
                kicks,
                requests,
                controls,
                changed);
    }

    QueueMeta withControls() {
        return new QueueMeta(
                incarnation,
                user,
                settings,
                metadataIndex,
                serial,
                formerTotals,
                letters,
                kicks,
                requests,
                true,
                letterState);
    }

    QueueMeta withLetters(long newLetters, long newKicks) {
        return new QueueMeta(
                incarnation,
                user,
                settings,
                metadataIndex,
                serial,
                formerTotals,
                newLetters,
                newKicks,
                requests,
                controls,
                letterState);
    }

    QueueMeta afterCursorsChanged(long index, long lastSerial, Totals removed) {
        return new QueueMeta(
                incarnation,
                user,
                settings,
                index,
                lastSerial,
                formerTotals.plus(removed),
                letters,
                kicks,
                requests,
                controls,
                letterState);
    }
}
