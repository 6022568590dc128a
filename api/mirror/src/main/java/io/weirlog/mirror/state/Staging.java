package io.weirlog.mirror.state;

import io.weirlog.storage.v1.MirrorEntry;
import io.weirlog.storage.v1.MirrorStaged;
import java.util.Optional;
import java.util.function.Function;

/// Stores changes of any size together or not at all. Its methods block.
///
/// Changes that exceed one batch are first stored under other keys, and then a last entry says that they are complete.
/// Anybody who needs them calls [#finish] before reading the state.
public record Staging(StateLog log) {
    public void update(Function<MirrorState, Changes> decision) {
        finish();
        log.update(state -> {
            var changes = decision.apply(state);
            return bytesOf(changes) <= StateLog.BATCH_BYTES ? changes : staged(changes);
        });
        finish();
    }

    /// Applies the staged changes if they are complete, and otherwise discards them.
    public void finish() {
        log.update(state -> {
            var changes = new Changes();
            if (state.get(Kind.STAGED).isPresent()) {
                state.stream(Kind.STAGED)
                        .filter(one -> !one.getKey().isEmpty())
                        .forEach(one -> changes.byKey()
                                .put(
                                        one.getKey(),
                                        Optional.of(one.getValue().getEntry())
                                                .filter(_ -> one.getValue().hasEntry())));
            }
            // The last entry has the empty name, so it is removed first.
            return changes.removeAll(Kind.STAGED, state);
        });
    }

    private static Changes staged(Changes changes) {
        var staged = new Changes();
        changes.byKey().forEach((key, entry) -> {
            var change = MirrorStaged.newBuilder();
            entry.ifPresent(change::setEntry);
            staged.put(Kind.STAGED, key, change.build());
        });
        return staged.put(Kind.STAGED, MirrorStaged.getDefaultInstance());
    }

    /// A character takes at most three bytes.
    private static long bytesOf(Changes changes) {
        return changes.byKey().entrySet().stream()
                .mapToLong(one -> 3L * one.getKey().length()
                        + one.getValue().map(MirrorEntry::getSerializedSize).orElse(0))
                .sum();
    }
}
