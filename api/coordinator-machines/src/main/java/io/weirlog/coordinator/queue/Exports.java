package io.weirlog.coordinator.queue;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.Progress;
import io.weirlog.coordinator.queue.message.QueueLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Describes a queue's [Progress] for mirrors and restores. [Imports] applies it.
final class Exports {
    /// An export must fit into one message. It has room for tens of thousands of keys, and for millions of jobs.
    static final int BYTES_MAX = 3 << 20;

    private Exports() {}

    /// Jobs without a key can share a set of offsets if they agree in this.
    private record Kind(int attempts, Slot.State state, Optional<Death> death) {}

    private record Gathered(Slot first, OffsetSet.Builder offsets) {}

    /// Leaves out the partitions whose oldest unfinished job says it all, and those that find no room.
    static Map<TopicPartition, Progress> of(WorkQueue queue, Topics topics) {
        var all = new TreeMap<TopicPartition, Progress>();
        long bytesLeft = BYTES_MAX;
        for (var source : queue.sources()) {
            var progress = of(queue, source, topics).orElse(null);
            if (progress != null && progress.sizeBytes() <= bytesLeft) {
                bytesLeft -= progress.sizeBytes();
                all.put(source.partition(), progress);
            }
        }
        return all;
    }

    static Optional<Progress> of(WorkQueue queue, Source source, Topics topics) {
        if (source.cursor().unresolved().isPresent()) {
            return Optional.empty();
        }
        var slots = source.slots().stream().map(OpenSlot::slot).toList();
        var open = ofSlots(slots, queue.settings().attemptsMax());
        for (var parked : source.pages().all()) {
            open.add(jobs(
                    parked.first(), parked.offsets(), Optional.of(parked.page().sequence())));
        }
        var progress = new Progress(
                source.start(),
                source.offset(),
                queue.settings().ordered(),
                open,
                kick(queue, source),
                dropped(source),
                queue.growths().of(source, topics),
                slots.stream().anyMatch(slot -> slot.state() instanceof Slot.Pending));
        return Optional.of(progress).filter(one -> !one.isPlain());
    }

    /// An export has no singles. An unfinished one is a dead letter again, and a finished one must not run twice.
    private static List<Long> dropped(Source source) {
        var finished = source.singles().stream()
                .filter(at -> at >= source.offset()
                        && source.slots(at, at + 1).isEmpty()
                        && !source.pages().contains(at));
        return Stream.concat(source.cursor().marks().dropped().stream(), finished)
                .sorted()
                .toList();
    }

    private static List<Progress.Jobs> ofSlots(List<Slot> slots, int attemptsMax) {
        var open = new ArrayList<Progress.Jobs>();
        var gathered = new LinkedHashMap<Kind, Gathered>();
        for (var held : slots) {
            var slot = released(held, attemptsMax);
            var span = slot.span();
            if (span.keyHash() != Offer.Run.NO_KEY || slot.isSuspect()) {
                open.add(jobs(slot, OffsetSet.range(span.start(), span.end()), Optional.empty()));
                continue;
            }
            var kind = new Kind(slot.attempts(), slot.state(), slot.death());
            var some = gathered.computeIfAbsent(kind, _ -> new Gathered(slot, new OffsetSet.Builder()));
            if (some.offsets().add(span.start(), span.end()).sizeBytes() >= QueueLimits.pageBytesTarget()) {
                open.add(jobs(some.first(), some.offsets().build(), Optional.empty()));
                gathered.remove(kind);
            }
        }
        gathered.values()
                .forEach(some -> open.add(jobs(some.first(), some.offsets().build(), Optional.empty())));
        return open;
    }

    /// A held job is unfinished, and ready at once. Its worker cannot report the attempt, so it must not be the last.
    private static Slot released(Slot slot, int attemptsMax) {
        if (!slot.isHeld()) {
            return slot;
        }
        return slot.settled(
                Slot.READY, slot.death().isPresent() ? slot.attempts() : Math.min(slot.attempts(), attemptsMax - 1));
    }

    private static Progress.Jobs jobs(Slot like, OffsetSet offsets, Optional<Long> place) {
        var span = like.span();
        return new Progress.Jobs(
                ByteString.copyFrom(offsets.toBytes()),
                place,
                span.keyHash(),
                span.bytesEach(),
                span.timestampMillis(),
                like.attempts(),
                like.crashes(),
                like.state() instanceof Slot.Waiting(var dueWallMillis, var millis)
                        ? Optional.of(new Progress.Wait(dueWallMillis, millis))
                        : Optional.empty(),
                like.death());
    }

    private static Progress.Kick kick(WorkQueue queue, Source source) {
        var range = source.cursor().kick();
        var meta = queue.meta();
        long owed = source.ofDeadTopic() && source.partition().partition() == 0 ? meta.kicks() : 0;
        long singles = source.singles().stream()
                .filter(at -> source.offset() <= at && at < range.end())
                .count();
        return new Progress.Kick(
                range.end(),
                Math.min(range.end(), range.letters() + singles),
                owed,
                range.redrives() || (owed > 0 && meta.letterState().owed().redrives()));
    }
}
