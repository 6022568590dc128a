package io.weirlog.server.grpc;

import static io.weirlog.metadata.access.Operation.ALTER;
import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.IDEMPOTENT_WRITE;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.Operation.WRITE;
import static io.weirlog.server.grpc.RpcTable.all;
import static io.weirlog.server.grpc.RpcTable.identity;
import static io.weirlog.server.grpc.RpcTable.topics;

import com.google.protobuf.ByteString;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.Uuids;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.server.security.TopicPatterns;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.ConsumeInitial;
import io.weirlog.v1.ConsumeRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.TopicPartitions;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.util.List;
import java.util.stream.Stream;

/// Defines the permissions of the producer, consumer, group and transaction RPCs. They follow Kafka's.
final class DataRpcs {
    private static final String OWN = "WRITE transactional id";
    /// A constant, because it is checked for every append on a stream.
    private static final List<RequiredPermission> WRITE_SOME =
            List.of(new RequiredPermission.Some(WRITE, ResourceType.TOPIC));

    static final List<Rpc> ROWS = Stream.of(producer(), consumer(), members(), groups(), transactions())
            .flatMap(rows -> rows)
            .toList();

    private DataRpcs() {}

    private static Stream<Rpc> producer() {
        return Stream.of(
                Rpc.writing(
                                ProducerServiceGrpc.getAppendMethod(),
                                "WRITE topic; with a transaction, WRITE transactional id",
                                DataRpcs::append)
                        .withoutHttp()
                        .counting(QuotaKey.BYTES_WRITTEN_PER_SECOND),
                // The stream authorizes each append separately. A denied append does not end the stream.
                Rpc.writing(
                        ProducerServiceGrpc.getProduceMethod(),
                        "WRITE some topic; for each append as Append",
                        _ -> WRITE_SOME),
                Rpc.writing(
                                ProducerServiceGrpc.getInitProducerMethod(),
                                "WRITE some topic, or IDEMPOTENT_WRITE cluster",
                                _ -> List.of(new RequiredPermission.Either(
                                        new RequiredPermission.Some(WRITE, ResourceType.TOPIC),
                                        RequiredPermission.cluster(IDEMPOTENT_WRITE))))
                        .withoutHttp());
    }

    private static List<RequiredPermission> append(AppendRequest request) {
        return all(
                List.of(RequiredPermission.topic(WRITE, request.getTopic())),
                transaction(request.getTransactionalId()));
    }

    private static List<RequiredPermission> transaction(String transactionalId) {
        return transactionalId.isEmpty()
                ? List.of()
                : List.of(RequiredPermission.transactionalId(WRITE, transactionalId));
    }

    private static Stream<Rpc> consumer() {
        return Stream.of(
                Rpc.reading(
                                ConsumerServiceGrpc.getFetchMethod(),
                                "READ topic for each",
                                request -> topics(
                                        READ,
                                        request.getPartitionsList().stream().map(each -> each.getTopic())))
                        .withoutHttp()
                        .counting(QuotaKey.BYTES_READ_PER_SECOND),
                Rpc.reading(
                        ConsumerServiceGrpc.getConsumeMethod(),
                        "READ topic for each; with a group, READ group; by pattern, READ every topic with its prefix",
                        DataRpcs::consume),
                Rpc.monitoring(
                        ConsumerServiceGrpc.getListOffsetsMethod(),
                        "DESCRIBE topic for each",
                        request -> topics(
                                DESCRIBE, request.getPartitionsList().stream().map(each -> each.getTopic()))));
    }

    private static List<RequiredPermission> consume(ConsumeRequest request) {
        return switch (request.getRequestCase()) {
            case INITIAL -> begin(request.getInitial());
            case ASSIGN ->
                topics(READ, request.getAssign().getPartitionsList().stream().map(each -> each.getTopic()));
            case CREDIT, COMMIT, REVOKED, SEEK, PAUSE, RESUME, UNASSIGN, REQUEST_NOT_SET -> identity();
        };
    }

    private static List<RequiredPermission> begin(ConsumeInitial initial) {
        if (!initial.hasGroup()) {
            return topics(
                    READ, initial.getPartitions().getPartitionsList().stream().map(each -> each.getTopic()));
        }
        var group = initial.getGroup();
        return all(
                List.of(RequiredPermission.group(READ, group.getGroupId())),
                group.getTopicsCount() == 0 ? List.of() : topics(READ, group.getTopicsList().stream()),
                pattern(READ, group.getTopicPattern()));
    }

    private static List<RequiredPermission> pattern(Operation operation, String pattern) {
        return pattern.isEmpty()
                ? List.of()
                : List.of(new RequiredPermission.Every(operation, ResourceType.TOPIC, TopicPatterns.prefix(pattern)));
    }

    private static Stream<Rpc> members() {
        return Stream.of(
                Rpc.reading(
                        GroupsServiceGrpc.getHeartbeatMethod(),
                        "READ group, DESCRIBE topic for each; by pattern, DESCRIBE every topic with its prefix",
                        DataRpcs::heartbeat),
                Rpc.writing(
                        GroupsServiceGrpc.getLeaveMethod(),
                        "READ group",
                        request -> List.of(RequiredPermission.group(READ, request.getGroupId()))),
                Rpc.of(
                        GroupsServiceGrpc.getCommitOffsetsMethod(),
                        Rpc.Kind.WRITING,
                        "READ group, READ topic for each; with a transaction, WRITE transactional id",
                        (request, image) -> all(
                                List.of(RequiredPermission.group(READ, request.getGroupId())),
                                offsets(request.getOffsetsList(), image),
                                transaction(request.getTransaction().getTransactionalId()))),
                Rpc.of(
                        GroupsServiceGrpc.getFetchOffsetsMethod(),
                        Rpc.Kind.MONITORING,
                        "DESCRIBE group, DESCRIBE topic for each",
                        (request, image) -> all(
                                List.of(RequiredPermission.group(DESCRIBE, request.getGroupId())),
                                partitions(DESCRIBE, request.getPartitionsList(), image))));
    }

    private static List<RequiredPermission> heartbeat(HeartbeatRequest request) {
        var subscription = request.getSubscription();
        return all(
                List.of(RequiredPermission.group(READ, request.getGroupId())),
                subscription.getTopicsCount() == 0
                        ? List.of()
                        : topics(DESCRIBE, subscription.getTopicsList().stream()),
                pattern(DESCRIBE, subscription.getTopicPattern()));
    }

    private static Stream<Rpc> groups() {
        return Stream.of(
                Rpc.monitoring(
                        GroupsServiceGrpc.getListGroupsMethod(), "a login; DESCRIBE group for each", _ -> identity()),
                Rpc.monitoring(
                        GroupsServiceGrpc.getDescribeGroupMethod(),
                        "DESCRIBE group; DESCRIBE topic for each offset",
                        request -> List.of(RequiredPermission.group(DESCRIBE, request.getGroupId()))),
                Rpc.changing(
                        GroupsServiceGrpc.getDeleteGroupMethod(),
                        "DELETE group",
                        request -> List.of(RequiredPermission.group(DELETE, request.getGroupId()))),
                Rpc.of(
                        GroupsServiceGrpc.getDeleteOffsetsMethod(),
                        Rpc.Kind.CHANGING,
                        "DELETE group, READ topic for each",
                        (request, image) -> all(
                                List.of(RequiredPermission.group(DELETE, request.getGroupId())),
                                partitions(READ, request.getPartitionsList(), image))),
                Rpc.of(
                        GroupsServiceGrpc.getSetOffsetsMethod(),
                        Rpc.Kind.CHANGING,
                        "READ group, READ topic for each",
                        (request, image) -> all(
                                List.of(RequiredPermission.group(READ, request.getGroupId())),
                                topics(
                                        READ,
                                        request.getOffsetsList().stream()
                                                .flatMap(each -> names(each.getTopic(), each.getTopicId(), image))))));
    }

    private static List<RequiredPermission> offsets(List<OffsetCommit> offsets, MetadataImage image) {
        return topics(READ, offsets.stream().flatMap(each -> names(each.getTopic(), each.getTopicId(), image)));
    }

    private static List<RequiredPermission> partitions(
            Operation operation, List<TopicPartitions> partitions, MetadataImage image) {
        return topics(operation, partitions.stream().flatMap(each -> names(each.getTopic(), each.getTopicId(), image)));
    }

    /// Returns the topic names to authorize: the one that the id resolves to, and the given one. Groups prefer the id
    /// even if the name differs. An unknown id needs no permission.
    private static Stream<String> names(String topic, ByteString id, MetadataImage image) {
        var byId = Uuids.topicId(id).flatMap(image::topic).map(TopicImage::name);
        return Stream.concat(byId.stream(), Stream.of(topic).filter(name -> !name.isEmpty()));
    }

    private static Stream<Rpc> transactions() {
        return Stream.of(
                Rpc.of(
                                TransactionServiceGrpc.getWriteMethod(),
                                Rpc.Kind.WRITING,
                                "WRITE topic for each; with offsets, READ group and READ topic for each;"
                                        + " with receipts, READ group and READ the topic of each job",
                                DataRpcs::write)
                        .counting(QuotaKey.BYTES_WRITTEN_PER_SECOND),
                Rpc.writing(
                        TransactionServiceGrpc.getInitTransactionsMethod(),
                        OWN,
                        request -> List.of(RequiredPermission.transactionalId(WRITE, request.getTransactionalId()))),
                Rpc.writing(
                        TransactionServiceGrpc.getEndTransactionMethod(),
                        OWN,
                        request -> List.of(RequiredPermission.transactionalId(WRITE, request.getTransactionalId()))),
                Rpc.monitoring(
                        TransactionServiceGrpc.getListTransactionsMethod(),
                        "a login; DESCRIBE transactional id for each",
                        _ -> identity()),
                Rpc.monitoring(
                        TransactionServiceGrpc.getDescribeTransactionMethod(),
                        "DESCRIBE transactional id; DESCRIBE topic for each partition",
                        request -> List.of(RequiredPermission.transactionalId(DESCRIBE, request.getTransactionalId()))),
                Rpc.changing(
                        TransactionServiceGrpc.getAbortTransactionMethod(),
                        OWN + ", or ALTER cluster; by producer id, only the latter",
                        request -> List.of(abort(request.getTransactionalId()))),
                Rpc.changing(
                        TransactionServiceGrpc.getDeleteTransactionalIdMethod(),
                        OWN + ", or ALTER cluster",
                        request -> List.of(new RequiredPermission.Either(
                                RequiredPermission.transactionalId(WRITE, request.getTransactionalId()),
                                RequiredPermission.cluster(ALTER)))));
    }

    /// A request that names both a transactional id and a producer id is invalid.
    private static RequiredPermission abort(String transactionalId) {
        return transactionalId.isEmpty()
                ? RequiredPermission.cluster(ALTER)
                : new RequiredPermission.Either(
                        RequiredPermission.transactionalId(WRITE, transactionalId), RequiredPermission.cluster(ALTER));
    }

    private static List<RequiredPermission> write(WriteRequest request, MetadataImage image) {
        var records = all(
                topics(WRITE, request.getRecordsList().stream().map(each -> each.getTopic())),
                request.hasReceipts()
                        ? List.of(RequiredPermission.group(
                                READ, request.getReceipts().getQueue()))
                        : List.of());
        return request.hasOffsets()
                ? all(
                        records,
                        List.of(RequiredPermission.group(
                                READ, request.getOffsets().getGroupId())),
                        offsets(request.getOffsets().getOffsetsList(), image))
                : records;
    }
}
