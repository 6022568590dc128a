from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from weirlog._proto import common_pb2 as _common_pb2
from weirlog._proto import producer_pb2 as _producer_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class AbortedTransaction(_message.Message):
    __slots__ = ["first_offset", "last_offset", "producer_id"]
    FIRST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LAST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    first_offset: int
    last_offset: int
    producer_id: int
    def __init__(self, producer_id: _Optional[int] = ..., first_offset: _Optional[int] = ..., last_offset: _Optional[int] = ...) -> None: ...

class Assign(_message.Message):
    __slots__ = ["partitions"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedCompositeFieldContainer[ExplicitPartition]
    def __init__(self, partitions: _Optional[_Iterable[_Union[ExplicitPartition, _Mapping]]] = ...) -> None: ...

class Assigned(_message.Message):
    __slots__ = ["member_epoch", "partitions"]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    member_epoch: int
    partitions: _containers.RepeatedCompositeFieldContainer[AssignedPartition]
    def __init__(self, partitions: _Optional[_Iterable[_Union[AssignedPartition, _Mapping]]] = ..., member_epoch: _Optional[int] = ...) -> None: ...

class AssignedPartition(_message.Message):
    __slots__ = ["assignment", "epoch_read_from", "last_leader_epoch", "leader", "partition", "source", "start_offset", "topic", "topic_id"]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    EPOCH_READ_FROM_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    assignment: int
    epoch_read_from: int
    last_leader_epoch: int
    leader: _common_pb2.Leader
    partition: int
    source: str
    start_offset: int
    topic: str
    topic_id: bytes
    def __init__(self, assignment: _Optional[int] = ..., topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., start_offset: _Optional[int] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., source: _Optional[str] = ..., last_leader_epoch: _Optional[int] = ..., epoch_read_from: _Optional[int] = ...) -> None: ...

class Batch(_message.Message):
    __slots__ = ["aborted_transactions", "assignment", "base_offset", "batches", "columns", "credit_bytes", "gap_offsets", "high_watermark", "leader_epoch", "next_offset", "record_count", "records", "seek_id"]
    ABORTED_TRANSACTIONS_FIELD_NUMBER: _ClassVar[int]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    BATCHES_FIELD_NUMBER: _ClassVar[int]
    COLUMNS_FIELD_NUMBER: _ClassVar[int]
    CREDIT_BYTES_FIELD_NUMBER: _ClassVar[int]
    GAP_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    SEEK_ID_FIELD_NUMBER: _ClassVar[int]
    aborted_transactions: _containers.RepeatedCompositeFieldContainer[AbortedTransaction]
    assignment: int
    base_offset: int
    batches: bytes
    columns: RecordColumns
    credit_bytes: int
    gap_offsets: int
    high_watermark: int
    leader_epoch: int
    next_offset: int
    record_count: int
    records: _common_pb2.ConsumedRecordList
    seek_id: int
    def __init__(self, assignment: _Optional[int] = ..., base_offset: _Optional[int] = ..., next_offset: _Optional[int] = ..., high_watermark: _Optional[int] = ..., record_count: _Optional[int] = ..., seek_id: _Optional[int] = ..., aborted_transactions: _Optional[_Iterable[_Union[AbortedTransaction, _Mapping]]] = ..., leader_epoch: _Optional[int] = ..., credit_bytes: _Optional[int] = ..., columns: _Optional[_Union[RecordColumns, _Mapping]] = ..., gap_offsets: _Optional[int] = ..., records: _Optional[_Union[_common_pb2.ConsumedRecordList, _Mapping]] = ..., batches: _Optional[bytes] = ...) -> None: ...

class BytesColumn(_message.Message):
    __slots__ = ["data", "lengths", "nulls"]
    DATA_FIELD_NUMBER: _ClassVar[int]
    LENGTHS_FIELD_NUMBER: _ClassVar[int]
    NULLS_FIELD_NUMBER: _ClassVar[int]
    data: bytes
    lengths: bytes
    nulls: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, lengths: _Optional[bytes] = ..., nulls: _Optional[_Iterable[int]] = ..., data: _Optional[bytes] = ...) -> None: ...

class Commit(_message.Message):
    __slots__ = ["commit_id", "positions"]
    COMMIT_ID_FIELD_NUMBER: _ClassVar[int]
    POSITIONS_FIELD_NUMBER: _ClassVar[int]
    commit_id: int
    positions: _containers.RepeatedCompositeFieldContainer[CommitPosition]
    def __init__(self, commit_id: _Optional[int] = ..., positions: _Optional[_Iterable[_Union[CommitPosition, _Mapping]]] = ...) -> None: ...

class CommitPosition(_message.Message):
    __slots__ = ["assignment", "epoch_read_from", "last_leader_epoch", "next_offset", "note"]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    EPOCH_READ_FROM_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    NOTE_FIELD_NUMBER: _ClassVar[int]
    assignment: int
    epoch_read_from: int
    last_leader_epoch: int
    next_offset: int
    note: str
    def __init__(self, assignment: _Optional[int] = ..., next_offset: _Optional[int] = ..., last_leader_epoch: _Optional[int] = ..., note: _Optional[str] = ..., epoch_read_from: _Optional[int] = ...) -> None: ...

class Committed(_message.Message):
    __slots__ = ["commit_id", "problem", "problems"]
    COMMIT_ID_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    commit_id: int
    problem: _common_pb2.Problem
    problems: _containers.RepeatedCompositeFieldContainer[PartitionProblem]
    def __init__(self, commit_id: _Optional[int] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ..., problems: _Optional[_Iterable[_Union[PartitionProblem, _Mapping]]] = ...) -> None: ...

class ConsumeInitial(_message.Message):
    __slots__ = ["client_id", "cluster_id", "columns", "credit", "form", "group", "gzip", "isolation", "max_batch_bytes", "partitions", "rack", "routing", "seeks_on_damage", "start", "with_lag"]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    COLUMNS_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    FORM_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    GZIP_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_FIELD_NUMBER: _ClassVar[int]
    MAX_BATCH_BYTES_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    RACK_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    SEEKS_ON_DAMAGE_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    WITH_LAG_FIELD_NUMBER: _ClassVar[int]
    client_id: str
    cluster_id: str
    columns: bool
    credit: Credit
    form: _common_pb2.RecordForm
    group: GroupSubscription
    gzip: bool
    isolation: _common_pb2.Isolation
    max_batch_bytes: int
    partitions: ExplicitPartitions
    rack: str
    routing: _common_pb2.Routing
    seeks_on_damage: bool
    start: StartPosition
    with_lag: bool
    def __init__(self, client_id: _Optional[str] = ..., cluster_id: _Optional[str] = ..., partitions: _Optional[_Union[ExplicitPartitions, _Mapping]] = ..., group: _Optional[_Union[GroupSubscription, _Mapping]] = ..., start: _Optional[_Union[StartPosition, _Mapping]] = ..., isolation: _Optional[_Union[_common_pb2.Isolation, str]] = ..., form: _Optional[_Union[_common_pb2.RecordForm, str]] = ..., rack: _Optional[str] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., credit: _Optional[_Union[Credit, _Mapping]] = ..., max_batch_bytes: _Optional[int] = ..., with_lag: bool = ..., seeks_on_damage: bool = ..., columns: bool = ..., gzip: bool = ...) -> None: ...

class ConsumeInitialized(_message.Message):
    __slots__ = ["broker_id", "cluster_id", "heartbeat_interval", "member_id"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_INTERVAL_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    cluster_id: str
    heartbeat_interval: _duration_pb2.Duration
    member_id: str
    def __init__(self, cluster_id: _Optional[str] = ..., broker_id: _Optional[int] = ..., member_id: _Optional[str] = ..., heartbeat_interval: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class ConsumeRequest(_message.Message):
    __slots__ = ["assign", "commit", "credit", "initial", "pause", "resume", "revoked", "seek", "unassign"]
    ASSIGN_FIELD_NUMBER: _ClassVar[int]
    COMMIT_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    INITIAL_FIELD_NUMBER: _ClassVar[int]
    PAUSE_FIELD_NUMBER: _ClassVar[int]
    RESUME_FIELD_NUMBER: _ClassVar[int]
    REVOKED_FIELD_NUMBER: _ClassVar[int]
    SEEK_FIELD_NUMBER: _ClassVar[int]
    UNASSIGN_FIELD_NUMBER: _ClassVar[int]
    assign: Assign
    commit: Commit
    credit: Credit
    initial: ConsumeInitial
    pause: Pause
    resume: Resume
    revoked: Revoked
    seek: Seek
    unassign: Unassign
    def __init__(self, initial: _Optional[_Union[ConsumeInitial, _Mapping]] = ..., credit: _Optional[_Union[Credit, _Mapping]] = ..., commit: _Optional[_Union[Commit, _Mapping]] = ..., revoked: _Optional[_Union[Revoked, _Mapping]] = ..., seek: _Optional[_Union[Seek, _Mapping]] = ..., pause: _Optional[_Union[Pause, _Mapping]] = ..., resume: _Optional[_Union[Resume, _Mapping]] = ..., assign: _Optional[_Union[Assign, _Mapping]] = ..., unassign: _Optional[_Union[Unassign, _Mapping]] = ...) -> None: ...

class ConsumeResponse(_message.Message):
    __slots__ = ["assigned", "batch", "committed", "draining", "end_of_partition", "heartbeat", "initial", "lag", "preferred", "problem", "revoking", "sources", "throttled"]
    ASSIGNED_FIELD_NUMBER: _ClassVar[int]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    COMMITTED_FIELD_NUMBER: _ClassVar[int]
    DRAINING_FIELD_NUMBER: _ClassVar[int]
    END_OF_PARTITION_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_FIELD_NUMBER: _ClassVar[int]
    INITIAL_FIELD_NUMBER: _ClassVar[int]
    LAG_FIELD_NUMBER: _ClassVar[int]
    PREFERRED_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    REVOKING_FIELD_NUMBER: _ClassVar[int]
    SOURCES_FIELD_NUMBER: _ClassVar[int]
    THROTTLED_FIELD_NUMBER: _ClassVar[int]
    assigned: Assigned
    batch: Batch
    committed: Committed
    draining: _producer_pb2.Draining
    end_of_partition: EndOfPartition
    heartbeat: _producer_pb2.Heartbeat
    initial: ConsumeInitialized
    lag: Lag
    preferred: PreferredPartition
    problem: PartitionProblem
    revoking: Revoking
    sources: Sources
    throttled: _producer_pb2.Throttled
    def __init__(self, initial: _Optional[_Union[ConsumeInitialized, _Mapping]] = ..., assigned: _Optional[_Union[Assigned, _Mapping]] = ..., batch: _Optional[_Union[Batch, _Mapping]] = ..., revoking: _Optional[_Union[Revoking, _Mapping]] = ..., committed: _Optional[_Union[Committed, _Mapping]] = ..., end_of_partition: _Optional[_Union[EndOfPartition, _Mapping]] = ..., lag: _Optional[_Union[Lag, _Mapping]] = ..., problem: _Optional[_Union[PartitionProblem, _Mapping]] = ..., heartbeat: _Optional[_Union[_producer_pb2.Heartbeat, _Mapping]] = ..., draining: _Optional[_Union[_producer_pb2.Draining, _Mapping]] = ..., preferred: _Optional[_Union[PreferredPartition, _Mapping]] = ..., throttled: _Optional[_Union[_producer_pb2.Throttled, _Mapping]] = ..., sources: _Optional[_Union[Sources, _Mapping]] = ...) -> None: ...

class Credit(_message.Message):
    __slots__ = ["bytes", "records"]
    BYTES_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    bytes: int
    records: int
    def __init__(self, records: _Optional[int] = ..., bytes: _Optional[int] = ...) -> None: ...

class EndOfPartition(_message.Message):
    __slots__ = ["assignment", "high_watermark", "next_offset", "seek_id"]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    SEEK_ID_FIELD_NUMBER: _ClassVar[int]
    assignment: int
    high_watermark: int
    next_offset: int
    seek_id: int
    def __init__(self, assignment: _Optional[int] = ..., next_offset: _Optional[int] = ..., seek_id: _Optional[int] = ..., high_watermark: _Optional[int] = ...) -> None: ...

class ExplicitPartition(_message.Message):
    __slots__ = ["epoch_read_from", "last_leader_epoch", "partition", "start", "topic", "topic_id"]
    EPOCH_READ_FROM_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    epoch_read_from: int
    last_leader_epoch: int
    partition: int
    start: StartPosition
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., start: _Optional[_Union[StartPosition, _Mapping]] = ..., last_leader_epoch: _Optional[int] = ..., epoch_read_from: _Optional[int] = ...) -> None: ...

class ExplicitPartitions(_message.Message):
    __slots__ = ["partitions"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedCompositeFieldContainer[ExplicitPartition]
    def __init__(self, partitions: _Optional[_Iterable[_Union[ExplicitPartition, _Mapping]]] = ...) -> None: ...

class FetchPartition(_message.Message):
    __slots__ = ["last_leader_epoch", "max_bytes", "max_records", "offset", "partition", "topic", "topic_id"]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_RECORDS_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    last_leader_epoch: int
    max_bytes: int
    max_records: int
    offset: int
    partition: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ..., last_leader_epoch: _Optional[int] = ..., max_bytes: _Optional[int] = ..., max_records: _Optional[int] = ...) -> None: ...

class FetchRequest(_message.Message):
    __slots__ = ["form", "isolation", "max_bytes", "max_wait", "min_bytes", "partitions", "rack", "routing"]
    FORM_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_WAIT_FIELD_NUMBER: _ClassVar[int]
    MIN_BYTES_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    RACK_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    form: _common_pb2.RecordForm
    isolation: _common_pb2.Isolation
    max_bytes: int
    max_wait: _duration_pb2.Duration
    min_bytes: int
    partitions: _containers.RepeatedCompositeFieldContainer[FetchPartition]
    rack: str
    routing: _common_pb2.Routing
    def __init__(self, partitions: _Optional[_Iterable[_Union[FetchPartition, _Mapping]]] = ..., min_bytes: _Optional[int] = ..., max_bytes: _Optional[int] = ..., max_wait: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., isolation: _Optional[_Union[_common_pb2.Isolation, str]] = ..., form: _Optional[_Union[_common_pb2.RecordForm, str]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., rack: _Optional[str] = ...) -> None: ...

class FetchResponse(_message.Message):
    __slots__ = ["partitions"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedCompositeFieldContainer[FetchedPartition]
    def __init__(self, partitions: _Optional[_Iterable[_Union[FetchedPartition, _Mapping]]] = ...) -> None: ...

class FetchedPartition(_message.Message):
    __slots__ = ["aborted_transactions", "batches", "high_watermark", "last_leader_epoch", "last_stable_offset", "leader", "log_start_offset", "next_offset", "partition", "preferred_replica", "problem", "records", "topic"]
    ABORTED_TRANSACTIONS_FIELD_NUMBER: _ClassVar[int]
    BATCHES_FIELD_NUMBER: _ClassVar[int]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    LAST_STABLE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PREFERRED_REPLICA_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    aborted_transactions: _containers.RepeatedCompositeFieldContainer[AbortedTransaction]
    batches: bytes
    high_watermark: int
    last_leader_epoch: int
    last_stable_offset: int
    leader: _common_pb2.Leader
    log_start_offset: int
    next_offset: int
    partition: int
    preferred_replica: PreferredReplica
    problem: _common_pb2.Problem
    records: _common_pb2.ConsumedRecordList
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., log_start_offset: _Optional[int] = ..., high_watermark: _Optional[int] = ..., last_stable_offset: _Optional[int] = ..., next_offset: _Optional[int] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ..., preferred_replica: _Optional[_Union[PreferredReplica, _Mapping]] = ..., aborted_transactions: _Optional[_Iterable[_Union[AbortedTransaction, _Mapping]]] = ..., last_leader_epoch: _Optional[int] = ..., records: _Optional[_Union[_common_pb2.ConsumedRecordList, _Mapping]] = ..., batches: _Optional[bytes] = ...) -> None: ...

class GroupSubscription(_message.Message):
    __slots__ = ["assignor", "direct_reads", "group_id", "instance_id", "member_id", "rebalance_timeout", "session_timeout", "topic_pattern", "topics"]
    ASSIGNOR_FIELD_NUMBER: _ClassVar[int]
    DIRECT_READS_FIELD_NUMBER: _ClassVar[int]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    INSTANCE_ID_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    REBALANCE_TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    SESSION_TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_PATTERN_FIELD_NUMBER: _ClassVar[int]
    assignor: _common_pb2.Assignor
    direct_reads: bool
    group_id: str
    instance_id: str
    member_id: str
    rebalance_timeout: _duration_pb2.Duration
    session_timeout: _duration_pb2.Duration
    topic_pattern: str
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, group_id: _Optional[str] = ..., topics: _Optional[_Iterable[str]] = ..., topic_pattern: _Optional[str] = ..., instance_id: _Optional[str] = ..., session_timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., rebalance_timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., member_id: _Optional[str] = ..., assignor: _Optional[_Union[_common_pb2.Assignor, str]] = ..., direct_reads: bool = ...) -> None: ...

class Lag(_message.Message):
    __slots__ = ["partitions"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionLag]
    def __init__(self, partitions: _Optional[_Iterable[_Union[PartitionLag, _Mapping]]] = ...) -> None: ...

class ListOffsetsPartition(_message.Message):
    __slots__ = ["count_records", "end_of_leader_epoch", "partition", "position", "topic", "topic_id"]
    COUNT_RECORDS_FIELD_NUMBER: _ClassVar[int]
    END_OF_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    count_records: bool
    end_of_leader_epoch: int
    partition: int
    position: StartPosition
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., position: _Optional[_Union[StartPosition, _Mapping]] = ..., end_of_leader_epoch: _Optional[int] = ..., count_records: bool = ...) -> None: ...

class ListOffsetsRequest(_message.Message):
    __slots__ = ["isolation", "partitions", "routing"]
    ISOLATION_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    isolation: _common_pb2.Isolation
    partitions: _containers.RepeatedCompositeFieldContainer[ListOffsetsPartition]
    routing: _common_pb2.Routing
    def __init__(self, partitions: _Optional[_Iterable[_Union[ListOffsetsPartition, _Mapping]]] = ..., isolation: _Optional[_Union[_common_pb2.Isolation, str]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class ListOffsetsResponse(_message.Message):
    __slots__ = ["offsets"]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    offsets: _containers.RepeatedCompositeFieldContainer[ListedOffset]
    def __init__(self, offsets: _Optional[_Iterable[_Union[ListedOffset, _Mapping]]] = ...) -> None: ...

class ListedOffset(_message.Message):
    __slots__ = ["exact_epoch_end", "leader", "leader_epoch", "offset", "partition", "problem", "timestamp", "topic", "unread_records"]
    EXACT_EPOCH_END_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    UNREAD_RECORDS_FIELD_NUMBER: _ClassVar[int]
    exact_epoch_end: int
    leader: _common_pb2.Leader
    leader_epoch: int
    offset: int
    partition: int
    problem: _common_pb2.Problem
    timestamp: _timestamp_pb2.Timestamp
    topic: str
    unread_records: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ..., timestamp: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., leader_epoch: _Optional[int] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ..., unread_records: _Optional[int] = ..., exact_epoch_end: _Optional[int] = ...) -> None: ...

class PartitionLag(_message.Message):
    __slots__ = ["age", "assignment", "records"]
    AGE_FIELD_NUMBER: _ClassVar[int]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    age: _duration_pb2.Duration
    assignment: int
    records: int
    def __init__(self, assignment: _Optional[int] = ..., records: _Optional[int] = ..., age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class PartitionProblem(_message.Message):
    __slots__ = ["assignment", "problem"]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    assignment: int
    problem: _common_pb2.Problem
    def __init__(self, assignment: _Optional[int] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ...) -> None: ...

class PartitionSource(_message.Message):
    __slots__ = ["address", "assignment"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    address: str
    assignment: int
    def __init__(self, assignment: _Optional[int] = ..., address: _Optional[str] = ...) -> None: ...

class Pause(_message.Message):
    __slots__ = ["assignments"]
    ASSIGNMENTS_FIELD_NUMBER: _ClassVar[int]
    assignments: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, assignments: _Optional[_Iterable[int]] = ...) -> None: ...

class PreferredPartition(_message.Message):
    __slots__ = ["assignment", "replica"]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    REPLICA_FIELD_NUMBER: _ClassVar[int]
    assignment: int
    replica: PreferredReplica
    def __init__(self, assignment: _Optional[int] = ..., replica: _Optional[_Union[PreferredReplica, _Mapping]] = ...) -> None: ...

class PreferredReplica(_message.Message):
    __slots__ = ["address", "broker_id"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    address: str
    broker_id: int
    def __init__(self, broker_id: _Optional[int] = ..., address: _Optional[str] = ...) -> None: ...

class RecordColumns(_message.Message):
    __slots__ = ["header_counts", "header_name_indexes", "header_names", "header_values", "keys", "offsets", "timestamps_ms", "values"]
    HEADER_COUNTS_FIELD_NUMBER: _ClassVar[int]
    HEADER_NAMES_FIELD_NUMBER: _ClassVar[int]
    HEADER_NAME_INDEXES_FIELD_NUMBER: _ClassVar[int]
    HEADER_VALUES_FIELD_NUMBER: _ClassVar[int]
    KEYS_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMPS_MS_FIELD_NUMBER: _ClassVar[int]
    VALUES_FIELD_NUMBER: _ClassVar[int]
    header_counts: bytes
    header_name_indexes: bytes
    header_names: _containers.RepeatedScalarFieldContainer[str]
    header_values: BytesColumn
    keys: BytesColumn
    offsets: bytes
    timestamps_ms: bytes
    values: BytesColumn
    def __init__(self, offsets: _Optional[bytes] = ..., timestamps_ms: _Optional[bytes] = ..., keys: _Optional[_Union[BytesColumn, _Mapping]] = ..., values: _Optional[_Union[BytesColumn, _Mapping]] = ..., header_counts: _Optional[bytes] = ..., header_names: _Optional[_Iterable[str]] = ..., header_name_indexes: _Optional[bytes] = ..., header_values: _Optional[_Union[BytesColumn, _Mapping]] = ...) -> None: ...

class Resume(_message.Message):
    __slots__ = ["assignments"]
    ASSIGNMENTS_FIELD_NUMBER: _ClassVar[int]
    assignments: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, assignments: _Optional[_Iterable[int]] = ...) -> None: ...

class Revoked(_message.Message):
    __slots__ = ["assignments"]
    ASSIGNMENTS_FIELD_NUMBER: _ClassVar[int]
    assignments: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, assignments: _Optional[_Iterable[int]] = ...) -> None: ...

class Revoking(_message.Message):
    __slots__ = ["assignments", "deadline"]
    ASSIGNMENTS_FIELD_NUMBER: _ClassVar[int]
    DEADLINE_FIELD_NUMBER: _ClassVar[int]
    assignments: _containers.RepeatedScalarFieldContainer[int]
    deadline: _duration_pb2.Duration
    def __init__(self, assignments: _Optional[_Iterable[int]] = ..., deadline: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class Seek(_message.Message):
    __slots__ = ["assignment", "epoch_read_from", "last_leader_epoch", "position", "seek_id"]
    ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    EPOCH_READ_FROM_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    SEEK_ID_FIELD_NUMBER: _ClassVar[int]
    assignment: int
    epoch_read_from: int
    last_leader_epoch: int
    position: StartPosition
    seek_id: int
    def __init__(self, seek_id: _Optional[int] = ..., assignment: _Optional[int] = ..., position: _Optional[_Union[StartPosition, _Mapping]] = ..., last_leader_epoch: _Optional[int] = ..., epoch_read_from: _Optional[int] = ...) -> None: ...

class Sources(_message.Message):
    __slots__ = ["lease", "partitions"]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    lease: _duration_pb2.Duration
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionSource]
    def __init__(self, partitions: _Optional[_Iterable[_Union[PartitionSource, _Mapping]]] = ..., lease: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class StartPosition(_message.Message):
    __slots__ = ["earliest", "latest", "offset", "timestamp"]
    class Earliest(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    class Latest(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    EARLIEST_FIELD_NUMBER: _ClassVar[int]
    LATEST_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    earliest: StartPosition.Earliest
    latest: StartPosition.Latest
    offset: int
    timestamp: _timestamp_pb2.Timestamp
    def __init__(self, earliest: _Optional[_Union[StartPosition.Earliest, _Mapping]] = ..., latest: _Optional[_Union[StartPosition.Latest, _Mapping]] = ..., offset: _Optional[int] = ..., timestamp: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class Unassign(_message.Message):
    __slots__ = ["assignments"]
    ASSIGNMENTS_FIELD_NUMBER: _ClassVar[int]
    assignments: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, assignments: _Optional[_Iterable[int]] = ...) -> None: ...
