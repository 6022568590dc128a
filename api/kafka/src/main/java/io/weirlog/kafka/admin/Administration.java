package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.ApiHandler;
import io.weirlog.kafka.api.ClusterView;
import io.weirlog.kafka.api.ServedApi;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.listener.ServedBroker;
import java.util.List;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// The rows of `ServedApis` for administration.
public final class Administration {
    private Administration() {}

    public static List<ServedApi<?>> rows(ServedBroker broker, ClusterView cluster) {
        var topics = broker.topics();
        var entries = broker.entries();
        var creations = new CreateTopicsHandler(entries, topics, broker.config().newTopics());
        var changes = new TopicChanges(entries, topics);
        var records = new DeleteRecordsHandler(entries);
        var descriptions = new ConfigDescriptions(topics, broker.config());
        var configs = new ConfigChanges(entries, topics);
        var elections = new ElectLeadersHandler(entries, topics);
        var moves = new PartitionMoves(entries, topics);
        var directories = new DescribeLogDirsHandler(topics, entries.partitions());
        var pages = new DescribeTopicPartitionsHandler(topics, cluster);
        var quorum = new DescribeQuorumHandler(entries, topics, broker.means().clock());
        return List.of(
                ServedApi.of(ApiKeys.DESCRIBE_QUORUM, 0, 2, DescribeQuorumRequestData.class, quorum::describe),
                ServedApi.of(
                        ApiKeys.LIST_CONFIG_RESOURCES, 0, 1, ListConfigResourcesRequestData.class, descriptions::list),
                ServedApi.of(ApiKeys.CREATE_TOPICS, 2, 7, CreateTopicsRequestData.class, creations::create),
                ServedApi.of(ApiKeys.DELETE_TOPICS, 1, 6, DeleteTopicsRequestData.class, changes::delete),
                ServedApi.of(ApiKeys.DELETE_RECORDS, 0, 2, DeleteRecordsRequestData.class, records::delete),
                ServedApi.of(ApiKeys.DESCRIBE_CONFIGS, 1, 4, DescribeConfigsRequestData.class, descriptions::describe),
                ServedApi.of(ApiKeys.ALTER_CONFIGS, 0, 2, AlterConfigsRequestData.class, configs::replace),
                ServedApi.of(ApiKeys.DESCRIBE_LOG_DIRS, 1, 5, DescribeLogDirsRequestData.class, directories::describe),
                ServedApi.of(
                        ApiKeys.CREATE_PARTITIONS, 0, 3, CreatePartitionsRequestData.class, changes::addPartitions),
                ServedApi.of(ApiKeys.ELECT_LEADERS, 0, 2, ElectLeadersRequestData.class, elections::elect),
                ServedApi.of(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        0,
                        1,
                        IncrementalAlterConfigsRequestData.class,
                        configs::change),
                ServedApi.of(
                        ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                        0,
                        1,
                        AlterPartitionReassignmentsRequestData.class,
                        moves::move),
                ServedApi.of(
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        0,
                        0,
                        ListPartitionReassignmentsRequestData.class,
                        moves::list),
                ServedApi.of(
                        ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                        0,
                        0,
                        DescribeTopicPartitionsRequestData.class,
                        pages::describe));
    }

    /// Answers Metadata requests. With `auto.create.topics.enable`, missing topics are created first.
    public static ApiHandler<MetadataRequestData> metadata(ServedBroker broker, ClusterView cluster) {
        return createsTopics(broker.config())
                ? new AutoTopicCreation(broker.entries(), broker.topics(), cluster)::metadata
                : cluster::metadata;
    }

    /// Whether a lookup creates topics that are missing.
    public static boolean createsTopics(NodeConfig config) {
        return config.network().kafka().map(NodeConfig.KafkaPort::createsTopics).orElse(false);
    }
}
