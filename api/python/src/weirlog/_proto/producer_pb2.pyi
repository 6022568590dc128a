from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from weirlog._proto import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class AppendFailure(_message.Message):
    __slots__ = ["outcome", "problem"]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    outcome: _common_pb2.AppendOutcome
    problem: _common_pb2.Problem
    def __init__(self, problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ..., outcome: _Optional[_Union[_common_pb2.AppendOutcome, str]] = ...) -> None: ...

class AppendRequest(_message.Message):
    __slots__ = ["acks", "batch", "compression", "expected_base_offset", "fail_if_any_fails", "imported", "max_partitions", "partition", "producer", "records", "routing", "timeout", "topic", "topic_id", "transactional_id"]
    ACKS_FIELD_NUMBER: _ClassVar[int]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    COMPRESSION_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    FAIL_IF_ANY_FAILS_FIELD_NUMBER: _ClassVar[int]
    IMPORTED_FIELD_NUMBER: _ClassVar[int]
    MAX_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    acks: _common_pb2.Acks
    batch: bytes
    compression: _common_pb2.Compression
    expected_base_offset: int
    fail_if_any_fails: bool
    imported: bool
    max_partitions: int
    partition: int
    producer: ProducerSequence
    records: _common_pb2.RecordList
    routing: _common_pb2.Routing
    timeout: _duration_pb2.Duration
    topic: str
    topic_id: bytes
    transactional_id: str
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., acks: _Optional[_Union[_common_pb2.Acks, str]] = ..., timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., producer: _Optional[_Union[ProducerSequence, _Mapping]] = ..., expected_base_offset: _Optional[int] = ..., compression: _Optional[_Union[_common_pb2.Compression, str]] = ..., imported: bool = ..., fail_if_any_fails: bool = ..., transactional_id: _Optional[str] = ..., max_partitions: _Optional[int] = ..., records: _Optional[_Union[_common_pb2.RecordList, _Mapping]] = ..., batch: _Optional[bytes] = ...) -> None: ...

class AppendResponse(_message.Message):
    __slots__ = ["results"]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[AppendResult]
    def __init__(self, results: _Optional[_Iterable[_Union[AppendResult, _Mapping]]] = ...) -> None: ...

class AppendResult(_message.Message):
    __slots__ = ["appended", "correlation_id", "failure", "leader", "partition", "record_indexes"]
    APPENDED_FIELD_NUMBER: _ClassVar[int]
    CORRELATION_ID_FIELD_NUMBER: _ClassVar[int]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECORD_INDEXES_FIELD_NUMBER: _ClassVar[int]
    appended: Appended
    correlation_id: int
    failure: AppendFailure
    leader: _common_pb2.Leader
    partition: int
    record_indexes: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, correlation_id: _Optional[int] = ..., partition: _Optional[int] = ..., record_indexes: _Optional[_Iterable[int]] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., appended: _Optional[_Union[Appended, _Mapping]] = ..., failure: _Optional[_Union[AppendFailure, _Mapping]] = ...) -> None: ...

class Appended(_message.Message):
    __slots__ = ["acknowledged_by", "append_time", "base_offset", "durability", "leader_epoch", "record_count", "repeated", "warning"]
    ACKNOWLEDGED_BY_FIELD_NUMBER: _ClassVar[int]
    APPEND_TIME_FIELD_NUMBER: _ClassVar[int]
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    DURABILITY_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    REPEATED_FIELD_NUMBER: _ClassVar[int]
    WARNING_FIELD_NUMBER: _ClassVar[int]
    acknowledged_by: int
    append_time: _timestamp_pb2.Timestamp
    base_offset: int
    durability: _common_pb2.Durability
    leader_epoch: int
    record_count: int
    repeated: bool
    warning: str
    def __init__(self, base_offset: _Optional[int] = ..., record_count: _Optional[int] = ..., leader_epoch: _Optional[int] = ..., append_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., acknowledged_by: _Optional[int] = ..., durability: _Optional[_Union[_common_pb2.Durability, str]] = ..., repeated: bool = ..., warning: _Optional[str] = ...) -> None: ...

class Draining(_message.Message):
    __slots__ = ["grace"]
    GRACE_FIELD_NUMBER: _ClassVar[int]
    grace: _duration_pb2.Duration
    def __init__(self, grace: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class Heartbeat(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class InitProducerRequest(_message.Message):
    __slots__ = ["producer_epoch", "producer_id"]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    producer_epoch: int
    producer_id: int
    def __init__(self, producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ...) -> None: ...

class InitProducerResponse(_message.Message):
    __slots__ = ["producer_epoch", "producer_id"]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    producer_epoch: int
    producer_id: int
    def __init__(self, producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ...) -> None: ...

class ProduceAppend(_message.Message):
    __slots__ = ["acks", "batch", "compression", "correlation_id", "expected_base_offset", "imported", "max_partitions", "partition", "producer", "records", "routing", "timeout", "topic", "topic_alias", "topic_id", "transactional_id"]
    ACKS_FIELD_NUMBER: _ClassVar[int]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    COMPRESSION_FIELD_NUMBER: _ClassVar[int]
    CORRELATION_ID_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    IMPORTED_FIELD_NUMBER: _ClassVar[int]
    MAX_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ALIAS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    acks: _common_pb2.Acks
    batch: bytes
    compression: _common_pb2.Compression
    correlation_id: int
    expected_base_offset: int
    imported: bool
    max_partitions: int
    partition: int
    producer: ProducerSequence
    records: _common_pb2.RecordList
    routing: _common_pb2.Routing
    timeout: _duration_pb2.Duration
    topic: str
    topic_alias: int
    topic_id: bytes
    transactional_id: str
    def __init__(self, correlation_id: _Optional[int] = ..., topic: _Optional[str] = ..., topic_alias: _Optional[int] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., acks: _Optional[_Union[_common_pb2.Acks, str]] = ..., timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., producer: _Optional[_Union[ProducerSequence, _Mapping]] = ..., expected_base_offset: _Optional[int] = ..., compression: _Optional[_Union[_common_pb2.Compression, str]] = ..., imported: bool = ..., transactional_id: _Optional[str] = ..., max_partitions: _Optional[int] = ..., records: _Optional[_Union[_common_pb2.RecordList, _Mapping]] = ..., batch: _Optional[bytes] = ...) -> None: ...

class ProduceInitial(_message.Message):
    __slots__ = ["acks", "client_id", "cluster_id", "grouped", "routing", "timeout"]
    ACKS_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    GROUPED_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    acks: _common_pb2.Acks
    client_id: str
    cluster_id: str
    grouped: bool
    routing: _common_pb2.Routing
    timeout: _duration_pb2.Duration
    def __init__(self, client_id: _Optional[str] = ..., cluster_id: _Optional[str] = ..., acks: _Optional[_Union[_common_pb2.Acks, str]] = ..., timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., grouped: bool = ...) -> None: ...

class ProduceInitialized(_message.Message):
    __slots__ = ["broker_id", "cluster_id", "grouped", "max_in_flight_appends", "max_in_flight_bytes", "max_request_bytes"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    GROUPED_FIELD_NUMBER: _ClassVar[int]
    MAX_IN_FLIGHT_APPENDS_FIELD_NUMBER: _ClassVar[int]
    MAX_IN_FLIGHT_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_REQUEST_BYTES_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    cluster_id: str
    grouped: bool
    max_in_flight_appends: int
    max_in_flight_bytes: int
    max_request_bytes: int
    def __init__(self, cluster_id: _Optional[str] = ..., broker_id: _Optional[int] = ..., max_in_flight_appends: _Optional[int] = ..., max_in_flight_bytes: _Optional[int] = ..., max_request_bytes: _Optional[int] = ..., grouped: bool = ...) -> None: ...

class ProduceRequest(_message.Message):
    __slots__ = ["append", "appends", "initial"]
    APPENDS_FIELD_NUMBER: _ClassVar[int]
    APPEND_FIELD_NUMBER: _ClassVar[int]
    INITIAL_FIELD_NUMBER: _ClassVar[int]
    append: ProduceAppend
    appends: _containers.RepeatedCompositeFieldContainer[ProduceAppend]
    initial: ProduceInitial
    def __init__(self, initial: _Optional[_Union[ProduceInitial, _Mapping]] = ..., append: _Optional[_Union[ProduceAppend, _Mapping]] = ..., appends: _Optional[_Iterable[_Union[ProduceAppend, _Mapping]]] = ...) -> None: ...

class ProduceResponse(_message.Message):
    __slots__ = ["draining", "heartbeat", "initial", "result", "results", "throttled"]
    DRAINING_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_FIELD_NUMBER: _ClassVar[int]
    INITIAL_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    RESULT_FIELD_NUMBER: _ClassVar[int]
    THROTTLED_FIELD_NUMBER: _ClassVar[int]
    draining: Draining
    heartbeat: Heartbeat
    initial: ProduceInitialized
    result: AppendResult
    results: AppendResponse
    throttled: Throttled
    def __init__(self, initial: _Optional[_Union[ProduceInitialized, _Mapping]] = ..., result: _Optional[_Union[AppendResult, _Mapping]] = ..., draining: _Optional[_Union[Draining, _Mapping]] = ..., heartbeat: _Optional[_Union[Heartbeat, _Mapping]] = ..., throttled: _Optional[_Union[Throttled, _Mapping]] = ..., results: _Optional[_Union[AppendResponse, _Mapping]] = ...) -> None: ...

class ProducerSequence(_message.Message):
    __slots__ = ["base_sequence", "client_id", "producer_epoch", "producer_id"]
    BASE_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    base_sequence: int
    client_id: str
    producer_epoch: int
    producer_id: int
    def __init__(self, producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ..., base_sequence: _Optional[int] = ..., client_id: _Optional[str] = ...) -> None: ...

class Throttled(_message.Message):
    __slots__ = ["delay"]
    DELAY_FIELD_NUMBER: _ClassVar[int]
    delay: _duration_pb2.Duration
    def __init__(self, delay: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...
