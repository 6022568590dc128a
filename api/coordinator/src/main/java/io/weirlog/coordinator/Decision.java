package io.weirlog.coordinator;

import java.util.List;

/// What an event led to. The machine is already in the state after the records, so the runtime sees to three things:
///
/// - The records are appended in the order of the decisions. Those of one part are in one batch: they are there all or
///   none. Parts may be in different batches, of which the later may be lost.
/// - A reply is given once all that the machine was loaded from and has put out so far is committed in the leader epoch
///   that it was loaded in, and by a leader that is sure to be one ([#needsConfirmation]).
/// - If an append fails, or its outcome is unknown, the machine is given up, and another one is loaded from the log.
///
/// @param <R> what requests are answered with
/// @param parts none of them is empty
/// @param replies to the event's request, or to earlier ones that were left waiting
public record Decision<R>(List<List<KeyedRecord>> parts, List<Reply<R>> replies) {
    /// What has to be certain before a reply is given.
    public enum Basis {
        /// The reply shows the newest state: its records are committed, and no later leader had begun.
        STATE,
        /// The reply shows what was decided for good: its records are committed. A later leader says the same.
        DECIDED,
        /// The reply shows nothing of the records: no later leader had begun.
        LEADERSHIP
    }

    public record Reply<R>(RequestNumber number, R reply, Basis basis) {
        public Reply(RequestNumber number, R reply) {
            this(number, reply, Basis.STATE);
        }

        /// @param restsOnRecords false: it shows nothing of the machine's records, and need not wait for them
        public Reply(RequestNumber number, R reply, boolean restsOnRecords) {
            this(number, reply, restsOnRecords ? Basis.STATE : Basis.LEADERSHIP);
        }

        public boolean restsOnRecords() {
            return basis != Basis.LEADERSHIP;
        }
    }

    public Decision {
        parts = List.copyOf(parts);
        replies = List.copyOf(replies);
    }

    /// Whether the reply is to be given only once it is sure that nobody had begun a later leader epoch when it
    /// was made: a coordinator that was deposed without knowing it would tell an old state. Where the decision has
    /// records of its own, their commit says the same.
    public boolean needsConfirmation(Reply<R> reply) {
        return switch (reply.basis()) {
            case STATE -> parts.isEmpty();
            case DECIDED -> false;
            case LEADERSHIP -> true;
        };
    }
}
