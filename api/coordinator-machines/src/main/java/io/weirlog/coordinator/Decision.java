package io.weirlog.coordinator;

import java.util.List;

/// The records and replies that an event produced. The machine has already applied the records, so the runtime must
/// guarantee three things:
///
/// - Records are appended in the order of the decisions. Each part goes into one batch, so it is atomic. Parts may be
///   in different batches, and the later ones may be lost.
/// - A reply is sent once all records that the machine has loaded or produced are committed in the leader epoch in
///   which it was loaded, and the leadership is certain ([#needsConfirmation]). `Basis` lists the exceptions.
/// - If an append fails, or its outcome is unknown, the machine is discarded and a new one is loaded from the log.
///
/// @param <R> the type of the replies
/// @param parts the records, in non-empty groups that are each appended atomically
/// @param replies to the event's request, or to earlier ones that were left waiting
public record Decision<R>(List<List<KeyedRecord>> parts, List<Reply<R>> replies) {
    /// The condition that must be confirmed before a reply is sent.
    public enum Basis {
        /// The reply reflects the latest state. Its records must be committed, and the leadership confirmed.
        STATE,
        /// The reply reports a final decision that any later leader would repeat. Its records must be committed.
        DECIDED,
        /// The reply does not depend on records. Only the leadership must be confirmed.
        LEADERSHIP,
        /// The reply reports a final decision whose records are known to be committed. It waits for nothing.
        COMMITTED
    }

    public record Reply<R>(RequestNumber number, R reply, Basis basis) {
        public Reply(RequestNumber number, R reply) {
            this(number, reply, Basis.STATE);
        }

        /// @param restsOnRecords false if the reply does not depend on the machine's records and need not wait for
        ///     their commit
        public Reply(RequestNumber number, R reply, boolean restsOnRecords) {
            this(number, reply, restsOnRecords ? Basis.STATE : Basis.LEADERSHIP);
        }

        public boolean restsOnRecords() {
            return basis == Basis.STATE || basis == Basis.DECIDED;
        }
    }

    public Decision {
        parts = List.copyOf(parts);
        replies = List.copyOf(replies);
    }

    /// Returns whether the reply must wait for proof that no later leader epoch had begun when it was made. Otherwise a
    /// deposed coordinator could report stale state. For a `STATE` reply, the commit of the decision's own records
    /// is such a proof.
    public boolean needsConfirmation(Reply<R> reply) {
        return switch (reply.basis()) {
            case STATE -> parts.isEmpty();
            case DECIDED, COMMITTED -> false;
            case LEADERSHIP -> true;
        };
    }
}
