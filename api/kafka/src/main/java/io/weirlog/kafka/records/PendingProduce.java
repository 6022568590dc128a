package io.weirlog.kafka.records;

import io.weirlog.common.TopicPartition;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.KafkaErrors;
import io.weirlog.kafka.api.PartitionLookup;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.log.BatchCheckResult;
import io.weirlog.metadata.image.SiteImage.Role;
import io.weirlog.record.TimestampType;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.QuotaProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ClientIdentity;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.ProduceResponseData.NodeEndpoint;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/// Collects the results of the batches of one Produce request into its response. They arrive in any order, on any
/// thread.
final class PendingProduce {
    /// From this version on, a broker that is not the leader names the leader in its response (KIP-951).
    private static final int LEADERS_SINCE = 10;
    /// The Produce version that reports a batch outside a transaction as `TRANSACTION_ABORTABLE`. In later versions the
    /// batch opens the transaction.
    private static final int ABORTABLE_IN = 11;

    private final PartitionLookup partitions;
    private final ClusterView cluster;
    private final InvalidBatchLog invalid;
    private final Acks acks;
    private final ClientIdentity client;
    private final short version;
    private final boolean isTransactional;
    private final ProduceResponseData data = new ProduceResponseData();
    /// The number of outstanding results, plus one until `whole` is called.
    private final AtomicInteger missing = new AtomicInteger(1);

    private final CompletableFuture<Reply> reply = new CompletableFuture<>();

    PendingProduce(
            PartitionLookup partitions,
            ClusterView cluster,
            InvalidBatchLog invalid,
            Acks acks,
            RequestContext context,
            boolean isTransactional) {
        this.isTransactional = isTransactional;
        this.partitions = partitions;
        this.cluster = cluster;
        this.invalid = invalid;
        this.acks = acks;
        this.client = context.client();
        this.version = context.version();
    }

    void add(TopicProduceResponse topic) {
        data.responses().add(topic);
    }

    /// Registers a batch whose result the response must wait for.
    Expected expect(String topic, TopicPartition id, PartitionProduceResponse response) {
        missing.incrementAndGet();
        return new Expected(topic, id, response);
    }

    /// Returns the future response. Call it once, after all batches are registered.
    CompletableFuture<Reply> whole() {
        oneLess();
        return reply;
    }

    /// Returns whether the producer should keep its records until its address leads to the new primary. A transaction
    /// must abort instead, because the demotion waits for it.
    private boolean awaitsSwitch() {
        var role = cluster.site().role();
        return !isTransactional && (role == Role.DEMOTING || role == Role.DEMOTED || role == Role.PROMOTING);
    }

    private void oneLess() {
        if (missing.decrementAndGet() == 0) {
            reply.complete(reply());
        }
    }

    private Reply reply() {
        if (acks != Acks.NONE) {
            return Reply.of(data);
        }
        return data.responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream()
                        .filter(response -> response.errorCode() != Errors.NONE.code())
                        .map(response -> topic.name() + "-" + response.index() + ": "
                                + Errors.forCode(response.errorCode()).name()))
                .findFirst()
                .<Reply>map(failure ->
                        new Reply.Disconnect("it wants no answers (acks=0), and an append failed: " + failure))
                .orElseGet(Reply.None::new);
    }

    /// One batch whose outcome has yet to come.
    final class Expected {
        private final String topic;
        private final TopicPartition id;
        private final PartitionProduceResponse response;

        private Expected(String topic, TopicPartition id, PartitionProduceResponse response) {
            this.topic = topic;
            this.id = id;
            this.response = response;
        }

        void complete(AppendResult outcome) {
            switch (outcome) {
                case AppendResult.NotAppended(AppendRefusal.ByBroker refusal) -> refused(refusal);
                case AppendResult.Appended appended ->
                    appended(appended.baseOffset().value(), appended.appendTimeMillis());
                case AppendResult.Repeated repeated
                when repeated.reused().isPresent() -> {
                    failed(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
                    response.setErrorMessage("the producer has used this sequence for other records, so these are not"
                            + " stored: send them again with a new producer");
                }
                // Reporting success could lose the batch, and after a refusal the producer would resend it under a new
                // epoch.
                case AppendResult.Repeated repeated
                when repeated.uncertain() -> {
                    failed(Errors.REQUEST_TIMED_OUT);
                    response.setErrorMessage("the log no longer shows whether this batch was appended: send it again"
                            + " with a new producer if a duplicate is better than a loss");
                }
                case AppendResult.Repeated repeated ->
                    repeated.first()
                            .ifPresentOrElse(
                                    first -> appended(first.baseOffset().value(), first.appendTimeMillis()),
                                    // The batch may never have arrived: this port allows any first sequence.
                                    () -> failed(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER));
                case AppendResult.NotAppended(var refusal) -> {
                    failed(
                            refusal instanceof AppendRefusal.TransactionNotOpen && version == ABORTABLE_IN
                                    ? Errors.TRANSACTION_ABORTABLE
                                    : KafkaErrors.of(refusal));
                    if (refusal instanceof AppendRefusal.Importing) {
                        response.setErrorMessage("the topic is closed to writers while records are copied into it");
                    }
                    if (refusal instanceof AppendRefusal.Closed(var state)) {
                        if (awaitsSwitch()) {
                            failed(Errors.NOT_ENOUGH_REPLICAS);
                        }
                        response.setErrorMessage(MirrorProblems.closed(cluster.site(), topic, state)
                                .getMessage());
                    }
                    if (refusal instanceof AppendRefusal.Overloaded(var limit)) {
                        response.setErrorMessage(
                                ServerProblems.overloaded(limit).getMessage());
                    }
                }
                case AppendResult.Unknown unknown -> failed(KafkaErrors.of(unknown.cause()));
            }
            oneLess();
        }

        /// Completes the batch with an error when it is rejected before the append starts.
        void rejected(Errors error, String why) {
            invalid.report(client, topic, id.partition(), why);
            response.setErrorCode(error.code()).setErrorMessage(why);
            oneLess();
        }

        private void appended(long baseOffset, long appendTimeMillis) {
            response.setBaseOffset(baseOffset);
            if (partitions.view(id) instanceof PartitionView.Leading leading) {
                response.setLogStartOffset(leading.start().value());
                if (leading.log().config().timestampType() == TimestampType.LOG_APPEND_TIME) {
                    response.setLogAppendTimeMs(appendTimeMillis);
                }
            }
        }

        private void refused(AppendRefusal refusal) {
            failed(KafkaErrors.of(refusal));
            if (refusal instanceof AppendRefusal.QuotaFull(var pattern, var usedBytes, var maxBytes)) {
                response.setErrorMessage(QuotaProblems.storedBytes(topic, pattern, usedBytes, maxBytes)
                        .getMessage());
            }
            if (refusal instanceof AppendRefusal.SchemasUnconfirmed unconfirmed) {
                response.setErrorMessage(unconfirmed.message());
            }
            if (refusal
                    instanceof AppendRefusal.InvalidBatch(BatchCheckResult.Invalid(var _, var message, var records))) {
                invalid.report(client, topic, id.partition(), message);
                // Clients report each invalid record to the application separately.
                response.setErrorMessage(message)
                        .setRecordErrors(records.stream()
                                .map(record -> new BatchIndexAndErrorMessage()
                                        .setBatchIndex(record.index())
                                        .setBatchIndexErrorMessage(record.message()))
                                .toList());
            }
        }

        private void failed(Errors error) {
            response.setErrorCode(error.code());
            if (error == Errors.INVALID_TXN_STATE || error == Errors.TRANSACTION_ABORTABLE) {
                response.setErrorMessage(error.message());
            }
            // A producer whose state has expired resets its sequence only if it gets the log start offset.
            if (partitions.view(id) instanceof PartitionView.Leading leading) {
                response.setLogStartOffset(leading.start().value());
            }
            if (error == Errors.NOT_LEADER_OR_FOLLOWER && version >= LEADERS_SINCE) {
                addCurrentLeader();
            }
        }

        private void addCurrentLeader() {
            cluster.leader(id).ifPresent(leader -> {
                var broker = leader.id().value();
                response.setCurrentLeader(new LeaderIdAndEpoch()
                        .setLeaderId(broker)
                        .setLeaderEpoch(leader.epoch().value()));
                synchronized (data) {
                    // Java producers fail if a broker is listed twice.
                    if (data.nodeEndpoints().find(broker) == null) {
                        data.nodeEndpoints()
                                .add(new NodeEndpoint()
                                        .setNodeId(broker)
                                        .setHost(leader.endpoint().host())
                                        .setPort(leader.endpoint().port())
                                        .setRack(leader.rack().orElse(null)));
                    }
                }
            });
        }
    }
}
