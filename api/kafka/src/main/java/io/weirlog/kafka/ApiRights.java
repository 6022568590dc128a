package io.weirlog.kafka;

import static io.weirlog.metadata.access.Operation.ALTER;
import static io.weirlog.metadata.access.Operation.ALTER_CONFIGS;
import static io.weirlog.metadata.access.Operation.CREATE;
import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.DESCRIBE_CONFIGS;
import static io.weirlog.metadata.access.Operation.READ;
import static io.weirlog.metadata.access.Operation.WRITE;
import static io.weirlog.metadata.access.ResourceType.CLUSTER;
import static io.weirlog.metadata.access.ResourceType.GROUP;
import static io.weirlog.metadata.access.ResourceType.TOPIC;
import static io.weirlog.metadata.access.ResourceType.TRANSACTIONAL_ID;

import io.weirlog.kafka.admin.AdminGates;
import io.weirlog.kafka.admin.ClusterGates;
import io.weirlog.kafka.api.ApiRight;
import io.weirlog.kafka.api.ApiRight.Need;
import io.weirlog.kafka.api.Gate;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.kafka.api.TopicNaming;
import io.weirlog.kafka.group.GroupGates;
import io.weirlog.kafka.group.OffsetFetchGate;
import io.weirlog.kafka.records.FetchGate;
import io.weirlog.kafka.records.RecordGates;
import io.weirlog.kafka.transaction.TransactionGates;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.security.Authorizer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// What clients need for each API, as in Kafka: the one table. The port does not open with an API that has no row here.
final class ApiRights {
    /// Their answers tell what the client may do. That is everything where nobody asks for rights.
    private static final Set<ApiKeys> TELLING = Set.of(
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE);

    private final Map<ApiKeys, ApiRight<?>> byKey = new EnumMap<>(ApiKeys.class);

    /// @param createsTopics whether a lookup can create topics
    ApiRights(TopicNaming topics, boolean createsTopics) {
        Stream.of(
                        login(),
                        records(topics),
                        lookups(topics, createsTopics),
                        admin(topics),
                        cluster(),
                        groups(topics),
                        transactions())
                .flatMap(List::stream)
                .forEach(row -> byKey.put(row.key(), row));
    }

    Optional<ApiRight<?>> find(ApiKeys key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /// The same APIs, served to those who have the rights.
    List<ServedApi<?>> before(List<ServedApi<?>> apis, Authorizer guard) {
        return apis.stream().<ServedApi<?>>map(api -> before(api, guard)).toList();
    }

    private ServedApi<?> before(ServedApi<?> api, Authorizer guard) {
        var right = find(api.key())
                .orElseThrow(() -> new IllegalStateException("ApiRights does not say what " + api.key() + " needs"));
        // Without a guard nothing else is asked, and costs nothing.
        return guard.isOn() || TELLING.contains(api.key()) ? right.before(api, guard) : api;
    }

    private static <Q extends ApiMessage> ApiRight<Q> row(ApiKeys key, Class<Q> request, Gate<Q> gate, Need... needs) {
        return new ApiRight<>(key, request, List.of(needs), gate);
    }

    private static <Q extends ApiMessage> ApiRight<Q> open(ApiKeys key, Class<Q> request) {
        return row(key, request, (asked, _, serve) -> serve.apply(asked));
    }

    private static <Q extends ApiMessage> ApiRight<Q> cluster(ApiKeys key, Class<Q> request, Operation operation) {
        Gate<Q> gate = (asked, asker, serve) -> {
            asker.demand(operation);
            return serve.apply(asked);
        };
        return row(key, request, gate, need(operation, CLUSTER));
    }

    private static Need need(Operation operation, ResourceType type) {
        return new Need(operation, type);
    }

    private static List<ApiRight<?>> login() {
        return List.of(
                open(ApiKeys.API_VERSIONS, ApiVersionsRequestData.class),
                open(ApiKeys.SASL_HANDSHAKE, SaslHandshakeRequestData.class),
                open(ApiKeys.SASL_AUTHENTICATE, SaslAuthenticateRequestData.class));
    }

    private static List<ApiRight<?>> records(TopicNaming topics) {
        return List.of(
                row(
                        ApiKeys.PRODUCE,
                        ProduceRequestData.class,
                        RecordGates.produce(topics),
                        need(WRITE, TOPIC),
                        need(WRITE, TRANSACTIONAL_ID)),
                row(ApiKeys.FETCH, FetchRequestData.class, new FetchGate(topics), need(READ, TOPIC)),
                row(
                        ApiKeys.LIST_OFFSETS,
                        ListOffsetsRequestData.class,
                        RecordGates.listOffsets(),
                        need(DESCRIBE, TOPIC)),
                row(
                        ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                        OffsetForLeaderEpochRequestData.class,
                        RecordGates.endOfEpoch(),
                        need(DESCRIBE, TOPIC)),
                row(
                        ApiKeys.DESCRIBE_PRODUCERS,
                        DescribeProducersRequestData.class,
                        RecordGates.producers(),
                        need(READ, TOPIC)));
    }

    private static List<ApiRight<?>> lookups(TopicNaming topics, boolean createsTopics) {
        var gates = new ClusterGates(topics, createsTopics);
        return List.of(
                row(ApiKeys.METADATA, MetadataRequestData.class, gates::metadata, need(DESCRIBE, TOPIC)),
                row(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        DescribeTopicPartitionsRequestData.class,
                        gates::pages,
                        need(DESCRIBE, TOPIC)),
                row(ApiKeys.DESCRIBE_CLUSTER, DescribeClusterRequestData.class, ClusterGates::brokers),
                row(
                        ApiKeys.FIND_COORDINATOR,
                        FindCoordinatorRequestData.class,
                        TransactionGates::findCoordinator,
                        need(DESCRIBE, GROUP),
                        need(DESCRIBE, TRANSACTIONAL_ID)));
    }

    private static List<ApiRight<?>> admin(TopicNaming topics) {
        return List.of(
                row(
                        ApiKeys.CREATE_TOPICS,
                        CreateTopicsRequestData.class,
                        AdminGates.createTopics(),
                        need(CREATE, TOPIC)),
                row(
                        ApiKeys.DELETE_TOPICS,
                        DeleteTopicsRequestData.class,
                        AdminGates.deleteTopics(topics),
                        need(DELETE, TOPIC)),
                row(
                        ApiKeys.CREATE_PARTITIONS,
                        CreatePartitionsRequestData.class,
                        AdminGates.createPartitions(),
                        need(ALTER, TOPIC)),
                row(
                        ApiKeys.DELETE_RECORDS,
                        DeleteRecordsRequestData.class,
                        AdminGates.deleteRecords(),
                        need(DELETE, TOPIC)),
                row(
                        ApiKeys.DESCRIBE_CONFIGS,
                        DescribeConfigsRequestData.class,
                        AdminGates.describeConfigs(),
                        need(DESCRIBE_CONFIGS, TOPIC),
                        need(DESCRIBE_CONFIGS, CLUSTER)),
                row(
                        ApiKeys.ALTER_CONFIGS,
                        AlterConfigsRequestData.class,
                        AdminGates.replaceConfigs(),
                        need(ALTER_CONFIGS, TOPIC),
                        need(ALTER_CONFIGS, CLUSTER)),
                row(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        IncrementalAlterConfigsRequestData.class,
                        AdminGates.changeConfigs(),
                        need(ALTER_CONFIGS, TOPIC),
                        need(ALTER_CONFIGS, CLUSTER)));
    }

    private static List<ApiRight<?>> cluster() {
        return List.of(
                cluster(ApiKeys.DESCRIBE_LOG_DIRS, DescribeLogDirsRequestData.class, DESCRIBE),
                cluster(ApiKeys.DESCRIBE_QUORUM, DescribeQuorumRequestData.class, DESCRIBE),
                cluster(ApiKeys.LIST_CONFIG_RESOURCES, ListConfigResourcesRequestData.class, DESCRIBE_CONFIGS),
                cluster(ApiKeys.ELECT_LEADERS, ElectLeadersRequestData.class, ALTER),
                cluster(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, AlterPartitionReassignmentsRequestData.class, ALTER),
                cluster(ApiKeys.LIST_PARTITION_REASSIGNMENTS, ListPartitionReassignmentsRequestData.class, DESCRIBE),
                cluster(ApiKeys.DESCRIBE_ACLS, DescribeAclsRequestData.class, DESCRIBE),
                cluster(ApiKeys.CREATE_ACLS, CreateAclsRequestData.class, ALTER),
                cluster(ApiKeys.DELETE_ACLS, DeleteAclsRequestData.class, ALTER),
                cluster(ApiKeys.DESCRIBE_CLIENT_QUOTAS, DescribeClientQuotasRequestData.class, DESCRIBE_CONFIGS),
                cluster(ApiKeys.ALTER_CLIENT_QUOTAS, AlterClientQuotasRequestData.class, ALTER_CONFIGS),
                cluster(
                        ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        DescribeUserScramCredentialsRequestData.class,
                        DESCRIBE),
                cluster(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, AlterUserScramCredentialsRequestData.class, ALTER));
    }

    private static List<ApiRight<?>> groups(TopicNaming topics) {
        return List.of(
                member(
                        ApiKeys.JOIN_GROUP,
                        JoinGroupRequestData.class,
                        GroupGates.member(JoinGroupRequestData::groupId)),
                member(
                        ApiKeys.SYNC_GROUP,
                        SyncGroupRequestData.class,
                        GroupGates.member(SyncGroupRequestData::groupId)),
                member(ApiKeys.HEARTBEAT, HeartbeatRequestData.class, GroupGates.member(HeartbeatRequestData::groupId)),
                member(
                        ApiKeys.LEAVE_GROUP,
                        LeaveGroupRequestData.class,
                        GroupGates.member(LeaveGroupRequestData::groupId)),
                row(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        ConsumerGroupHeartbeatRequestData.class,
                        GroupGates.heartbeat(topics),
                        need(READ, GROUP),
                        need(DESCRIBE, TOPIC)),
                row(
                        ApiKeys.OFFSET_COMMIT,
                        OffsetCommitRequestData.class,
                        GroupGates.commit(topics),
                        need(READ, GROUP),
                        need(READ, TOPIC)),
                row(
                        ApiKeys.OFFSET_FETCH,
                        OffsetFetchRequestData.class,
                        new OffsetFetchGate(topics),
                        need(DESCRIBE, GROUP),
                        need(DESCRIBE, TOPIC)),
                row(
                        ApiKeys.OFFSET_DELETE,
                        OffsetDeleteRequestData.class,
                        GroupGates.deleteOffsets(),
                        need(DELETE, GROUP),
                        need(READ, TOPIC)),
                row(ApiKeys.LIST_GROUPS, ListGroupsRequestData.class, GroupGates.list(), need(DESCRIBE, GROUP)),
                row(
                        ApiKeys.DESCRIBE_GROUPS,
                        DescribeGroupsRequestData.class,
                        GroupGates.describe(),
                        need(DESCRIBE, GROUP)),
                row(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        ConsumerGroupDescribeRequestData.class,
                        GroupGates.describeConsumers(),
                        need(DESCRIBE, GROUP),
                        need(DESCRIBE, TOPIC)),
                row(ApiKeys.DELETE_GROUPS, DeleteGroupsRequestData.class, GroupGates.delete(), need(DELETE, GROUP)));
    }

    private static <Q extends ApiMessage> ApiRight<Q> member(ApiKeys key, Class<Q> request, Gate<Q> gate) {
        return row(key, request, gate, need(READ, GROUP));
    }

    private static List<ApiRight<?>> transactions() {
        return List.of(
                row(
                        ApiKeys.INIT_PRODUCER_ID,
                        InitProducerIdRequestData.class,
                        TransactionGates::initProducer,
                        need(WRITE, TOPIC),
                        need(WRITE, TRANSACTIONAL_ID)),
                row(
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        AddPartitionsToTxnRequestData.class,
                        TransactionGates::addPartitions,
                        need(WRITE, TRANSACTIONAL_ID),
                        need(WRITE, TOPIC)),
                row(
                        ApiKeys.ADD_OFFSETS_TO_TXN,
                        AddOffsetsToTxnRequestData.class,
                        TransactionGates::addOffsets,
                        need(WRITE, TRANSACTIONAL_ID),
                        need(READ, GROUP)),
                row(ApiKeys.END_TXN, EndTxnRequestData.class, TransactionGates::end, need(WRITE, TRANSACTIONAL_ID)),
                row(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        TxnOffsetCommitRequestData.class,
                        TransactionGates.commitOffsets(),
                        need(WRITE, TRANSACTIONAL_ID),
                        need(READ, GROUP),
                        need(READ, TOPIC)),
                row(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        DescribeTransactionsRequestData.class,
                        TransactionGates.describe(),
                        need(DESCRIBE, TRANSACTIONAL_ID),
                        need(DESCRIBE, TOPIC)),
                row(
                        ApiKeys.LIST_TRANSACTIONS,
                        ListTransactionsRequestData.class,
                        TransactionGates.list(),
                        need(DESCRIBE, TRANSACTIONAL_ID)));
    }
}
