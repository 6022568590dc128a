package io.weirlog.kafka.api;

import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;

/// Creates the entries of responses that Kafka keeps in hash tables, and whose keys a client chooses. They hash by
/// identity for the reason that [RequestParser] gives, so a handler cannot look one up.
public final class ResponseEntries {
    private ResponseEntries() {}

    public static TopicProduceResponse produced() {
        return new TopicProduceResponse() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static MetadataResponseTopic metadata() {
        return new MetadataResponseTopic() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DescribeTopicPartitionsResponseTopic describedTopic() {
        return new DescribeTopicPartitionsResponseTopic() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static CreatableTopicResult createdTopic() {
        return new CreatableTopicResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DeletableTopicResult deletedTopic() {
        return new DeletableTopicResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DeleteRecordsTopicResult truncatedTopic() {
        return new DeleteRecordsTopicResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DeleteRecordsPartitionResult truncatedPartition() {
        return new DeleteRecordsPartitionResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static DeletableGroupResult deletedGroup() {
        return new DeletableGroupResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static OffsetDeleteResponseTopic deletedOffsets() {
        return new OffsetDeleteResponseTopic() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static OffsetDeleteResponsePartition deletedOffset() {
        return new OffsetDeleteResponsePartition() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static OffsetForLeaderTopicResult epochEnds() {
        return new OffsetForLeaderTopicResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static AlterShareGroupOffsetsResponseTopic alteredShareOffsets() {
        return new AlterShareGroupOffsetsResponseTopic() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static AddPartitionsToTxnTopicResult addedTopic() {
        return new AddPartitionsToTxnTopicResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }

    public static AddPartitionsToTxnPartitionResult addedPartition() {
        return new AddPartitionsToTxnPartitionResult() {
            @Override
            public int hashCode() {
                return System.identityHashCode(this);
            }
        };
    }
}
