package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.Durability;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/// A slow consumer of a [SimLedger]. Like a real one it continues at the log's start if its records are deleted, and
/// commits there. A restore from the trash must not make it skip those records.
final class SimLedgerGroup {
    private static final String NAME = "ledger-readers";

    private final SimLedger ledger;
    private final SimCaller caller;
    private final Set<Long> handled = new HashSet<>();
    private long position;
    private long committed = -1;

    /// The last acknowledged commit before the first restore, or -1.
    private long owed = -1;

    private boolean hasRestoreBegun;

    SimLedgerGroup(SimLedger ledger, SimCaller caller) {
        this.ledger = ledger;
        this.caller = caller;
    }

    /// Handles at most one record, and commits.
    void step() {
        var served = ledger.read(ledger.topic).orElse(null);
        if (served == null) {
            return;
        }
        position = Math.max(position, served.start());
        if (served.offsets().contains(position) && caller.random().nextBoolean()) {
            handled.add(position++);
        }
        var request = CommitOffsetsRequest.newBuilder().setGroupId(NAME);
        request.addOffsetsBuilder()
                .setTopic(ledger.topic.name())
                .setTopicId(Uuids.bytes(ledger.topic.id()))
                .setNextOffset(position);
        if (position > committed) {
            caller.call(GroupsServiceGrpc.getCommitOffsetsMethod(), request.build())
                    .filter(response -> !response.getResults(0).hasProblem())
                    .ifPresent(_ -> committed = position);
        }
    }

    void beforeRestore(boolean isWithoutOffsets) {
        // A power failure may take commits from the page cache.
        if (isWithoutOffsets || caller.cluster().plan.durability() != Durability.FSYNC) {
            owed = -1;
        } else if (!hasRestoreBegun) {
            owed = committed;
        }
        hasRestoreBegun = true;
    }

    /// Checks the group's offset in a restored topic. Returns false if the call failed.
    ///
    /// @param offsets those of the copy's records
    /// @param isExact whether the copy must have the last commit, and not only one that skips nothing
    /// @param isRepetition whether the copy repeats an earlier one, so that the group need have no offset in it
    boolean checkIn(TopicImage copy, Set<Long> offsets, boolean isExact, boolean isRepetition) {
        var request = FetchOffsetsRequest.newBuilder().setGroupId(NAME);
        request.addPartitionsBuilder()
                .setTopic(copy.name())
                .setTopicId(Uuids.bytes(copy.id()))
                .addPartitions(0);
        var response = caller.call(GroupsServiceGrpc.getFetchOffsetsMethod(), request.build());
        response.ifPresent(answer -> {
            var next = answer.getOffsetsCount() == 0 ? -1 : answer.getOffsets(0).getNextOffset();
            var skipped = new TreeSet<>(offsets).headSet(next);
            skipped.removeAll(handled);
            check(skipped.isEmpty(), "lost: the group skips the offsets %s of %s", skipped, copy.name());
            check(
                    (isRepetition && next == -1) || next >= (isExact ? owed : Math.min(owed, 0)),
                    "G2: the group is at %s in %s, and had committed %s",
                    next,
                    copy.name(),
                    owed);
        });
        return response.isPresent();
    }
}
