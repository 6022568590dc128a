package io.weirlog.server.grpc.produce;

import com.google.common.hash.Hashing;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.v1.ProducerSequence;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The place of plain records in their producer's sequence.
record Sequence(long producerId, short epoch, int base) {
    private static final int CLIENT_ID_CHARS_MAX = 250;

    /// Returns the first validation error in a client's producer fields, if any.
    static Optional<String> mistake(ProducerSequence given) {
        var named = !given.getClientId().isEmpty();
        String message = null;
        if (given.getClientId().length() > CLIENT_ID_CHARS_MAX) {
            message = "`producer.client_id` has more than " + CLIENT_ID_CHARS_MAX + " characters: "
                    + given.getClientId().length();
        } else if (named && given.getProducerId() != 0) {
            message = "`producer` has a `client_id` as well as a `producer_id`: choose one";
        } else if (given.getProducerId() < 0) {
            message = "`producer.producer_id` is negative: " + given.getProducerId();
        } else if (given.getProducerEpoch() < 0 || given.getProducerEpoch() > Short.MAX_VALUE) {
            message = "`producer.producer_epoch` must be between 0 and " + Short.MAX_VALUE + ", not "
                    + given.getProducerEpoch();
        } else if (given.getBaseSequence() < 0) {
            message = "`producer.base_sequence` is negative: after 2^31 - 1 comes 0, not " + given.getBaseSequence();
        }
        return Optional.ofNullable(message);
    }

    /// @param given must have passed validation
    static Sequence of(ProducerSequence given) {
        return new Sequence(
                given.getClientId().isEmpty() ? given.getProducerId() : idOf(given.getClientId()),
                (short) given.getProducerEpoch(),
                given.getBaseSequence());
    }

    void stamp(RecordBatchBuilder batch) {
        batch.producer(producerId, epoch, base);
    }

    /// Hashes a client id to one of 2⁶² producer ids above the sequentially assigned range. A collision between two
    /// names in use is practically impossible.
    private static long idOf(String clientId) {
        var digest =
                Hashing.sha256().hashString(clientId, StandardCharsets.UTF_8).asBytes();
        var hash = ByteBuffer.wrap(digest).getLong();
        return MetadataLimits.PRODUCER_IDS_END | (hash & (MetadataLimits.PRODUCER_IDS_END - 1));
    }
}
