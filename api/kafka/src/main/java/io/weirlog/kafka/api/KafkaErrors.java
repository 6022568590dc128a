package io.weirlog.kafka.api;

import io.grpc.Status;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.ReadRefusal;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.protocol.Errors;

/// Maps the broker's refusals to Kafka's error codes. Clients decide by the code alone whether to retry.
///
/// A shell script has only the text. So the refusals that a script expects when it runs a second time begin with
/// Kafka's sentence, and the broker's own message follows.
public final class KafkaErrors {
    private static final int FETCH_NOT_AVAILABLE_SINCE = 11;

    private KafkaErrors() {}

    /// Maps the failure of a call to one of the broker's gRPC services.
    public static ApiException of(Throwable failure) {
        return of(Problems.fromThrowable(failure));
    }

    public static ApiException of(Problem problem) {
        var isUnexplained = problem.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED;
        // These codes come from the call itself: its deadline passed, or the node is stopping.
        var isUnanswered = problem.getCode() == Status.Code.DEADLINE_EXCEEDED.value()
                || problem.getCode() == Status.Code.UNAVAILABLE.value();
        // A cluster limit, such as the partition limit, must not map to a retriable error: clients would retry forever.
        var isLimit = problem.getReason() == ErrorReason.ERROR_REASON_OVERLOADED && !problem.hasRetryDelay();
        if (isLimit) {
            return Errors.POLICY_VIOLATION.exception(problem.getMessage());
        }
        var error = isUnexplained && isUnanswered ? Errors.REQUEST_TIMED_OUT : of(problem.getReason());
        var refusal = error.exception(problem.getMessage());
        if (error == Errors.TOPIC_ALREADY_EXISTS) {
            return beginning("Topic '" + problem.getMetadataOrDefault("topic", "") + "' already exists.", refusal);
        }
        return error == Errors.UNKNOWN_TOPIC_OR_PARTITION || error == Errors.NO_REASSIGNMENT_IN_PROGRESS
                ? beginning(error.message(), refusal)
                : refusal;
    }

    /// Words the refusal of a partition count that is no increase.
    public static ApiException noIncrease(String topic, int partitions, int wanted, ApiException refusal) {
        return beginning(
                partitions == wanted
                        ? "Topic already has " + partitions + " partition(s)."
                        : "The topic " + topic + " currently has " + partitions + " partition(s); " + wanted
                                + " would not be an increase.",
                refusal);
    }

    /// Words the refusal of a request about a missing group. Other refusals stay as they are.
    public static ApiException ofGroup(String group, ApiException refusal) {
        return refusal instanceof GroupIdNotFoundException
                ? beginning("Group " + ServerProblems.shortened(group) + " not found.", refusal)
                : refusal;
    }

    /// As [#ofGroup], for a deletion. Kafka sends no message for it, so its clients show the error's own sentence.
    public static ApiException ofDeletedGroup(ApiException refusal) {
        return refusal instanceof GroupIdNotFoundException
                ? beginning(Errors.GROUP_ID_NOT_FOUND.message(), refusal)
                : refusal;
    }

    private static ApiException beginning(String kafkasWords, ApiException refusal) {
        return Errors.forException(refusal).exception(kafkasWords + " " + refusal.getMessage());
    }

    static Errors of(ErrorReason reason) {
        return switch (reason) {
            case ERROR_REASON_UNKNOWN_TOPIC, ERROR_REASON_UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case ERROR_REASON_TOPIC_ID_MISMATCH -> Errors.INCONSISTENT_TOPIC_ID;
            case ERROR_REASON_INVALID_TOPIC -> Errors.INVALID_TOPIC_EXCEPTION;
            case ERROR_REASON_TOPIC_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case ERROR_REASON_OFFSET_OUT_OF_RANGE, ERROR_REASON_TRUNCATED -> Errors.OFFSET_OUT_OF_RANGE;
            case ERROR_REASON_NOT_LEADER, ERROR_REASON_SHUTTING_DOWN -> Errors.NOT_LEADER_OR_FOLLOWER;
            case ERROR_REASON_NO_LEADER -> Errors.LEADER_NOT_AVAILABLE;
            case ERROR_REASON_NOT_ENOUGH_REPLICAS, ERROR_REASON_TRANSACTION_UNCONFIRMED -> Errors.NOT_ENOUGH_REPLICAS;
            case ERROR_REASON_BATCH_TOO_LARGE, ERROR_REASON_RECORD_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case ERROR_REASON_BATCH_CORRUPT -> Errors.CORRUPT_MESSAGE;
            case ERROR_REASON_BATCH_MALFORMED, ERROR_REASON_BATCH_REFUSED, ERROR_REASON_INVALID_RECORD ->
                Errors.INVALID_RECORD;
            case ERROR_REASON_UNSUPPORTED_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case ERROR_REASON_UNSUPPORTED_FORMAT -> Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
            case ERROR_REASON_INVALID_TIMESTAMP -> Errors.INVALID_TIMESTAMP;
            case ERROR_REASON_INVALID_REQUEST,
                    ERROR_REASON_INITIAL_EXPECTED,
                    ERROR_REASON_UNEXPECTED_OFFSET,
                    ERROR_REASON_CREDIT_EXCEEDED,
                    ERROR_REASON_NODE_MISMATCH,
                    ERROR_REASON_QUORUM_CHANGE_REFUSED,
                    ERROR_REASON_INVALID_SUBSCRIPTION,
                    ERROR_REASON_INVALID_TRANSACTIONAL_ID,
                    ERROR_REASON_REQUEST_ID_REUSED,
                    ERROR_REASON_INVALID_RULE,
                    ERROR_REASON_INVALID_QUOTA,
                    ERROR_REASON_WOULD_LOCK_OUT -> Errors.INVALID_REQUEST;
            case ERROR_REASON_UNKNOWN_USER, ERROR_REASON_UNKNOWN_TOKEN, ERROR_REASON_UNKNOWN_ROLE ->
                Errors.RESOURCE_NOT_FOUND;
            case ERROR_REASON_USER_EXISTS, ERROR_REASON_ROLE_EXISTS, ERROR_REASON_QUEUE_EXISTS ->
                Errors.DUPLICATE_RESOURCE;
            // Permissions are checked before a service is called, so they must have changed since that check.
            case ERROR_REASON_NOT_ALLOWED, ERROR_REASON_NOT_LOGGED_IN, ERROR_REASON_LOGIN_EXPIRED ->
                Errors.CLUSTER_AUTHORIZATION_FAILED;
            case ERROR_REASON_LOGIN_REFUSED -> Errors.SASL_AUTHENTICATION_FAILED;
            case ERROR_REASON_INVALID_CREDENTIALS -> Errors.UNACCEPTABLE_CREDENTIAL;
            case ERROR_REASON_INVALID_CONFIG -> Errors.INVALID_CONFIG;
            case ERROR_REASON_INVALID_REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
            case ERROR_REASON_INVALID_PARTITION_COUNT -> Errors.INVALID_PARTITIONS;
            // Kafka has no error code for an overloaded broker. This one makes clients retry.
            case ERROR_REASON_TIMED_OUT, ERROR_REASON_OVERLOADED, ERROR_REASON_METADATA_UNAVAILABLE ->
                Errors.REQUEST_TIMED_OUT;
            case ERROR_REASON_DISK_FULL, ERROR_REASON_STORAGE_FAILED, ERROR_REASON_LOG_CORRUPT ->
                Errors.KAFKA_STORAGE_ERROR;
            case ERROR_REASON_PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case ERROR_REASON_OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case ERROR_REASON_UNKNOWN_PRODUCER -> Errors.UNKNOWN_PRODUCER_ID;
            case ERROR_REASON_TRANSACTION_NOT_OPEN -> Errors.INVALID_TXN_STATE;
            case ERROR_REASON_OFFSETS_PENDING -> Errors.UNSTABLE_OFFSET_COMMIT;
            case ERROR_REASON_QUOTA_EXCEEDED -> Errors.THROTTLING_QUOTA_EXCEEDED;
            case ERROR_REASON_UNSUPPORTED -> Errors.UNSUPPORTED_VERSION;
            case ERROR_REASON_CLUSTER_MISMATCH -> Errors.INCONSISTENT_CLUSTER_ID;
            case ERROR_REASON_UNKNOWN_BROKER -> Errors.BROKER_ID_NOT_REGISTERED;
            case ERROR_REASON_INVALID_REPLICAS -> Errors.INVALID_REPLICA_ASSIGNMENT;
            case ERROR_REASON_REASSIGNMENT_IN_PROGRESS -> Errors.REASSIGNMENT_IN_PROGRESS;
            case ERROR_REASON_NO_REASSIGNMENT -> Errors.NO_REASSIGNMENT_IN_PROGRESS;
            case ERROR_REASON_WOULD_LOSE_RECORDS -> Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
            case ERROR_REASON_POLICY_VIOLATION, ERROR_REASON_QUOTA_FULL -> Errors.POLICY_VIOLATION;
            case ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_NOT_FOUND;
            case ERROR_REASON_TRANSACTION_IN_PROGRESS -> Errors.CONCURRENT_TRANSACTIONS;
            case ERROR_REASON_TRANSACTION_ABORTED, ERROR_REASON_TRANSACTION_ENDED -> Errors.INVALID_TXN_STATE;
            case ERROR_REASON_UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case ERROR_REASON_FENCED_MEMBER -> Errors.FENCED_INSTANCE_ID;
            case ERROR_REASON_STALE_MEMBER_EPOCH, ERROR_REASON_PARTITION_NOT_OWNED -> Errors.ILLEGAL_GENERATION;
            case ERROR_REASON_NOT_COORDINATOR -> Errors.NOT_COORDINATOR;
            case ERROR_REASON_COORDINATOR_LOADING -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            case ERROR_REASON_GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case ERROR_REASON_UNKNOWN_GROUP, ERROR_REASON_UNKNOWN_QUEUE -> Errors.GROUP_ID_NOT_FOUND;
            case ERROR_REASON_INVALID_GROUP, ERROR_REASON_INVALID_QUEUE -> Errors.INVALID_GROUP_ID;
            case ERROR_REASON_STALE_RECEIPT, ERROR_REASON_INVALID_RECEIPT -> Errors.INVALID_RECORD_STATE;
            case ERROR_REASON_UNKNOWN_SCHEMA, ERROR_REASON_SCHEMA_REFUSED -> Errors.INVALID_RECORD;
            case ERROR_REASON_UNSPECIFIED, ERROR_REASON_INTERNAL, UNRECOGNIZED -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }

    private static Errors of(BatchCheckResult.Reason reason) {
        return switch (reason) {
            case WRONG_CRC, WRONG_LENGTH -> Errors.CORRUPT_MESSAGE;
            case BATCH_TOO_LARGE, DECOMPRESSED_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case UNSUPPORTED_MAGIC -> Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
            case UNKNOWN_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case WRONG_TIMESTAMP -> Errors.INVALID_TIMESTAMP;
            case WRONG_ATTRIBUTES,
                    NO_RECORDS,
                    NON_MONOTONIC_OFFSETS,
                    MALFORMED_RECORD,
                    KEY_MISSING,
                    SCHEMA_MISSING,
                    CONTROL_BATCH,
                    WRONG_PRODUCER -> Errors.INVALID_RECORD;
        };
    }

    /// Maps the refusal of a batch that was definitely not appended.
    public static Errors of(AppendRefusal refusal) {
        return switch (refusal) {
            case AppendRefusal.NotLeader _, AppendRefusal.ShuttingDown _ -> Errors.NOT_LEADER_OR_FOLLOWER;
            case AppendRefusal.InvalidBatch(var verdict) -> of(verdict.reason());
            case AppendRefusal.Transactional() -> Errors.INVALID_TXN_STATE;
            case AppendRefusal.InternalTopic() -> Errors.INVALID_TOPIC_EXCEPTION;
            case AppendRefusal.UnknownPartition() -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case AppendRefusal.DiskFull _ -> Errors.KAFKA_STORAGE_ERROR;
            // Producers show this fatal error's message. A retriable error would surface only as a timeout.
            case AppendRefusal.QuotaFull _ -> Errors.POLICY_VIOLATION;
            case AppendRefusal.Failed() -> Errors.UNKNOWN_SERVER_ERROR;
            case AppendRefusal.UnexpectedOffset _, AppendRefusal.MorePartitions _ -> Errors.INVALID_REQUEST;
            case AppendRefusal.Importing _,
                    AppendRefusal.Closed _,
                    AppendRefusal.Sealed _,
                    AppendRefusal.NotImporting _ -> Errors.POLICY_VIOLATION;
            case AppendRefusal.OutOfOrderSequence _ -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case AppendRefusal.UnknownProducer _ -> Errors.UNKNOWN_PRODUCER_ID;
            case AppendRefusal.ProducerFenced _ -> Errors.INVALID_PRODUCER_EPOCH;
            case AppendRefusal.OutsideTransaction _, AppendRefusal.TransactionNotOpen _ -> Errors.INVALID_TXN_STATE;
            // Clients of all versions retry after this error.
            case AppendRefusal.NotEnoughReplicas _,
                    AppendRefusal.TransactionUnconfirmed _,
                    AppendRefusal.SchemasUnconfirmed _ -> Errors.NOT_ENOUGH_REPLICAS;
            case AppendRefusal.Overloaded _, AppendRefusal.Paused _, AppendRefusal.TimedOut _ ->
                Errors.REQUEST_TIMED_OUT;
            case AppendRefusal.StorageFailed _ -> Errors.KAFKA_STORAGE_ERROR;
        };
    }

    /// Maps an append whose outcome is unknown. Clients retry, as after a lost response, so only idempotent producers
    /// avoid duplicates.
    public static Errors of(AppendResult.UnknownCause cause) {
        return switch (cause) {
            case TIMED_OUT -> Errors.REQUEST_TIMED_OUT;
            case STORAGE_FAILED -> Errors.KAFKA_STORAGE_ERROR;
            case LEADERSHIP_LOST, SHUTTING_DOWN -> Errors.NOT_LEADER_OR_FOLLOWER;
        };
    }

    /// @param version the Fetch version; older clients treat `OFFSET_NOT_AVAILABLE` as fatal
    public static Errors ofFetch(ReadRefusal refusal, short version) {
        var error = of(refusal);
        return error == Errors.OFFSET_NOT_AVAILABLE && version < FETCH_NOT_AVAILABLE_SINCE
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : error;
    }

    /// Returns only errors that consumers expect from a fetch, because they treat any other as fatal.
    public static Errors of(ReadRefusal refusal) {
        return switch (refusal) {
            case ReadRefusal.NotLeader() -> Errors.NOT_LEADER_OR_FOLLOWER;
            case ReadRefusal.Loading() -> Errors.OFFSET_NOT_AVAILABLE;
            case ReadRefusal.OutOfRange _, ReadRefusal.Truncated _ -> Errors.OFFSET_OUT_OF_RANGE;
            case ReadRefusal.UnknownEpoch _ -> Errors.UNKNOWN_LEADER_EPOCH;
            case ReadRefusal.Unreadable _ -> Errors.KAFKA_STORAGE_ERROR;
        };
    }
}
