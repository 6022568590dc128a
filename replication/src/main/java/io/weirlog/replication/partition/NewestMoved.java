package io.weirlog.replication.partition;

import io.weirlog.replication.core.LeaderMessage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Bounds the messages that wait for a follower's owner while its disk hangs.
///
/// Batches cost credit, and most other messages answer the follower. `Moved` costs nothing and keeps coming, so a new
/// one replaces one that still waits. It never passes another message: batches carry an older watermark, which would
/// overwrite the newer one.
///
/// Thread-safe.
final class NewestMoved {
    /// The last message handed to the owner, if that is a `Moved` which the owner has not taken.
    private @Nullable Waiting last;

    /// A message's place in the owner's queue.
    final class Waiting {
        private LeaderMessage message;

        private Waiting(LeaderMessage message) {
            this.message = message;
        }

        /// Returns the newest message for this place. No later one replaces it.
        LeaderMessage take() {
            synchronized (NewestMoved.this) {
                if (equals(last)) {
                    last = null;
                }
                return message;
            }
        }
    }

    /// Returns the place that the caller has to queue, or nothing if the message has replaced one that waits.
    synchronized Optional<Waiting> add(LeaderMessage message) {
        var isMoved = message instanceof LeaderMessage.Moved;
        var waiting = last;
        if (isMoved && waiting != null && waiting.message.session().equals(message.session())) {
            waiting.message = message;
            return Optional.empty();
        }
        var added = new Waiting(message);
        last = isMoved ? added : null;
        return Optional.of(added);
    }
}
