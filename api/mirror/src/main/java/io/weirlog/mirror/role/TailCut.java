package io.weirlog.mirror.role;

import io.weirlog.server.Uuids;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.CutRecordsRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Isolation;
import io.weirlog.wire.MirrorMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/// Removes a saved [Tail] from the former primary, by a cut if that is safe, and otherwise with its whole topic.
record TailCut(RoleChange change, Tail tail) {
    /// A cut may remove the marker of an earlier transaction, which the next cut then removes as a whole.
    private static final int CUTS_MAX = 5;

    /// Blocks.
    ///
    /// @param known why the topic must be copied again
    void run(Optional<String> known) throws RoleChangeFailed {
        var own = tail.own();
        var obstacle = new AtomicReference<>(known);
        var cuts = new ArrayList<List<Long>>();
        change.require(() -> {
            var topic = Optional.ofNullable(change.catalog.topics().get(own.name()))
                    .filter(one -> one.id().equals(own.id()) && Marks.isSealed(one));
            if (topic.isEmpty() || obstacle.get().isPresent()) {
                return Optional.empty();
            }
            var all = change.catalog.extents(List.of(topic.get())).get(own.name());
            var stable = change.catalog
                    .extents(List.of(topic.get()), Isolation.ISOLATION_READ_COMMITTED)
                    .get(own.name());
            if (all != null && stable != null) {
                var kept = lower(tail.keptEnds(), stable.ends());
                if (kept.equals(all.ends())) {
                    return Optional.empty();
                }
                if (!cuts.contains(kept)) {
                    obstacle.set(
                            cuts.size() < CUTS_MAX ? cut(kept) : Optional.of("its transactions overlap at the fork"));
                    cuts.add(kept);
                }
            }
            return Optional.of("the cut of topic '" + own.name() + "'");
        });
        if (obstacle.get().isPresent()) {
            var request = DeleteTopicRequest.newBuilder().setName(own.name()).setTopicId(own.id());
            change.step(() -> change.site.find(
                    AdminServiceGrpc.getDeleteTopicMethod(),
                    request.build(),
                    Set.of(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH)));
            change.notes.accept("deleted topic '" + own.name() + "' here, because "
                    + obstacle.get().get());
        }
    }

    private static List<Long> lower(List<Long> ends, List<Long> others) {
        return IntStream.range(0, ends.size())
                .mapToObj(number -> Math.min(ends.get(number), others.get(number)))
                .toList();
    }

    /// Returns why the topic cannot be cut.
    private Optional<String> cut(List<Long> ends) {
        var request = CutRecordsRequest.newBuilder()
                .setTopic(tail.own().name())
                .setIfMirror(tail.own().config(MirrorMark.CONFIG))
                .addAllEndOffsets(ends)
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        var done = change.site.find(
                AdminServiceGrpc.getCutRecordsMethod(),
                request.build(),
                Set.of(ErrorReason.ERROR_REASON_WOULD_LOSE_RECORDS));
        return done.isPresent() ? Optional.empty() : Optional.of("its archive has records after the fork");
    }
}
