package io.weirlog.log;

import java.util.List;

/// The result of [BatchValidator].
public sealed interface BatchCheckResult {
    /// The batch may be appended.
    ///
    /// @param offsetCount the number of offsets it takes: one for each record, unless the batch was imported
    /// @param maxTimestampMillis the largest record timestamp; −1 if there is none. Some encoders put another value
    ///     in the header. The caller must correct it, because retention and lookups rely on it
    record Valid(int offsetCount, long maxTimestampMillis) implements BatchCheckResult {}

    /// The batch must not be appended.
    ///
    /// @param message says what is wrong and what was expected, for the sender to read
    /// @param records the first records that are wrong for this reason; empty if the batch is wrong as a whole
    record Invalid(Reason reason, String message, List<WrongRecord> records) implements BatchCheckResult {
        Invalid(Reason reason, String message) {
            this(reason, message, List.of());
        }

        Invalid in(List<WrongRecord> wrong) {
            return new Invalid(reason, message, wrong);
        }
    }

    /// @param index counted from 0
    record WrongRecord(int index, String message) {}

    enum Reason {
        /// The CRC32C does not match the bytes.
        WRONG_CRC,
        /// The length field does not match the received bytes, or these are too few for a header.
        WRONG_LENGTH,
        /// The batch is larger than `max.message.bytes`.
        BATCH_TOO_LARGE,
        /// The batch unpacks to more than is allowed.
        DECOMPRESSED_TOO_LARGE,
        /// A batch format other than magic 2.
        UNSUPPORTED_MAGIC,
        UNKNOWN_COMPRESSION,
        /// The batch has undefined attributes, or ones that only a broker may set.
        WRONG_ATTRIBUTES,
        NO_RECORDS,
        /// The records' offset deltas are not 0, 1, 2 and so on up to the last offset delta. Those of an imported batch
        /// only have to ascend.
        NON_MONOTONIC_OFFSETS,
        /// The records cannot be read.
        MALFORMED_RECORD,
        /// A record without a key, in a topic that is compacted by key.
        KEY_MISSING,
        /// A record names no registered schema, in a topic that demands one. The broker finds this, not the validator.
        SCHEMA_MISSING,
        /// Control batches come from brokers only.
        CONTROL_BATCH,
        /// The batch claims log append time, which only a broker may set; or a record's time is further in the past
        /// or in the future than the topic allows.
        WRONG_TIMESTAMP,
        /// Producer id, epoch and base sequence do not go together.
        WRONG_PRODUCER
    }
}
