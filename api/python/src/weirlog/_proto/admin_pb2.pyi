from weirlog._proto import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor
ELECTION_KIND_PREFERRED: ElectionKind
ELECTION_KIND_UNCLEAN: ElectionKind
ELECTION_KIND_UNSPECIFIED: ElectionKind
ELECTION_OUTCOME_ELECTED: ElectionOutcome
ELECTION_OUTCOME_LEADS_ALREADY: ElectionOutcome
ELECTION_OUTCOME_NOT_AVAILABLE: ElectionOutcome
ELECTION_OUTCOME_UNKNOWN_PARTITION: ElectionOutcome
ELECTION_OUTCOME_UNSPECIFIED: ElectionOutcome
TOPIC_FATE_KIND_DELETED: TopicFateKind
TOPIC_FATE_KIND_ERASED: TopicFateKind
TOPIC_FATE_KIND_LIVE: TopicFateKind
TOPIC_FATE_KIND_RESTORED: TopicFateKind
TOPIC_FATE_KIND_TRASHED: TopicFateKind
TOPIC_FATE_KIND_UNSPECIFIED: TopicFateKind
TOPIC_ORDER_NAME: TopicOrder
TOPIC_ORDER_PROBLEMS: TopicOrder
TOPIC_ORDER_READ: TopicOrder
TOPIC_ORDER_SIZE: TopicOrder
TOPIC_ORDER_UNSPECIFIED: TopicOrder
TOPIC_ORDER_WRITTEN: TopicOrder

class AlterReassignmentsRequest(_message.Message):
    __slots__ = ["moves", "only_settled", "request_id"]
    MOVES_FIELD_NUMBER: _ClassVar[int]
    ONLY_SETTLED_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    moves: _containers.RepeatedCompositeFieldContainer[PartitionMove]
    only_settled: bool
    request_id: bytes
    def __init__(self, moves: _Optional[_Iterable[_Union[PartitionMove, _Mapping]]] = ..., request_id: _Optional[bytes] = ..., only_settled: bool = ...) -> None: ...

class AlterReassignmentsResponse(_message.Message):
    __slots__ = ["metadata_index", "results"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    results: _containers.RepeatedCompositeFieldContainer[MoveResult]
    def __init__(self, results: _Optional[_Iterable[_Union[MoveResult, _Mapping]]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class AlterTopicRequest(_message.Message):
    __slots__ = ["delete_configs", "estimate_deletion", "if_mirror", "lenient_configs", "name", "request_id", "set_configs", "validate_only"]
    class SetConfigsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    DELETE_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_DELETION_FIELD_NUMBER: _ClassVar[int]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    LENIENT_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SET_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    delete_configs: _containers.RepeatedScalarFieldContainer[str]
    estimate_deletion: bool
    if_mirror: str
    lenient_configs: bool
    name: str
    request_id: bytes
    set_configs: _containers.ScalarMap[str, str]
    validate_only: bool
    def __init__(self, name: _Optional[str] = ..., set_configs: _Optional[_Mapping[str, str]] = ..., delete_configs: _Optional[_Iterable[str]] = ..., validate_only: bool = ..., request_id: _Optional[bytes] = ..., lenient_configs: bool = ..., estimate_deletion: bool = ..., if_mirror: _Optional[str] = ...) -> None: ...

class AlterTopicResponse(_message.Message):
    __slots__ = ["deletion", "metadata_index", "parsed_configs", "topic"]
    class ParsedConfigsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    DELETION_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    PARSED_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    deletion: DeletionEstimate
    metadata_index: int
    parsed_configs: _containers.ScalarMap[str, str]
    topic: Topic
    def __init__(self, topic: _Optional[_Union[Topic, _Mapping]] = ..., metadata_index: _Optional[int] = ..., deletion: _Optional[_Union[DeletionEstimate, _Mapping]] = ..., parsed_configs: _Optional[_Mapping[str, str]] = ...) -> None: ...

class ConfigEntry(_message.Message):
    __slots__ = ["key", "overridden", "value"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    OVERRIDDEN_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: str
    overridden: bool
    value: str
    def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ..., overridden: bool = ...) -> None: ...

class CreatePartitionsRequest(_message.Message):
    __slots__ = ["if_mirror", "name", "partitions", "replicas", "request_id", "validate_only"]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    if_mirror: str
    name: str
    partitions: int
    replicas: _containers.RepeatedCompositeFieldContainer[Replicas]
    request_id: bytes
    validate_only: bool
    def __init__(self, name: _Optional[str] = ..., partitions: _Optional[int] = ..., replicas: _Optional[_Iterable[_Union[Replicas, _Mapping]]] = ..., validate_only: bool = ..., request_id: _Optional[bytes] = ..., if_mirror: _Optional[str] = ...) -> None: ...

class CreatePartitionsResponse(_message.Message):
    __slots__ = ["metadata_index", "topic"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    topic: Topic
    def __init__(self, topic: _Optional[_Union[Topic, _Mapping]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class CreateTopicRequest(_message.Message):
    __slots__ = ["configs", "lenient_configs", "name", "partitions", "replicas", "replication_factor", "request_id", "validate_only"]
    class ConfigsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CONFIGS_FIELD_NUMBER: _ClassVar[int]
    LENIENT_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    REPLICATION_FACTOR_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    configs: _containers.ScalarMap[str, str]
    lenient_configs: bool
    name: str
    partitions: int
    replicas: _containers.RepeatedCompositeFieldContainer[Replicas]
    replication_factor: int
    request_id: bytes
    validate_only: bool
    def __init__(self, name: _Optional[str] = ..., partitions: _Optional[int] = ..., replication_factor: _Optional[int] = ..., configs: _Optional[_Mapping[str, str]] = ..., validate_only: bool = ..., request_id: _Optional[bytes] = ..., replicas: _Optional[_Iterable[_Union[Replicas, _Mapping]]] = ..., lenient_configs: bool = ...) -> None: ...

class CreateTopicResponse(_message.Message):
    __slots__ = ["metadata_index", "parsed_configs", "topic"]
    class ParsedConfigsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    PARSED_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    parsed_configs: _containers.ScalarMap[str, str]
    topic: Topic
    def __init__(self, topic: _Optional[_Union[Topic, _Mapping]] = ..., metadata_index: _Optional[int] = ..., parsed_configs: _Optional[_Mapping[str, str]] = ...) -> None: ...

class CutRecordsRequest(_message.Message):
    __slots__ = ["end_offsets", "if_mirror", "request_id", "topic"]
    END_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    end_offsets: _containers.RepeatedScalarFieldContainer[int]
    if_mirror: str
    request_id: bytes
    topic: str
    def __init__(self, topic: _Optional[str] = ..., if_mirror: _Optional[str] = ..., end_offsets: _Optional[_Iterable[int]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class CutRecordsResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class DeleteRecordsPartition(_message.Message):
    __slots__ = ["high_watermark", "if_mirror", "offset", "partition", "topic", "topic_id"]
    class HighWatermark(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    high_watermark: DeleteRecordsPartition.HighWatermark
    if_mirror: str
    offset: int
    partition: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ..., high_watermark: _Optional[_Union[DeleteRecordsPartition.HighWatermark, _Mapping]] = ..., if_mirror: _Optional[str] = ...) -> None: ...

class DeleteRecordsRequest(_message.Message):
    __slots__ = ["erase", "partitions"]
    ERASE_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    erase: bool
    partitions: _containers.RepeatedCompositeFieldContainer[DeleteRecordsPartition]
    def __init__(self, partitions: _Optional[_Iterable[_Union[DeleteRecordsPartition, _Mapping]]] = ..., erase: bool = ...) -> None: ...

class DeleteRecordsResponse(_message.Message):
    __slots__ = ["metadata_index", "results"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    results: _containers.RepeatedCompositeFieldContainer[DeletedRecords]
    def __init__(self, results: _Optional[_Iterable[_Union[DeletedRecords, _Mapping]]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class DeleteTopicRequest(_message.Message):
    __slots__ = ["erase", "if_mirror", "name", "request_id", "topic_id"]
    ERASE_FIELD_NUMBER: _ClassVar[int]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    erase: bool
    if_mirror: str
    name: str
    request_id: bytes
    topic_id: bytes
    def __init__(self, name: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., request_id: _Optional[bytes] = ..., erase: bool = ..., if_mirror: _Optional[str] = ...) -> None: ...

class DeleteTopicResponse(_message.Message):
    __slots__ = ["archive_problem", "metadata_index"]
    ARCHIVE_PROBLEM_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    archive_problem: str
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ..., archive_problem: _Optional[str] = ...) -> None: ...

class DeletedRecords(_message.Message):
    __slots__ = ["leader", "log_start_offset", "partition", "problem", "topic"]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    leader: _common_pb2.Leader
    log_start_offset: int
    partition: int
    problem: _common_pb2.Problem
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., log_start_offset: _Optional[int] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ...) -> None: ...

class DeletionEstimate(_message.Message):
    __slots__ = ["may_delete", "records", "records_max", "total_records", "uncounted_partitions", "warnings"]
    MAY_DELETE_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    RECORDS_MAX_FIELD_NUMBER: _ClassVar[int]
    TOTAL_RECORDS_FIELD_NUMBER: _ClassVar[int]
    UNCOUNTED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    may_delete: bool
    records: int
    records_max: int
    total_records: int
    uncounted_partitions: int
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, records: _Optional[int] = ..., records_max: _Optional[int] = ..., total_records: _Optional[int] = ..., uncounted_partitions: _Optional[int] = ..., warnings: _Optional[_Iterable[str]] = ..., may_delete: bool = ...) -> None: ...

class DescribeReplicasRequest(_message.Message):
    __slots__ = ["partitions"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionRef]
    def __init__(self, partitions: _Optional[_Iterable[_Union[PartitionRef, _Mapping]]] = ...) -> None: ...

class DescribeReplicasResponse(_message.Message):
    __slots__ = ["broker_id", "reassignment_bytes_per_second", "replicas"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    REASSIGNMENT_BYTES_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    reassignment_bytes_per_second: int
    replicas: _containers.RepeatedCompositeFieldContainer[LocalReplica]
    def __init__(self, broker_id: _Optional[int] = ..., replicas: _Optional[_Iterable[_Union[LocalReplica, _Mapping]]] = ..., reassignment_bytes_per_second: _Optional[int] = ...) -> None: ...

class DescribeTopicRequest(_message.Message):
    __slots__ = ["max_partitions", "name", "skip_partitions"]
    MAX_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    SKIP_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    max_partitions: int
    name: str
    skip_partitions: int
    def __init__(self, name: _Optional[str] = ..., skip_partitions: _Optional[int] = ..., max_partitions: _Optional[int] = ...) -> None: ...

class DescribeTopicResponse(_message.Message):
    __slots__ = ["metadata_index", "topic"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    topic: Topic
    def __init__(self, topic: _Optional[_Union[Topic, _Mapping]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ElectLeadersRequest(_message.Message):
    __slots__ = ["kind", "partitions", "request_id"]
    KIND_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    kind: ElectionKind
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionRef]
    request_id: bytes
    def __init__(self, kind: _Optional[_Union[ElectionKind, str]] = ..., partitions: _Optional[_Iterable[_Union[PartitionRef, _Mapping]]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class ElectLeadersResponse(_message.Message):
    __slots__ = ["metadata_index", "outcomes"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    OUTCOMES_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    outcomes: _containers.RepeatedScalarFieldContainer[ElectionOutcome]
    def __init__(self, outcomes: _Optional[_Iterable[_Union[ElectionOutcome, str]]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListReassignmentsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListReassignmentsResponse(_message.Message):
    __slots__ = ["metadata_index", "reassignments"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    REASSIGNMENTS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    reassignments: _containers.RepeatedCompositeFieldContainer[PartitionReassignment]
    def __init__(self, reassignments: _Optional[_Iterable[_Union[PartitionReassignment, _Mapping]]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListTopicConfigsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListTopicConfigsResponse(_message.Message):
    __slots__ = ["configs"]
    CONFIGS_FIELD_NUMBER: _ClassVar[int]
    configs: _containers.RepeatedCompositeFieldContainer[TopicConfig]
    def __init__(self, configs: _Optional[_Iterable[_Union[TopicConfig, _Mapping]]] = ...) -> None: ...

class ListTopicsRequest(_message.Message):
    __slots__ = ["newest", "page_size", "page_token", "with_fates"]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    WITH_FATES_FIELD_NUMBER: _ClassVar[int]
    newest: bool
    page_size: int
    page_token: str
    with_fates: bool
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., newest: bool = ..., with_fates: bool = ...) -> None: ...

class ListTopicsResponse(_message.Message):
    __slots__ = ["fates", "metadata_index", "next_page_token", "topics"]
    FATES_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    fates: _containers.RepeatedCompositeFieldContainer[TopicFate]
    metadata_index: int
    next_page_token: str
    topics: _containers.RepeatedCompositeFieldContainer[TopicSummary]
    def __init__(self, topics: _Optional[_Iterable[_Union[TopicSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ..., fates: _Optional[_Iterable[_Union[TopicFate, _Mapping]]] = ...) -> None: ...

class LocalReplica(_message.Message):
    __slots__ = ["high_watermark", "leading", "log_end_offset", "log_start_offset", "partition", "size_bytes", "topic"]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    LEADING_FIELD_NUMBER: _ClassVar[int]
    LOG_END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    high_watermark: int
    leading: bool
    log_end_offset: int
    log_start_offset: int
    partition: int
    size_bytes: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., leading: bool = ..., log_start_offset: _Optional[int] = ..., high_watermark: _Optional[int] = ..., log_end_offset: _Optional[int] = ..., size_bytes: _Optional[int] = ...) -> None: ...

class MeasureTopicsRequest(_message.Message):
    __slots__ = ["broker_id", "internal_last", "name_contains", "order", "page_size", "skip"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    INTERNAL_LAST_FIELD_NUMBER: _ClassVar[int]
    NAME_CONTAINS_FIELD_NUMBER: _ClassVar[int]
    ORDER_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    SKIP_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    internal_last: bool
    name_contains: str
    order: TopicOrder
    page_size: int
    skip: int
    def __init__(self, name_contains: _Optional[str] = ..., order: _Optional[_Union[TopicOrder, str]] = ..., page_size: _Optional[int] = ..., skip: _Optional[int] = ..., broker_id: _Optional[int] = ..., internal_last: bool = ...) -> None: ...

class MeasureTopicsResponse(_message.Message):
    __slots__ = ["silent_brokers", "sum", "topics", "total"]
    SILENT_BROKERS_FIELD_NUMBER: _ClassVar[int]
    SUM_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    silent_brokers: _containers.RepeatedScalarFieldContainer[int]
    sum: TopicMeasure
    topics: _containers.RepeatedCompositeFieldContainer[TopicMeasure]
    total: int
    def __init__(self, topics: _Optional[_Iterable[_Union[TopicMeasure, _Mapping]]] = ..., total: _Optional[int] = ..., silent_brokers: _Optional[_Iterable[int]] = ..., sum: _Optional[_Union[TopicMeasure, _Mapping]] = ...) -> None: ...

class MoveResult(_message.Message):
    __slots__ = ["problem"]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    problem: _common_pb2.Problem
    def __init__(self, problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ...) -> None: ...

class Partition(_message.Message):
    __slots__ = ["adding_replicas", "high_watermark", "in_sync_replicas", "leader", "leader_epoch", "log_end_offset", "log_start_offset", "partition", "partition_epoch", "removing_replicas", "replicas", "size_bytes"]
    ADDING_REPLICAS_FIELD_NUMBER: _ClassVar[int]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    IN_SYNC_REPLICAS_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    LOG_END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    REMOVING_REPLICAS_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    adding_replicas: _containers.RepeatedScalarFieldContainer[int]
    high_watermark: int
    in_sync_replicas: _containers.RepeatedScalarFieldContainer[int]
    leader: _common_pb2.Leader
    leader_epoch: int
    log_end_offset: int
    log_start_offset: int
    partition: int
    partition_epoch: int
    removing_replicas: _containers.RepeatedScalarFieldContainer[int]
    replicas: _containers.RepeatedScalarFieldContainer[int]
    size_bytes: int
    def __init__(self, partition: _Optional[int] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., replicas: _Optional[_Iterable[int]] = ..., in_sync_replicas: _Optional[_Iterable[int]] = ..., leader_epoch: _Optional[int] = ..., partition_epoch: _Optional[int] = ..., log_start_offset: _Optional[int] = ..., high_watermark: _Optional[int] = ..., log_end_offset: _Optional[int] = ..., size_bytes: _Optional[int] = ..., adding_replicas: _Optional[_Iterable[int]] = ..., removing_replicas: _Optional[_Iterable[int]] = ...) -> None: ...

class PartitionMove(_message.Message):
    __slots__ = ["partition", "target", "topic"]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    partition: int
    target: Replicas
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., target: _Optional[_Union[Replicas, _Mapping]] = ...) -> None: ...

class PartitionReassignment(_message.Message):
    __slots__ = ["adding_replicas", "partition", "removing_replicas", "replicas", "topic"]
    ADDING_REPLICAS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    REMOVING_REPLICAS_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    adding_replicas: _containers.RepeatedScalarFieldContainer[int]
    partition: int
    removing_replicas: _containers.RepeatedScalarFieldContainer[int]
    replicas: _containers.RepeatedScalarFieldContainer[int]
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., replicas: _Optional[_Iterable[int]] = ..., adding_replicas: _Optional[_Iterable[int]] = ..., removing_replicas: _Optional[_Iterable[int]] = ...) -> None: ...

class PartitionRef(_message.Message):
    __slots__ = ["partition", "topic"]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    partition: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ...) -> None: ...

class PlanReassignmentRequest(_message.Message):
    __slots__ = ["evacuated_broker_id", "resized_topic", "topic"]
    EVACUATED_BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    RESIZED_TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    evacuated_broker_id: int
    resized_topic: ResizeTopic
    topic: SpreadTopic
    def __init__(self, topic: _Optional[_Union[SpreadTopic, _Mapping]] = ..., evacuated_broker_id: _Optional[int] = ..., resized_topic: _Optional[_Union[ResizeTopic, _Mapping]] = ...) -> None: ...

class PlanReassignmentResponse(_message.Message):
    __slots__ = ["metadata_index", "moves"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    MOVES_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    moves: _containers.RepeatedCompositeFieldContainer[PlannedMove]
    def __init__(self, moves: _Optional[_Iterable[_Union[PlannedMove, _Mapping]]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class PlannedMove(_message.Message):
    __slots__ = ["current", "partition", "target", "topic"]
    CURRENT_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    current: Replicas
    partition: int
    target: Replicas
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., current: _Optional[_Union[Replicas, _Mapping]] = ..., target: _Optional[_Union[Replicas, _Mapping]] = ...) -> None: ...

class Replicas(_message.Message):
    __slots__ = ["broker_ids"]
    BROKER_IDS_FIELD_NUMBER: _ClassVar[int]
    broker_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, broker_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class ResizeTopic(_message.Message):
    __slots__ = ["name", "replication_factor"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REPLICATION_FACTOR_FIELD_NUMBER: _ClassVar[int]
    name: str
    replication_factor: int
    def __init__(self, name: _Optional[str] = ..., replication_factor: _Optional[int] = ...) -> None: ...

class SkipLostRecordsRequest(_message.Message):
    __slots__ = ["first_offset", "last_offset", "partition", "topic"]
    FIRST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LAST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    first_offset: int
    last_offset: int
    partition: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., first_offset: _Optional[int] = ..., last_offset: _Optional[int] = ...) -> None: ...

class SkipLostRecordsResponse(_message.Message):
    __slots__ = ["silent_brokers", "skipped"]
    SILENT_BROKERS_FIELD_NUMBER: _ClassVar[int]
    SKIPPED_FIELD_NUMBER: _ClassVar[int]
    silent_brokers: _containers.RepeatedScalarFieldContainer[int]
    skipped: _containers.RepeatedCompositeFieldContainer[SkippedRecords]
    def __init__(self, skipped: _Optional[_Iterable[_Union[SkippedRecords, _Mapping]]] = ..., silent_brokers: _Optional[_Iterable[int]] = ...) -> None: ...

class SkippedRecords(_message.Message):
    __slots__ = ["broker_id", "first_offset", "last_offset"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    FIRST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LAST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    first_offset: int
    last_offset: int
    def __init__(self, broker_id: _Optional[int] = ..., first_offset: _Optional[int] = ..., last_offset: _Optional[int] = ...) -> None: ...

class SpreadTopic(_message.Message):
    __slots__ = ["broker_ids", "name"]
    BROKER_IDS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    broker_ids: _containers.RepeatedScalarFieldContainer[int]
    name: str
    def __init__(self, name: _Optional[str] = ..., broker_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class Topic(_message.Message):
    __slots__ = ["configs", "may_be_held", "name", "offset_gaps", "partition_count", "partitions", "topic_id"]
    CONFIGS_FIELD_NUMBER: _ClassVar[int]
    MAY_BE_HELD_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    OFFSET_GAPS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    configs: _containers.RepeatedCompositeFieldContainer[ConfigEntry]
    may_be_held: bool
    name: str
    offset_gaps: str
    partition_count: int
    partitions: _containers.RepeatedCompositeFieldContainer[Partition]
    topic_id: bytes
    def __init__(self, name: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partitions: _Optional[_Iterable[_Union[Partition, _Mapping]]] = ..., configs: _Optional[_Iterable[_Union[ConfigEntry, _Mapping]]] = ..., partition_count: _Optional[int] = ..., offset_gaps: _Optional[str] = ..., may_be_held: bool = ...) -> None: ...

class TopicConfig(_message.Message):
    __slots__ = ["allowed", "default_value", "description", "key"]
    ALLOWED_FIELD_NUMBER: _ClassVar[int]
    DEFAULT_VALUE_FIELD_NUMBER: _ClassVar[int]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    allowed: str
    default_value: str
    description: str
    key: str
    def __init__(self, key: _Optional[str] = ..., default_value: _Optional[str] = ..., description: _Optional[str] = ..., allowed: _Optional[str] = ...) -> None: ...

class TopicFate(_message.Message):
    __slots__ = ["awaits_compaction", "erased_before", "kind", "mirror", "name", "successor_id", "topic_id"]
    class ErasedBeforeEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: int
        value: int
        def __init__(self, key: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...
    AWAITS_COMPACTION_FIELD_NUMBER: _ClassVar[int]
    ERASED_BEFORE_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    MIRROR_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    SUCCESSOR_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    awaits_compaction: bool
    erased_before: _containers.ScalarMap[int, int]
    kind: TopicFateKind
    mirror: str
    name: str
    successor_id: bytes
    topic_id: bytes
    def __init__(self, topic_id: _Optional[bytes] = ..., kind: _Optional[_Union[TopicFateKind, str]] = ..., name: _Optional[str] = ..., mirror: _Optional[str] = ..., erased_before: _Optional[_Mapping[int, int]] = ..., awaits_compaction: bool = ..., successor_id: _Optional[bytes] = ...) -> None: ...

class TopicMeasure(_message.Message):
    __slots__ = ["bytes_read_per_second", "bytes_written_per_second", "followed_partitions", "leaderless_partitions", "led_partitions", "offsets", "out_of_sync_partitions", "partitions", "records_written_per_second", "replication_factor", "size_bytes", "topic", "under_min_in_sync_partitions", "under_replicated_partitions"]
    BYTES_READ_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    BYTES_WRITTEN_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    FOLLOWED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    LEADERLESS_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    LED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    OUT_OF_SYNC_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    RECORDS_WRITTEN_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    REPLICATION_FACTOR_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    UNDER_MIN_IN_SYNC_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    UNDER_REPLICATED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    bytes_read_per_second: float
    bytes_written_per_second: float
    followed_partitions: _containers.RepeatedScalarFieldContainer[int]
    leaderless_partitions: int
    led_partitions: _containers.RepeatedScalarFieldContainer[int]
    offsets: int
    out_of_sync_partitions: _containers.RepeatedScalarFieldContainer[int]
    partitions: int
    records_written_per_second: float
    replication_factor: int
    size_bytes: int
    topic: str
    under_min_in_sync_partitions: int
    under_replicated_partitions: int
    def __init__(self, topic: _Optional[str] = ..., partitions: _Optional[int] = ..., replication_factor: _Optional[int] = ..., leaderless_partitions: _Optional[int] = ..., under_replicated_partitions: _Optional[int] = ..., size_bytes: _Optional[int] = ..., records_written_per_second: _Optional[float] = ..., bytes_written_per_second: _Optional[float] = ..., bytes_read_per_second: _Optional[float] = ..., under_min_in_sync_partitions: _Optional[int] = ..., offsets: _Optional[int] = ..., led_partitions: _Optional[_Iterable[int]] = ..., followed_partitions: _Optional[_Iterable[int]] = ..., out_of_sync_partitions: _Optional[_Iterable[int]] = ...) -> None: ...

class TopicSummary(_message.Message):
    __slots__ = ["name", "partitions", "replication_factor", "topic_id"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    REPLICATION_FACTOR_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    name: str
    partitions: int
    replication_factor: int
    topic_id: bytes
    def __init__(self, name: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partitions: _Optional[int] = ..., replication_factor: _Optional[int] = ...) -> None: ...

class TopicFateKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ElectionKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ElectionOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class TopicOrder(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
