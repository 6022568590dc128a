package io.weirlog.server;

import io.grpc.Status;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Futures;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds the errors that the broker returns, so that reasons, status codes and advice are defined in one place.
public final class ServerProblems {
    private static final Logger LOG = LoggerFactory.getLogger(ServerProblems.class);
    private static final long RETRY_MILLIS = 100;
    private static final long EPOCH_RETRY_MILLIS = 20;
    private static final long DISK_RETRY_MILLIS = 1_000;

    private ServerProblems() {}

    public static Problem invalidRequest(String message) {
        return Problems.problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INVALID_REQUEST, message);
    }

    public static Problem initialExpected(String message) {
        return Problems.problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_INITIAL_EXPECTED, message);
    }

    public static Problem clusterMismatch(String wanted, String actual) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_CLUSTER_MISMATCH,
                "this is cluster " + actual + ", not " + wanted + ": check the address",
                Map.of("cluster_id", actual));
    }

    public static Problem unknownTopic(String topic) {
        return Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                "there is no topic '" + shortened(topic) + "': create it first, or check its name",
                Map.of("topic", shortened(topic)));
    }

    public static Problem topicIdMismatch(String topic, TopicId actual) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TOPIC_ID_MISMATCH,
                "topic '" + topic + "' was deleted and created again: it has the id " + actual
                        + " now; look it up again",
                Map.of("topic", topic, "topic_id", actual.toString()));
    }

    public static Problem unknownBroker(int broker) {
        return Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_BROKER,
                "there is no broker " + broker + ": see 'weirlog broker list'",
                Map.of("broker_id", Integer.toString(broker)));
    }

    public static Problem unknownPartition(String topic, int partition, int count) {
        return Problems.problem(
                Status.Code.NOT_FOUND,
                ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                "topic '" + topic + "' has no partition " + partition + ": it has " + count + ", counted from 0",
                Map.of(
                        "topic", topic,
                        "partition", Integer.toString(partition),
                        "partition_count", Integer.toString(count)));
    }

    public static Problem offsetOutOfRange(long offset, Offset start, Offset end) {
        return Problems.problem(
                Status.Code.OUT_OF_RANGE,
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "offset " + offset + " is outside of the log, which has [" + start + ", " + end
                        + "): begin at one of these",
                Map.of(
                        "offset", Long.toString(offset),
                        "log_start_offset", start.toString(),
                        "high_watermark", end.toString()));
    }

    /// Returns the error for committing an offset beyond the partition's end.
    public static Problem commitBeyondEnd(String topic, int partition, long offset, long end) {
        return Problems.problem(
                Status.Code.OUT_OF_RANGE,
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "offset " + offset + " of partition " + partition + " of topic '" + topic
                        + "' is beyond the end of its log, " + end + ": commit only offsets that were read",
                Map.of(
                        "topic", topic,
                        "partition", Integer.toString(partition),
                        "offset", Long.toString(offset),
                        "high_watermark", Long.toString(end)));
    }

    /// Returns the error for deleting records beyond the high watermark.
    public static Problem beyondHighWatermark(long offset, Offset start, Offset end) {
        return Problems.problem(
                Status.Code.OUT_OF_RANGE,
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "records before offset " + offset + " cannot be deleted: the log has [" + start + ", " + end
                        + "); the high watermark " + end + " is the highest offset allowed",
                Map.of(
                        "offset", Long.toString(offset),
                        "log_start_offset", start.toString(),
                        "high_watermark", end.toString()));
    }

    public static Problem onlyCompacted(String topic) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                "topic '" + topic
                        + "' is only compacted: its records are deleted by key, with a record without a value;"
                        + " or add delete to its cleanup.policy",
                Map.of("topic", topic));
    }

    /// The refusal of records for a topic that is being copied from another cluster.
    public static Problem importing(String topic) {
        return notNow(
                topic,
                "topic '" + topic + "' is closed to writers while records are copied into it (importing=true):"
                        + " weirlog migrate --finish opens it");
    }

    /// Returns the error for an imported batch, which carries its own offsets, if the topic is not importing.
    public static Problem notImporting(String topic) {
        return notNow(topic, "topic '" + topic + "' takes no imported batches: it has importing=false");
    }

    private static Problem notNow(String topic, String message) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                message,
                Map.of("topic", topic, "config", TopicConfigs.IMPORTING));
    }

    public static Problem truncated(long offset, Offset epochEnd, int epoch) {
        return Problems.problem(
                Status.Code.OUT_OF_RANGE,
                ErrorReason.ERROR_REASON_TRUNCATED,
                "the log was truncated below offset " + offset + ": leader epoch " + epoch + " ends at " + epochEnd
                        + "; resume from there",
                Map.of("end_offset", epochEnd.toString(), "leader_epoch", Integer.toString(epoch)));
    }

    public static Problem opening(String topic, int partition) {
        return unavailable(
                ErrorReason.ERROR_REASON_NO_LEADER,
                "partition " + partition + " of topic '" + topic + "' has no leader that is ready: try again");
    }

    /// Returns the error for a newly elected leader that is not ready yet. It usually needs only one sync, so the usual
    /// retry delay would make up most of the client's wait.
    public static Problem beginningEpoch(String topic, int partition) {
        return Problems.retryAfterMillis(opening(topic, partition), EPOCH_RETRY_MILLIS);
    }

    /// Returns the error for a partition leader that could not be reached or did not answer.
    public static Problem leaderSilent(BrokerId leader, String cause) {
        return unavailable(
                ErrorReason.ERROR_REASON_NO_LEADER,
                "broker " + leader + ", which leads the partition, does not answer (" + shortened(cause)
                        + "): try again");
    }

    /// Returns the error for an unclean election that is refused until all unfenced replicas report their log ends.
    ///
    /// @param contacts ends the message with the brokers' addresses and last errors
    public static Problem silentReplicas(List<BrokerId> silent, String contacts) {
        return unavailable(
                ErrorReason.ERROR_REASON_NO_LEADER,
                "no leader was elected: of the unfenced brokers, " + silent
                        + " did not report their log end offsets, and may have the most complete one: try again,"
                        + " or stop them" + contacts);
    }

    /// @param message must not contain file names or operating system errors, which belong in the broker's log
    public static Problem storageFailed(String message) {
        return Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_STORAGE_FAILED,
                "the partition's storage failed: " + message + "; the broker's log says why");
    }

    public static Problem notInTrash(String message) {
        return Problems.problem(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, message);
    }

    public static Problem trashUndecided(String message) {
        return retryable(Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_OVERLOADED,
                message + ": repeat the restore once it is committed or aborted"));
    }

    public static Problem trashUnsettled(long metadataIndex) {
        return retryable(Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_OVERLOADED,
                "the broker's trash does not follow the metadata up to index " + metadataIndex + " yet"));
    }

    public static Problem logCorrupt(String message) {
        return Problems.problem(Status.Code.DATA_LOSS, ErrorReason.ERROR_REASON_LOG_CORRUPT, message);
    }

    public static Problem outOfOrderSequence(int expected, int found) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
                "the producer's next sequence is " + expected + ", not " + found
                        + ": records between them are missing; send those first, or start over with a new producer"
                        + " epoch",
                Map.of("expected", Integer.toString(expected), "found", Integer.toString(found)));
    }

    public static Problem reusedSequence(int expected, int found) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
                "the producer has appended other records under the sequence " + found + ", and its next one is "
                        + expected + ": use a unique sequence for each record and a unique name for each writer",
                Map.of("expected", Integer.toString(expected), "found", Integer.toString(found)));
    }

    public static Problem unknownProducer(int found) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER,
                "the producer is unknown, so its first sequence must be 0, not " + found
                        + ": it was idle for long and is forgotten, or earlier records never came;"
                        + " begin again with sequence 0, in a new producer epoch",
                Map.of("found", Integer.toString(found)));
    }

    public static Problem producerFenced(short currentEpoch, short foundEpoch) {
        return Problems.problem(
                Status.Code.ABORTED,
                ErrorReason.ERROR_REASON_PRODUCER_FENCED,
                "the producer is in epoch " + currentEpoch + ", the batch is of epoch " + foundEpoch
                        + ": another instance has taken over",
                Map.of("current_epoch", Short.toString(currentEpoch), "found_epoch", Short.toString(foundEpoch)));
    }

    public static Problem outsideTransaction(Offset transactionStart) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_BATCH_REFUSED,
                "the producer has had a transaction open since offset " + transactionStart
                        + ": its records must be transactional until that transaction ends");
    }

    public static Problem transactionalBatch() {
        return Problems.problem(
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_BATCH_REFUSED,
                "`transactional_id` must be set if and only if the batch is transactional");
    }

    public static Problem transactionNotOpen() {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN,
                "the producer has no such transaction open: it has ended, perhaps by its timeout; begin another one");
    }

    public static Problem transactionUnconfirmed(String why) {
        return unavailable(
                ErrorReason.ERROR_REASON_TRANSACTION_UNCONFIRMED,
                "could not verify in time that the transaction is open (" + why + "): try again");
    }

    /// @param refusal names the holder and the remedy
    public static Problem noRoom(String refusal) {
        return retryable(Problems.problem(
                Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, refusal, Map.of("limit", "room")));
    }

    public static Problem overloaded(String limit) {
        return retryable(Problems.problem(
                Status.Code.RESOURCE_EXHAUSTED,
                ErrorReason.ERROR_REASON_OVERLOADED,
                "the broker is at its limit of " + limit + ": try again a little later, with less at once",
                Map.of("limit", limit)));
    }

    /// Returns the error for a client that did not finish sending its request, or reading the response, in time.
    ///
    /// @param answerTimes the time allowed for reading the response, as a multiple of `secondsMax`
    public static Problem tooSlow(long secondsMax, int answerTimes) {
        return retryable(Problems.problem(
                Status.Code.DEADLINE_EXCEEDED,
                ErrorReason.ERROR_REASON_TIMED_OUT,
                "the request did not arrive within " + secondsMax + " s, or its answer was not read within "
                        + answerTimes * secondsMax + " s: try again, with less at once if the connection is slow"));
    }

    /// Returns the error for a request that was not executed because the client exceeded its quota.
    ///
    /// @param wait the time until the client is within its quota again
    public static Problem quotaExceeded(QuotaKey quota, Duration wait) {
        var name = quota.name().toLowerCase(Locale.ROOT);
        return Problems.retryAfterMillis(
                Problems.problem(
                        Status.Code.RESOURCE_EXHAUSTED,
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "the client has exceeded its quota " + name + ": try again in " + (wait.toMillis() / 1000 + 1)
                                + " s; `weirlog quota list` shows the quotas",
                        Map.of("quota", name)),
                Math.max(1, wait.toMillis()));
    }

    /// @param reserveBytes the disk space that must stay free
    public static Problem diskFull(String topic, int partition, long reserveBytes) {
        return Problems.retryAfterMillis(
                Problems.problem(
                        Status.Code.RESOURCE_EXHAUSTED,
                        ErrorReason.ERROR_REASON_DISK_FULL,
                        "the disk under partition " + partition + " of topic '" + topic
                                + "' has no more than disk.reserve, "
                                + reserveBytes
                                + " bytes, left: nothing was appended. Delete topics or records, or shorten their"
                                + " retention, or enlarge the disk; appends resume as soon as there is space",
                        Map.of(
                                "topic", topic,
                                "partition", Integer.toString(partition),
                                "disk_reserve", Long.toString(reserveBytes))),
                DISK_RETRY_MILLIS);
    }

    public static Problem shuttingDown() {
        return unavailable(
                ErrorReason.ERROR_REASON_SHUTTING_DOWN,
                "the broker is stopping: use another broker, or retry after its restart");
    }

    /// Returns the error of a broker that cannot reach other nodes. Released clients know its reason as a cause to try
    /// another broker.
    ///
    /// @param predicate continues the sentence that begins with the broker
    public static Problem isolated(BrokerId self, String predicate) {
        return unavailable(
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "broker " + self + " " + predicate + "; use another broker");
    }

    /// Returns the error of a broker that does not serve yet. It has the reason of a stopping broker, because released
    /// clients know that one as a cause to try another broker.
    public static Problem starting() {
        return starting("it waits for a majority of the controllers, or recovers its partitions;"
                + " try again, and if this lasts, its log says which");
    }

    public static Problem starting(String why) {
        return retryable(Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_SHUTTING_DOWN,
                "the broker is starting: " + why,
                Map.of(Problems.OUTCOME_KEY, "NOT_APPENDED")));
    }

    public static Problem internalTopic(String topic) {
        return Problems.problem(
                Status.Code.FAILED_PRECONDITION,
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                "topic '" + topic + "' is internal and read-only",
                Map.of("topic", topic));
    }

    public static Problem unsupported(String message) {
        return Problems.problem(Status.Code.UNIMPLEMENTED, ErrorReason.ERROR_REASON_UNSUPPORTED, message);
    }

    public static Problem internal(String message) {
        return Problems.problem(Status.Code.INTERNAL, ErrorReason.ERROR_REASON_INTERNAL, message);
    }

    /// Returns the error for a failure that has no other, and logs it. A stopping node rejects tasks while its ports
    /// are still open. That is no fault, and the caller should ask another broker.
    ///
    /// @param what such as "a fetch"
    public static Problem unexpected(String what, Throwable failure) {
        var cause = Futures.cause(failure);
        if (cause instanceof RejectedExecutionException) {
            return shuttingDown();
        }
        LOG.error("{} failed", what, cause);
        return internal("the request failed: see the broker's log");
    }

    /// Returns a transient error with the usual retry delay.
    public static Problem unavailable(ErrorReason reason, String message) {
        return retryable(Problems.problem(Status.Code.UNAVAILABLE, reason, message));
    }

    public static Problem retryable(Problem problem) {
        return Problems.retryAfterMillis(problem, RETRY_MILLIS);
    }

    /// Truncates text from a client for use in an error message.
    public static String shortened(String text) {
        return text.length() <= 260 ? text : text.substring(0, 260) + "…";
    }

    public static Problem invalidBatch(BatchCheckResult.Invalid verdict) {
        var reason = switch (verdict.reason()) {
            case WRONG_CRC -> ErrorReason.ERROR_REASON_BATCH_CORRUPT;
            case BATCH_TOO_LARGE, DECOMPRESSED_TOO_LARGE -> ErrorReason.ERROR_REASON_BATCH_TOO_LARGE;
            case UNSUPPORTED_MAGIC -> ErrorReason.ERROR_REASON_UNSUPPORTED_FORMAT;
            case UNKNOWN_COMPRESSION -> ErrorReason.ERROR_REASON_UNSUPPORTED_COMPRESSION;
            case CONTROL_BATCH -> ErrorReason.ERROR_REASON_BATCH_REFUSED;
            case WRONG_TIMESTAMP -> ErrorReason.ERROR_REASON_INVALID_TIMESTAMP;
            case KEY_MISSING, SCHEMA_MISSING -> ErrorReason.ERROR_REASON_INVALID_RECORD;
            case WRONG_LENGTH, WRONG_ATTRIBUTES, NO_RECORDS, NON_MONOTONIC_OFFSETS, MALFORMED_RECORD, WRONG_PRODUCER ->
                ErrorReason.ERROR_REASON_BATCH_MALFORMED;
        };
        if (reason == ErrorReason.ERROR_REASON_INVALID_RECORD
                && !verdict.records().isEmpty()) {
            return Problems.problem(
                    Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_INVALID_RECORD,
                    verdict.message(),
                    Map.of(
                            "record_index",
                            Integer.toString(verdict.records().getFirst().index())));
        }
        return Problems.problem(Status.Code.INVALID_ARGUMENT, reason, verdict.message());
    }
}
