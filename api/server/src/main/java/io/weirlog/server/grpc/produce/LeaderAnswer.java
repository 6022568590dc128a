package io.weirlog.server.grpc.produce;

import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;

/// What became of an append at the broker that it was sent to.
sealed interface LeaderAnswer {
    /// This broker's own partition was asked.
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

    /// Another broker was asked. Its answer goes to the client as it is, but for the number of the request: that broker
    /// may be of a later version.
    record Relayed(io.weirlog.v1.AppendResult result, Fate fate) implements LeaderAnswer {}

    Fate fate();

    /// What the answer means for sending the append again.
    enum Fate {
        /// It is in the log, or may be.
        PERHAPS_IN_LOG,
        /// It is surely not in the log, and the answer is final.
        REFUSED,
        /// It is surely not in the log. Another broker, or the same one a little later, may take it.
        NOT_HERE
    }
}
