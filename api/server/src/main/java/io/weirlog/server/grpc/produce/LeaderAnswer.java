package io.weirlog.server.grpc.produce;

import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;

/// The outcome of an append at the broker that it was sent to.
sealed interface LeaderAnswer {
    /// The outcome of a local append.
    record Own(AppendResult outcome) implements LeaderAnswer {
        @Override
        public Fate fate() {
            return switch (outcome) {
                case AppendResult.InLog _, AppendResult.Unknown _ -> Fate.PERHAPS_IN_LOG;
                case AppendResult.NotAppended(var refusal) -> fate(refusal);
            };
        }

        private static Fate fate(AppendRefusal refusal) {
            return switch (refusal) {
                case AppendRefusal.NotLeader _, AppendRefusal.ShuttingDown _ -> Fate.NOT_HERE;
                case AppendRefusal.UnexpectedOffset _,
                        AppendRefusal.ByBroker _,
                        AppendRefusal.Importing _,
                        AppendRefusal.Closed _,
                        AppendRefusal.Sealed _,
                        AppendRefusal.MorePartitions _,
                        AppendRefusal.NotImporting _,
                        AppendRefusal.OutOfOrderSequence _,
                        AppendRefusal.UnknownProducer _,
                        AppendRefusal.ProducerFenced _,
                        AppendRefusal.OutsideTransaction _,
                        AppendRefusal.TransactionNotOpen _,
                        AppendRefusal.TransactionUnconfirmed _,
                        AppendRefusal.NotEnoughReplicas _,
                        AppendRefusal.Overloaded _,
                        AppendRefusal.Paused _,
                        AppendRefusal.TimedOut _,
                        AppendRefusal.StorageFailed _ -> Fate.REFUSED;
            };
        }
    }

    /// The outcome of a forwarded append. Only its correlation id is changed for the client, because the other broker
    /// may run a later version.
    record Relayed(io.weirlog.v1.AppendResult result, Fate fate) implements LeaderAnswer {}

    /// The last refusal of an append for which this broker was to find the leader, and has given up.
    record Unrouted(LeaderAnswer last) implements LeaderAnswer {
        @Override
        public Fate fate() {
            return Fate.NOT_HERE;
        }
    }

    Fate fate();

    /// Determines whether the append may be retried.
    enum Fate {
        /// The batch is in the log, or may be.
        PERHAPS_IN_LOG,
        /// The batch is certainly not in the log, and the answer is final.
        REFUSED,
        /// The batch is certainly not in the log. A retry, later or at another broker, may succeed.
        NOT_HERE
    }
}
