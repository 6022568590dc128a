from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from weirlog._proto import common_pb2 as _common_pb2
from weirlog._proto import groups_pb2 as _groups_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor
TRANSACTION_ENDER_OPERATOR: TransactionEnder
TRANSACTION_ENDER_PRODUCER: TransactionEnder
TRANSACTION_ENDER_TAKEOVER: TransactionEnder
TRANSACTION_ENDER_TIMEOUT: TransactionEnder
TRANSACTION_ENDER_UNSPECIFIED: TransactionEnder
TRANSACTION_OUTCOME_ABORT: TransactionOutcome
TRANSACTION_OUTCOME_COMMIT: TransactionOutcome
TRANSACTION_OUTCOME_UNSPECIFIED: TransactionOutcome
TRANSACTION_STATE_ABORTED: TransactionState
TRANSACTION_STATE_ABORTING: TransactionState
TRANSACTION_STATE_COMMITTED: TransactionState
TRANSACTION_STATE_COMMITTING: TransactionState
TRANSACTION_STATE_EMPTY: TransactionState
TRANSACTION_STATE_OPEN: TransactionState
TRANSACTION_STATE_UNSPECIFIED: TransactionState

class AbortTransactionRequest(_message.Message):
    __slots__ = ["partition", "producer_epoch", "producer_id", "routing", "topic", "transactional_id"]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    partition: int
    producer_epoch: int
    producer_id: int
    routing: _common_pb2.Routing
    topic: str
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ...) -> None: ...

class AbortTransactionResponse(_message.Message):
    __slots__ = ["coordinator"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class DeleteTransactionalIdRequest(_message.Message):
    __slots__ = ["routing", "transactional_id"]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    routing: _common_pb2.Routing
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class DeleteTransactionalIdResponse(_message.Message):
    __slots__ = ["coordinator"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class DescribeTransactionRequest(_message.Message):
    __slots__ = ["routing", "transactional_id"]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    routing: _common_pb2.Routing
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class DescribeTransactionResponse(_message.Message):
    __slots__ = ["aborted_within", "last_ended_by", "partitions", "summary", "timeout", "used_time"]
    ABORTED_WITHIN_FIELD_NUMBER: _ClassVar[int]
    LAST_ENDED_BY_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    SUMMARY_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    USED_TIME_FIELD_NUMBER: _ClassVar[int]
    aborted_within: _duration_pb2.Duration
    last_ended_by: TransactionEnder
    partitions: _containers.RepeatedCompositeFieldContainer[_groups_pb2.TopicPartitions]
    summary: TransactionSummary
    timeout: _duration_pb2.Duration
    used_time: _timestamp_pb2.Timestamp
    def __init__(self, summary: _Optional[_Union[TransactionSummary, _Mapping]] = ..., timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., partitions: _Optional[_Iterable[_Union[_groups_pb2.TopicPartitions, _Mapping]]] = ..., aborted_within: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., last_ended_by: _Optional[_Union[TransactionEnder, str]] = ..., used_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class EndTransactionRequest(_message.Message):
    __slots__ = ["max_wait", "outcome", "producer_epoch", "producer_id", "routing", "transactional_id"]
    MAX_WAIT_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    max_wait: _duration_pb2.Duration
    outcome: TransactionOutcome
    producer_epoch: int
    producer_id: int
    routing: _common_pb2.Routing
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ..., outcome: _Optional[_Union[TransactionOutcome, str]] = ..., max_wait: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class EndTransactionResponse(_message.Message):
    __slots__ = ["coordinator", "producer_epoch", "producer_id", "visible"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    VISIBLE_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    producer_epoch: int
    producer_id: int
    visible: bool
    def __init__(self, producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ..., visible: bool = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class GroupOffsets(_message.Message):
    __slots__ = ["group_id", "member_epoch", "member_id", "offsets"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    member_epoch: int
    member_id: str
    offsets: _containers.RepeatedCompositeFieldContainer[_groups_pb2.OffsetCommit]
    def __init__(self, group_id: _Optional[str] = ..., member_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., offsets: _Optional[_Iterable[_Union[_groups_pb2.OffsetCommit, _Mapping]]] = ...) -> None: ...

class InitTransactionsRequest(_message.Message):
    __slots__ = ["request_id", "routing", "timeout", "transactional_id"]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    request_id: bytes
    routing: _common_pb2.Routing
    timeout: _duration_pb2.Duration
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., request_id: _Optional[bytes] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class InitTransactionsResponse(_message.Message):
    __slots__ = ["coordinator", "producer_epoch", "producer_id"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    producer_epoch: int
    producer_id: int
    def __init__(self, producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class JobReceipts(_message.Message):
    __slots__ = ["done", "queue"]
    DONE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    done: _containers.RepeatedScalarFieldContainer[bytes]
    queue: str
    def __init__(self, queue: _Optional[str] = ..., done: _Optional[_Iterable[bytes]] = ...) -> None: ...

class ListTransactionsRequest(_message.Message):
    __slots__ = ["page_size", "page_token", "states"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    STATES_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    states: _containers.RepeatedScalarFieldContainer[TransactionState]
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., states: _Optional[_Iterable[_Union[TransactionState, str]]] = ...) -> None: ...

class ListTransactionsResponse(_message.Message):
    __slots__ = ["next_page_token", "problems", "transactions"]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONS_FIELD_NUMBER: _ClassVar[int]
    next_page_token: str
    problems: _containers.RepeatedCompositeFieldContainer[_common_pb2.Problem]
    transactions: _containers.RepeatedCompositeFieldContainer[TransactionSummary]
    def __init__(self, transactions: _Optional[_Iterable[_Union[TransactionSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., problems: _Optional[_Iterable[_Union[_common_pb2.Problem, _Mapping]]] = ...) -> None: ...

class TopicRecords(_message.Message):
    __slots__ = ["compression", "partition", "records", "topic", "topic_id"]
    COMPRESSION_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    compression: _common_pb2.Compression
    partition: int
    records: _containers.RepeatedCompositeFieldContainer[_common_pb2.Record]
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., records: _Optional[_Iterable[_Union[_common_pb2.Record, _Mapping]]] = ..., compression: _Optional[_Union[_common_pb2.Compression, str]] = ...) -> None: ...

class TransactionSummary(_message.Message):
    __slots__ = ["begin_time", "coordinator", "producer_epoch", "producer_id", "state", "transactional_id"]
    BEGIN_TIME_FIELD_NUMBER: _ClassVar[int]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PRODUCER_ID_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    TRANSACTIONAL_ID_FIELD_NUMBER: _ClassVar[int]
    begin_time: _timestamp_pb2.Timestamp
    coordinator: _common_pb2.Leader
    producer_epoch: int
    producer_id: int
    state: TransactionState
    transactional_id: str
    def __init__(self, transactional_id: _Optional[str] = ..., state: _Optional[_Union[TransactionState, str]] = ..., producer_id: _Optional[int] = ..., producer_epoch: _Optional[int] = ..., begin_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class WriteRequest(_message.Message):
    __slots__ = ["in_doubt", "offsets", "receipts", "records", "request_id", "ticket", "timeout"]
    IN_DOUBT_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TICKET_FIELD_NUMBER: _ClassVar[int]
    TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    in_doubt: bool
    offsets: GroupOffsets
    receipts: JobReceipts
    records: _containers.RepeatedCompositeFieldContainer[TopicRecords]
    request_id: bytes
    ticket: bytes
    timeout: _duration_pb2.Duration
    def __init__(self, request_id: _Optional[bytes] = ..., records: _Optional[_Iterable[_Union[TopicRecords, _Mapping]]] = ..., offsets: _Optional[_Union[GroupOffsets, _Mapping]] = ..., timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., receipts: _Optional[_Union[JobReceipts, _Mapping]] = ..., ticket: _Optional[bytes] = ..., in_doubt: bool = ...) -> None: ...

class WriteResponse(_message.Message):
    __slots__ = ["records", "repeated", "ticket", "ticket_refused", "visible"]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    REPEATED_FIELD_NUMBER: _ClassVar[int]
    TICKET_FIELD_NUMBER: _ClassVar[int]
    TICKET_REFUSED_FIELD_NUMBER: _ClassVar[int]
    VISIBLE_FIELD_NUMBER: _ClassVar[int]
    records: _containers.RepeatedCompositeFieldContainer[WrittenRecords]
    repeated: bool
    ticket: bytes
    ticket_refused: bool
    visible: bool
    def __init__(self, records: _Optional[_Iterable[_Union[WrittenRecords, _Mapping]]] = ..., repeated: bool = ..., visible: bool = ..., ticket: _Optional[bytes] = ..., ticket_refused: bool = ...) -> None: ...

class WrittenRecords(_message.Message):
    __slots__ = ["base_offset", "leader_epoch", "partition", "record_count", "topic", "topic_id"]
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    base_offset: int
    leader_epoch: int
    partition: int
    record_count: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., base_offset: _Optional[int] = ..., record_count: _Optional[int] = ..., leader_epoch: _Optional[int] = ...) -> None: ...

class TransactionOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class TransactionState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class TransactionEnder(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
