from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

ACKS_ALL: Acks
ACKS_LEADER: Acks
ACKS_NONE: Acks
ACKS_UNSPECIFIED: Acks
APPEND_OUTCOME_NOT_APPENDED: AppendOutcome
APPEND_OUTCOME_UNKNOWN: AppendOutcome
APPEND_OUTCOME_UNSPECIFIED: AppendOutcome
ASSIGNOR_RANGE: Assignor
ASSIGNOR_STICKY: Assignor
ASSIGNOR_UNIFORM: Assignor
ASSIGNOR_UNSPECIFIED: Assignor
COMPRESSION_GZIP: Compression
COMPRESSION_LZ4: Compression
COMPRESSION_NONE: Compression
COMPRESSION_SNAPPY: Compression
COMPRESSION_UNSPECIFIED: Compression
COMPRESSION_ZSTD: Compression
DESCRIPTOR: _descriptor.FileDescriptor
DURABILITY_FSYNC: Durability
DURABILITY_PAGE_CACHE: Durability
DURABILITY_UNSPECIFIED: Durability
ERROR_REASON_BATCH_CORRUPT: ErrorReason
ERROR_REASON_BATCH_MALFORMED: ErrorReason
ERROR_REASON_BATCH_REFUSED: ErrorReason
ERROR_REASON_BATCH_TOO_LARGE: ErrorReason
ERROR_REASON_CLUSTER_MISMATCH: ErrorReason
ERROR_REASON_COORDINATOR_LOADING: ErrorReason
ERROR_REASON_CREDIT_EXCEEDED: ErrorReason
ERROR_REASON_DISK_FULL: ErrorReason
ERROR_REASON_FENCED_MEMBER: ErrorReason
ERROR_REASON_GROUP_NOT_EMPTY: ErrorReason
ERROR_REASON_INITIAL_EXPECTED: ErrorReason
ERROR_REASON_INTERNAL: ErrorReason
ERROR_REASON_INVALID_CONFIG: ErrorReason
ERROR_REASON_INVALID_CREDENTIALS: ErrorReason
ERROR_REASON_INVALID_GROUP: ErrorReason
ERROR_REASON_INVALID_PARTITION_COUNT: ErrorReason
ERROR_REASON_INVALID_QUEUE: ErrorReason
ERROR_REASON_INVALID_QUOTA: ErrorReason
ERROR_REASON_INVALID_RECEIPT: ErrorReason
ERROR_REASON_INVALID_RECORD: ErrorReason
ERROR_REASON_INVALID_REPLICAS: ErrorReason
ERROR_REASON_INVALID_REPLICATION_FACTOR: ErrorReason
ERROR_REASON_INVALID_REQUEST: ErrorReason
ERROR_REASON_INVALID_RULE: ErrorReason
ERROR_REASON_INVALID_SUBSCRIPTION: ErrorReason
ERROR_REASON_INVALID_TIMESTAMP: ErrorReason
ERROR_REASON_INVALID_TOPIC: ErrorReason
ERROR_REASON_INVALID_TRANSACTIONAL_ID: ErrorReason
ERROR_REASON_LOGIN_EXPIRED: ErrorReason
ERROR_REASON_LOGIN_REFUSED: ErrorReason
ERROR_REASON_LOG_CORRUPT: ErrorReason
ERROR_REASON_METADATA_UNAVAILABLE: ErrorReason
ERROR_REASON_NODE_MISMATCH: ErrorReason
ERROR_REASON_NOT_ALLOWED: ErrorReason
ERROR_REASON_NOT_COORDINATOR: ErrorReason
ERROR_REASON_NOT_ENOUGH_REPLICAS: ErrorReason
ERROR_REASON_NOT_LEADER: ErrorReason
ERROR_REASON_NOT_LOGGED_IN: ErrorReason
ERROR_REASON_NO_LEADER: ErrorReason
ERROR_REASON_NO_REASSIGNMENT: ErrorReason
ERROR_REASON_OFFSETS_PENDING: ErrorReason
ERROR_REASON_OFFSET_OUT_OF_RANGE: ErrorReason
ERROR_REASON_OUT_OF_ORDER_SEQUENCE: ErrorReason
ERROR_REASON_OVERLOADED: ErrorReason
ERROR_REASON_PARTITION_NOT_OWNED: ErrorReason
ERROR_REASON_POLICY_VIOLATION: ErrorReason
ERROR_REASON_PRODUCER_FENCED: ErrorReason
ERROR_REASON_QUEUE_EXISTS: ErrorReason
ERROR_REASON_QUORUM_CHANGE_REFUSED: ErrorReason
ERROR_REASON_QUOTA_EXCEEDED: ErrorReason
ERROR_REASON_QUOTA_FULL: ErrorReason
ERROR_REASON_REASSIGNMENT_IN_PROGRESS: ErrorReason
ERROR_REASON_RECORD_TOO_LARGE: ErrorReason
ERROR_REASON_REQUEST_ID_REUSED: ErrorReason
ERROR_REASON_ROLE_EXISTS: ErrorReason
ERROR_REASON_SCHEMA_REFUSED: ErrorReason
ERROR_REASON_SHUTTING_DOWN: ErrorReason
ERROR_REASON_STALE_MEMBER_EPOCH: ErrorReason
ERROR_REASON_STALE_RECEIPT: ErrorReason
ERROR_REASON_STORAGE_FAILED: ErrorReason
ERROR_REASON_TIMED_OUT: ErrorReason
ERROR_REASON_TOPIC_EXISTS: ErrorReason
ERROR_REASON_TOPIC_ID_MISMATCH: ErrorReason
ERROR_REASON_TRANSACTION_ABORTED: ErrorReason
ERROR_REASON_TRANSACTION_ENDED: ErrorReason
ERROR_REASON_TRANSACTION_IN_PROGRESS: ErrorReason
ERROR_REASON_TRANSACTION_NOT_OPEN: ErrorReason
ERROR_REASON_TRANSACTION_UNCONFIRMED: ErrorReason
ERROR_REASON_TRUNCATED: ErrorReason
ERROR_REASON_UNEXPECTED_OFFSET: ErrorReason
ERROR_REASON_UNKNOWN_BROKER: ErrorReason
ERROR_REASON_UNKNOWN_GROUP: ErrorReason
ERROR_REASON_UNKNOWN_MEMBER: ErrorReason
ERROR_REASON_UNKNOWN_PARTITION: ErrorReason
ERROR_REASON_UNKNOWN_PRODUCER: ErrorReason
ERROR_REASON_UNKNOWN_QUEUE: ErrorReason
ERROR_REASON_UNKNOWN_ROLE: ErrorReason
ERROR_REASON_UNKNOWN_SCHEMA: ErrorReason
ERROR_REASON_UNKNOWN_TOKEN: ErrorReason
ERROR_REASON_UNKNOWN_TOPIC: ErrorReason
ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID: ErrorReason
ERROR_REASON_UNKNOWN_USER: ErrorReason
ERROR_REASON_UNSPECIFIED: ErrorReason
ERROR_REASON_UNSUPPORTED: ErrorReason
ERROR_REASON_UNSUPPORTED_COMPRESSION: ErrorReason
ERROR_REASON_UNSUPPORTED_FORMAT: ErrorReason
ERROR_REASON_USER_EXISTS: ErrorReason
ERROR_REASON_WOULD_LOCK_OUT: ErrorReason
ERROR_REASON_WOULD_LOSE_RECORDS: ErrorReason
ISOLATION_READ_COMMITTED: Isolation
ISOLATION_READ_UNCOMMITTED: Isolation
ISOLATION_UNSPECIFIED: Isolation
RECORD_FORM_BATCHES: RecordForm
RECORD_FORM_RECORDS: RecordForm
RECORD_FORM_UNSPECIFIED: RecordForm
ROUTING_ANY: Routing
ROUTING_LEADER_ONLY: Routing
ROUTING_UNSPECIFIED: Routing

class ConsumedRecord(_message.Message):
    __slots__ = ["headers", "key", "offset", "timestamp", "value"]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    headers: _containers.RepeatedCompositeFieldContainer[Header]
    key: bytes
    offset: int
    timestamp: _timestamp_pb2.Timestamp
    value: bytes
    def __init__(self, offset: _Optional[int] = ..., timestamp: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., headers: _Optional[_Iterable[_Union[Header, _Mapping]]] = ...) -> None: ...

class ConsumedRecordList(_message.Message):
    __slots__ = ["records"]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    records: _containers.RepeatedCompositeFieldContainer[ConsumedRecord]
    def __init__(self, records: _Optional[_Iterable[_Union[ConsumedRecord, _Mapping]]] = ...) -> None: ...

class Header(_message.Message):
    __slots__ = ["key", "value"]
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: str
    value: bytes
    def __init__(self, key: _Optional[str] = ..., value: _Optional[bytes] = ...) -> None: ...

class Leader(_message.Message):
    __slots__ = ["address", "broker_id", "leader_epoch"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    address: str
    broker_id: int
    leader_epoch: int
    def __init__(self, broker_id: _Optional[int] = ..., leader_epoch: _Optional[int] = ..., address: _Optional[str] = ...) -> None: ...

class Problem(_message.Message):
    __slots__ = ["code", "message", "metadata", "reason", "retry_delay"]
    class MetadataEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CODE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    RETRY_DELAY_FIELD_NUMBER: _ClassVar[int]
    code: int
    message: str
    metadata: _containers.ScalarMap[str, str]
    reason: ErrorReason
    retry_delay: _duration_pb2.Duration
    def __init__(self, code: _Optional[int] = ..., reason: _Optional[_Union[ErrorReason, str]] = ..., message: _Optional[str] = ..., metadata: _Optional[_Mapping[str, str]] = ..., retry_delay: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class Record(_message.Message):
    __slots__ = ["headers", "key", "timestamp", "value"]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    headers: _containers.RepeatedCompositeFieldContainer[Header]
    key: bytes
    timestamp: _timestamp_pb2.Timestamp
    value: bytes
    def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., headers: _Optional[_Iterable[_Union[Header, _Mapping]]] = ..., timestamp: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class RecordList(_message.Message):
    __slots__ = ["records"]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    records: _containers.RepeatedCompositeFieldContainer[Record]
    def __init__(self, records: _Optional[_Iterable[_Union[Record, _Mapping]]] = ...) -> None: ...

class TransactionRef(_message.Message):
    __slots__ = ["number", "producer_epoch", "producer_id", "transactional_id"]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    number: int
    producer_epoch: int
    producer_id: int
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ..., number: _Optional[int] = ...) -> None: ...

class Acks(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Routing(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Durability(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Compression(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class RecordForm(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Isolation(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Assignor(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class AppendOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ErrorReason(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
