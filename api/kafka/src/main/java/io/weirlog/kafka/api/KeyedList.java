package io.weirlog.kafka.api;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/// A list in a request that Kafka keeps in a hash table, with a way to read elements that hash by identity.
///
/// @param field the list's name in the schema of its parent
/// @param nested the keyed lists of each element, in their order on the wire
record KeyedList<P, E>(
        String field,
        Function<P, Collection<E>> in,
        BiFunction<Readable, Short, E> reader,
        List<KeyedList<E, ?>> nested) {
    private static final Map<ApiKeys, KeyedList<?, ?>> OF_REQUESTS = Map.ofEntries(
            Map.entry(
                    ApiKeys.PRODUCE,
                    list(
                            "topic_data",
                            ProduceRequestData::topicData,
                            (in, version) -> new TopicProduceData(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.SHARE_FETCH,
                    list(
                            "topics",
                            ShareFetchRequestData::topics,
                            (in, version) -> new FetchTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            },
                            List.of(list(
                                    "partitions",
                                    FetchTopic::partitions,
                                    (in, version) -> new FetchPartition(in, version) {
                                        @Override
                                        public int hashCode() {
                                            return System.identityHashCode(this);
                                        }
                                    })))),
            Map.entry(
                    ApiKeys.SHARE_ACKNOWLEDGE,
                    list(
                            "topics",
                            ShareAcknowledgeRequestData::topics,
                            (in, version) -> new AcknowledgeTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            },
                            List.of(list(
                                    "partitions",
                                    AcknowledgeTopic::partitions,
                                    (in, version) -> new AcknowledgePartition(in, version) {
                                        @Override
                                        public int hashCode() {
                                            return System.identityHashCode(this);
                                        }
                                    })))),
            Map.entry(
                    ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                    list(
                            "topics",
                            AlterShareGroupOffsetsRequestData::topics,
                            (in, version) -> new AlterShareGroupOffsetsRequestTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    list(
                            "v3_and_below_topics",
                            AddPartitionsToTxnRequestData::v3AndBelowTopics,
                            (in, version) -> new AddPartitionsToTxnTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.DESCRIBE_PRODUCERS,
                    list(
                            "topics",
                            DescribeProducersRequestData::topics,
                            (in, version) -> new TopicRequest(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                    list(
                            "topics",
                            OffsetForLeaderEpochRequestData::topics,
                            (in, version) -> new OffsetForLeaderTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.OFFSET_DELETE,
                    list(
                            "topics",
                            OffsetDeleteRequestData::topics,
                            (in, version) -> new OffsetDeleteRequestTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.JOIN_GROUP,
                    list(
                            "protocols",
                            JoinGroupRequestData::protocols,
                            (in, version) -> new JoinGroupRequestProtocol(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.CREATE_TOPICS,
                    list(
                            "topics",
                            CreateTopicsRequestData::topics,
                            (in, version) -> new CreatableTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            },
                            List.of(
                                    list(
                                            "assignments",
                                            CreatableTopic::assignments,
                                            (in, version) -> new CreatableReplicaAssignment(in, version) {
                                                @Override
                                                public int hashCode() {
                                                    return System.identityHashCode(this);
                                                }
                                            }),
                                    list(
                                            "configs",
                                            CreatableTopic::configs,
                                            (in, version) -> new CreatableTopicConfig(in, version) {
                                                @Override
                                                public int hashCode() {
                                                    return System.identityHashCode(this);
                                                }
                                            })))),
            Map.entry(
                    ApiKeys.CREATE_PARTITIONS,
                    list(
                            "topics",
                            CreatePartitionsRequestData::topics,
                            (in, version) -> new CreatePartitionsTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.ELECT_LEADERS,
                    list(
                            "topic_partitions",
                            ElectLeadersRequestData::topicPartitions,
                            (in, version) -> new TopicPartitions(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.DESCRIBE_LOG_DIRS,
                    list(
                            "topics",
                            DescribeLogDirsRequestData::topics,
                            (in, version) -> new DescribableLogDirTopic(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            })),
            Map.entry(
                    ApiKeys.ALTER_REPLICA_LOG_DIRS,
                    list(
                            "dirs",
                            AlterReplicaLogDirsRequestData::dirs,
                            (in, version) -> new AlterReplicaLogDir(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            },
                            List.of(list(
                                    "topics",
                                    AlterReplicaLogDir::topics,
                                    (in, version) -> new AlterReplicaLogDirTopic(in, version) {
                                        @Override
                                        public int hashCode() {
                                            return System.identityHashCode(this);
                                        }
                                    })))),
            Map.entry(
                    ApiKeys.ALTER_CONFIGS,
                    list(
                            "resources",
                            AlterConfigsRequestData::resources,
                            (in, version) -> new AlterConfigsRequestData.AlterConfigsResource(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            },
                            List.of(list(
                                    "configs",
                                    AlterConfigsRequestData.AlterConfigsResource::configs,
                                    (in, version) -> new AlterConfigsRequestData.AlterableConfig(in, version) {
                                        @Override
                                        public int hashCode() {
                                            return System.identityHashCode(this);
                                        }
                                    })))),
            Map.entry(
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                    list(
                            "resources",
                            IncrementalAlterConfigsRequestData::resources,
                            (in, version) -> new IncrementalAlterConfigsRequestData.AlterConfigsResource(in, version) {
                                @Override
                                public int hashCode() {
                                    return System.identityHashCode(this);
                                }
                            },
                            List.of(list(
                                    "configs",
                                    IncrementalAlterConfigsRequestData.AlterConfigsResource::configs,
                                    (in, version) ->
                                            new IncrementalAlterConfigsRequestData.AlterableConfig(in, version) {
                                                @Override
                                                public int hashCode() {
                                                    return System.identityHashCode(this);
                                                }
                                            })))));

    static Optional<KeyedList<?, ?>> of(ApiKeys key) {
        return Optional.ofNullable(OF_REQUESTS.get(key));
    }

    private static <P, E> KeyedList<P, E> list(
            String field, Function<P, Collection<E>> in, BiFunction<Readable, Short, E> reader) {
        return list(field, in, reader, List.of());
    }

    private static <P, E> KeyedList<P, E> list(
            String field,
            Function<P, Collection<E>> in,
            BiFunction<Readable, Short, E> reader,
            List<KeyedList<E, ?>> nested) {
        return new KeyedList<>(field, in, reader, nested);
    }
}
