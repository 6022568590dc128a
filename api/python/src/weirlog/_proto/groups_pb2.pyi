from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from weirlog._proto import common_pb2 as _common_pb2
from weirlog._proto import consumer_pb2 as _consumer_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor
GROUP_DELAY_KIND_ASSIGNING: GroupDelayKind
GROUP_DELAY_KIND_JOINING: GroupDelayKind
GROUP_DELAY_KIND_REGROUPING: GroupDelayKind
GROUP_DELAY_KIND_REVOKING: GroupDelayKind
GROUP_DELAY_KIND_UNSPECIFIED: GroupDelayKind
GROUP_DELAY_KIND_WAITING: GroupDelayKind
GROUP_STATE_EMPTY: GroupState
GROUP_STATE_RECONCILING: GroupState
GROUP_STATE_STABLE: GroupState
GROUP_STATE_UNSPECIFIED: GroupState

class CommitOffsetsRequest(_message.Message):
    __slots__ = ["any_group_id", "group_id", "if_mirror", "member_epoch", "member_id", "offsets", "request_id", "routing", "transaction"]
    class IfMirrorEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    ANY_GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    TRANSACTION_FIELD_NUMBER: _ClassVar[int]
    any_group_id: bool
    group_id: str
    if_mirror: _containers.ScalarMap[str, str]
    member_epoch: int
    member_id: str
    offsets: _containers.RepeatedCompositeFieldContainer[OffsetCommit]
    request_id: bytes
    routing: _common_pb2.Routing
    transaction: _common_pb2.TransactionRef
    def __init__(self, group_id: _Optional[str] = ..., member_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., offsets: _Optional[_Iterable[_Union[OffsetCommit, _Mapping]]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., request_id: _Optional[bytes] = ..., transaction: _Optional[_Union[_common_pb2.TransactionRef, _Mapping]] = ..., any_group_id: bool = ..., if_mirror: _Optional[_Mapping[str, str]] = ...) -> None: ...

class CommitOffsetsResponse(_message.Message):
    __slots__ = ["coordinator", "results"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    results: _containers.RepeatedCompositeFieldContainer[CommitResult]
    def __init__(self, results: _Optional[_Iterable[_Union[CommitResult, _Mapping]]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class CommitResult(_message.Message):
    __slots__ = ["partition", "problem", "topic"]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    partition: int
    problem: _common_pb2.Problem
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ...) -> None: ...

class CommittedOffset(_message.Message):
    __slots__ = ["commit_time", "epoch_read_from", "leader_epoch", "negative_offset", "next_offset", "note", "partition", "topic", "topic_id"]
    COMMIT_TIME_FIELD_NUMBER: _ClassVar[int]
    EPOCH_READ_FROM_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    NEGATIVE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    NOTE_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    commit_time: _timestamp_pb2.Timestamp
    epoch_read_from: int
    leader_epoch: int
    negative_offset: int
    next_offset: int
    note: str
    partition: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., next_offset: _Optional[int] = ..., leader_epoch: _Optional[int] = ..., note: _Optional[str] = ..., commit_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., negative_offset: _Optional[int] = ..., epoch_read_from: _Optional[int] = ...) -> None: ...

class DeleteGroupRequest(_message.Message):
    __slots__ = ["group_id", "routing", "validate_only"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    routing: _common_pb2.Routing
    validate_only: bool
    def __init__(self, group_id: _Optional[str] = ..., validate_only: bool = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class DeleteGroupResponse(_message.Message):
    __slots__ = ["coordinator"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class DeleteOffsetsRequest(_message.Message):
    __slots__ = ["group_id", "if_mirror", "partitions", "routing", "validate_only"]
    class IfMirrorEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    IF_MIRROR_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    if_mirror: _containers.ScalarMap[str, str]
    partitions: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    routing: _common_pb2.Routing
    validate_only: bool
    def __init__(self, group_id: _Optional[str] = ..., partitions: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., validate_only: bool = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., if_mirror: _Optional[_Mapping[str, str]] = ...) -> None: ...

class DeleteOffsetsResponse(_message.Message):
    __slots__ = ["coordinator", "results"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    results: _containers.RepeatedCompositeFieldContainer[CommitResult]
    def __init__(self, results: _Optional[_Iterable[_Union[CommitResult, _Mapping]]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class DescribeGroupRequest(_message.Message):
    __slots__ = ["group_id", "only_lag", "routing", "without_offsets"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    ONLY_LAG_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    only_lag: bool
    routing: _common_pb2.Routing
    without_offsets: bool
    def __init__(self, group_id: _Optional[str] = ..., without_offsets: bool = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., only_lag: bool = ...) -> None: ...

class DescribeGroupResponse(_message.Message):
    __slots__ = ["assignor", "coordinator", "delays", "empty_since", "group_epoch", "group_id", "lag", "members", "offsets", "reason", "state"]
    ASSIGNOR_FIELD_NUMBER: _ClassVar[int]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    DELAYS_FIELD_NUMBER: _ClassVar[int]
    EMPTY_SINCE_FIELD_NUMBER: _ClassVar[int]
    GROUP_EPOCH_FIELD_NUMBER: _ClassVar[int]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    LAG_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    assignor: _common_pb2.Assignor
    coordinator: _common_pb2.Leader
    delays: _containers.RepeatedCompositeFieldContainer[GroupDelay]
    empty_since: _timestamp_pb2.Timestamp
    group_epoch: int
    group_id: str
    lag: GroupLag
    members: _containers.RepeatedCompositeFieldContainer[GroupMember]
    offsets: _containers.RepeatedCompositeFieldContainer[GroupOffset]
    reason: str
    state: GroupState
    def __init__(self, group_id: _Optional[str] = ..., state: _Optional[_Union[GroupState, str]] = ..., reason: _Optional[str] = ..., group_epoch: _Optional[int] = ..., assignor: _Optional[_Union[_common_pb2.Assignor, str]] = ..., members: _Optional[_Iterable[_Union[GroupMember, _Mapping]]] = ..., offsets: _Optional[_Iterable[_Union[GroupOffset, _Mapping]]] = ..., empty_since: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., delays: _Optional[_Iterable[_Union[GroupDelay, _Mapping]]] = ..., lag: _Optional[_Union[GroupLag, _Mapping]] = ...) -> None: ...

class FetchOffsetsRequest(_message.Message):
    __slots__ = ["any_group_id", "group_id", "member_epoch", "member_id", "partitions", "require_stable", "routing"]
    ANY_GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_STABLE_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    any_group_id: bool
    group_id: str
    member_epoch: int
    member_id: str
    partitions: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    require_stable: bool
    routing: _common_pb2.Routing
    def __init__(self, group_id: _Optional[str] = ..., member_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., partitions: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., require_stable: bool = ..., any_group_id: bool = ...) -> None: ...

class FetchOffsetsResponse(_message.Message):
    __slots__ = ["coordinator", "has_given_way", "offsets"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    HAS_GIVEN_WAY_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    has_given_way: bool
    offsets: _containers.RepeatedCompositeFieldContainer[CommittedOffset]
    def __init__(self, offsets: _Optional[_Iterable[_Union[CommittedOffset, _Mapping]]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., has_given_way: bool = ...) -> None: ...

class GroupDelay(_message.Message):
    __slots__ = ["awaited_member_ids", "cause", "ends_within", "kind", "lasts_for", "member_id", "partitions", "silent_for"]
    AWAITED_MEMBER_IDS_FIELD_NUMBER: _ClassVar[int]
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    ENDS_WITHIN_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    LASTS_FOR_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    SILENT_FOR_FIELD_NUMBER: _ClassVar[int]
    awaited_member_ids: _containers.RepeatedScalarFieldContainer[str]
    cause: str
    ends_within: _duration_pb2.Duration
    kind: GroupDelayKind
    lasts_for: _duration_pb2.Duration
    member_id: str
    partitions: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    silent_for: _duration_pb2.Duration
    def __init__(self, kind: _Optional[_Union[GroupDelayKind, str]] = ..., member_id: _Optional[str] = ..., partitions: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., awaited_member_ids: _Optional[_Iterable[str]] = ..., lasts_for: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., silent_for: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., ends_within: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., cause: _Optional[str] = ...) -> None: ...

class GroupLag(_message.Message):
    __slots__ = ["age", "records"]
    AGE_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    age: _duration_pb2.Duration
    records: int
    def __init__(self, records: _Optional[int] = ..., age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class GroupMember(_message.Message):
    __slots__ = ["assigned", "host", "instance_id", "member_epoch", "member_id", "revoking", "silent_for", "subscription", "target"]
    ASSIGNED_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    INSTANCE_ID_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    REVOKING_FIELD_NUMBER: _ClassVar[int]
    SILENT_FOR_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    assigned: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    host: str
    instance_id: str
    member_epoch: int
    member_id: str
    revoking: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    silent_for: _duration_pb2.Duration
    subscription: MemberSubscription
    target: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    def __init__(self, member_id: _Optional[str] = ..., instance_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., subscription: _Optional[_Union[MemberSubscription, _Mapping]] = ..., assigned: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., revoking: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., target: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., silent_for: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., host: _Optional[str] = ...) -> None: ...

class GroupOffset(_message.Message):
    __slots__ = ["committed", "high_watermark", "lag_age", "lag_records", "log_start_offset", "member_id", "partition", "topic", "topic_id"]
    COMMITTED_FIELD_NUMBER: _ClassVar[int]
    HIGH_WATERMARK_FIELD_NUMBER: _ClassVar[int]
    LAG_AGE_FIELD_NUMBER: _ClassVar[int]
    LAG_RECORDS_FIELD_NUMBER: _ClassVar[int]
    LOG_START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    committed: CommittedOffset
    high_watermark: int
    lag_age: _duration_pb2.Duration
    lag_records: int
    log_start_offset: int
    member_id: str
    partition: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., committed: _Optional[_Union[CommittedOffset, _Mapping]] = ..., member_id: _Optional[str] = ..., log_start_offset: _Optional[int] = ..., high_watermark: _Optional[int] = ..., lag_records: _Optional[int] = ..., lag_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class GroupSummary(_message.Message):
    __slots__ = ["coordinator", "group_epoch", "group_id", "members", "state"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    GROUP_EPOCH_FIELD_NUMBER: _ClassVar[int]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    group_epoch: int
    group_id: str
    members: int
    state: GroupState
    def __init__(self, group_id: _Optional[str] = ..., state: _Optional[_Union[GroupState, str]] = ..., members: _Optional[int] = ..., group_epoch: _Optional[int] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class HeartbeatRequest(_message.Message):
    __slots__ = ["group_id", "instance_id", "max_wait", "member_epoch", "member_id", "owned", "routing", "subscription"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    INSTANCE_ID_FIELD_NUMBER: _ClassVar[int]
    MAX_WAIT_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    OWNED_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    instance_id: str
    max_wait: _duration_pb2.Duration
    member_epoch: int
    member_id: str
    owned: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    routing: _common_pb2.Routing
    subscription: MemberSubscription
    def __init__(self, group_id: _Optional[str] = ..., member_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., instance_id: _Optional[str] = ..., subscription: _Optional[_Union[MemberSubscription, _Mapping]] = ..., owned: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., max_wait: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class HeartbeatResponse(_message.Message):
    __slots__ = ["assigned", "coordinator", "heartbeat_interval", "member_epoch", "member_id", "revoke_within", "revoking"]
    ASSIGNED_FIELD_NUMBER: _ClassVar[int]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_INTERVAL_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    REVOKE_WITHIN_FIELD_NUMBER: _ClassVar[int]
    REVOKING_FIELD_NUMBER: _ClassVar[int]
    assigned: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    coordinator: _common_pb2.Leader
    heartbeat_interval: _duration_pb2.Duration
    member_epoch: int
    member_id: str
    revoke_within: _duration_pb2.Duration
    revoking: _containers.RepeatedCompositeFieldContainer[TopicPartitions]
    def __init__(self, member_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., assigned: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., revoking: _Optional[_Iterable[_Union[TopicPartitions, _Mapping]]] = ..., revoke_within: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., heartbeat_interval: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class LeaveRequest(_message.Message):
    __slots__ = ["group_id", "instance_id", "member_epoch", "member_id", "routing"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    INSTANCE_ID_FIELD_NUMBER: _ClassVar[int]
    MEMBER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    MEMBER_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    instance_id: str
    member_epoch: int
    member_id: str
    routing: _common_pb2.Routing
    def __init__(self, group_id: _Optional[str] = ..., member_id: _Optional[str] = ..., member_epoch: _Optional[int] = ..., instance_id: _Optional[str] = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ...) -> None: ...

class LeaveResponse(_message.Message):
    __slots__ = ["coordinator"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class ListGroupsRequest(_message.Message):
    __slots__ = ["newest", "only_transactional", "page_size", "page_token", "states"]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    ONLY_TRANSACTIONAL_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    STATES_FIELD_NUMBER: _ClassVar[int]
    newest: bool
    only_transactional: bool
    page_size: int
    page_token: str
    states: _containers.RepeatedScalarFieldContainer[GroupState]
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., states: _Optional[_Iterable[_Union[GroupState, str]]] = ..., newest: bool = ..., only_transactional: bool = ...) -> None: ...

class ListGroupsResponse(_message.Message):
    __slots__ = ["groups", "next_page_token", "problems"]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    groups: _containers.RepeatedCompositeFieldContainer[GroupSummary]
    next_page_token: str
    problems: _containers.RepeatedCompositeFieldContainer[_common_pb2.Problem]
    def __init__(self, groups: _Optional[_Iterable[_Union[GroupSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., problems: _Optional[_Iterable[_Union[_common_pb2.Problem, _Mapping]]] = ...) -> None: ...

class MemberSubscription(_message.Message):
    __slots__ = ["assignor", "client_id", "rack", "rebalance_timeout", "session_timeout", "topic_pattern", "topics"]
    ASSIGNOR_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    RACK_FIELD_NUMBER: _ClassVar[int]
    REBALANCE_TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    SESSION_TIMEOUT_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_PATTERN_FIELD_NUMBER: _ClassVar[int]
    assignor: _common_pb2.Assignor
    client_id: str
    rack: str
    rebalance_timeout: _duration_pb2.Duration
    session_timeout: _duration_pb2.Duration
    topic_pattern: str
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, topics: _Optional[_Iterable[str]] = ..., topic_pattern: _Optional[str] = ..., client_id: _Optional[str] = ..., rack: _Optional[str] = ..., session_timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., rebalance_timeout: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., assignor: _Optional[_Union[_common_pb2.Assignor, str]] = ...) -> None: ...

class OffsetCommit(_message.Message):
    __slots__ = ["epoch_read_from", "leader_epoch", "next_offset", "note", "partition", "topic", "topic_id"]
    EPOCH_READ_FROM_FIELD_NUMBER: _ClassVar[int]
    LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    NOTE_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    epoch_read_from: int
    leader_epoch: int
    next_offset: int
    note: str
    partition: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., next_offset: _Optional[int] = ..., leader_epoch: _Optional[int] = ..., note: _Optional[str] = ..., epoch_read_from: _Optional[int] = ...) -> None: ...

class OffsetReset(_message.Message):
    __slots__ = ["age", "note", "partition", "position", "shift_by", "topic", "topic_id"]
    AGE_FIELD_NUMBER: _ClassVar[int]
    NOTE_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    SHIFT_BY_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    age: _duration_pb2.Duration
    note: str
    partition: int
    position: _consumer_pb2.StartPosition
    shift_by: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., position: _Optional[_Union[_consumer_pb2.StartPosition, _Mapping]] = ..., age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., shift_by: _Optional[int] = ..., note: _Optional[str] = ...) -> None: ...

class OffsetResetResult(_message.Message):
    __slots__ = ["new_offset", "old_offset", "partition", "problem", "topic"]
    NEW_OFFSET_FIELD_NUMBER: _ClassVar[int]
    OLD_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    new_offset: int
    old_offset: int
    partition: int
    problem: _common_pb2.Problem
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., old_offset: _Optional[int] = ..., new_offset: _Optional[int] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ...) -> None: ...

class SetOffsetsRequest(_message.Message):
    __slots__ = ["group_id", "offsets", "only_new_group", "request_id", "routing", "validate_only"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    ONLY_NEW_GROUP_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ROUTING_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    offsets: _containers.RepeatedCompositeFieldContainer[OffsetReset]
    only_new_group: bool
    request_id: bytes
    routing: _common_pb2.Routing
    validate_only: bool
    def __init__(self, group_id: _Optional[str] = ..., offsets: _Optional[_Iterable[_Union[OffsetReset, _Mapping]]] = ..., validate_only: bool = ..., routing: _Optional[_Union[_common_pb2.Routing, str]] = ..., request_id: _Optional[bytes] = ..., only_new_group: bool = ...) -> None: ...

class SetOffsetsResponse(_message.Message):
    __slots__ = ["coordinator", "results"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    results: _containers.RepeatedCompositeFieldContainer[OffsetResetResult]
    def __init__(self, results: _Optional[_Iterable[_Union[OffsetResetResult, _Mapping]]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class TopicPartitions(_message.Message):
    __slots__ = ["partitions", "topic", "topic_id"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedScalarFieldContainer[int]
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partitions: _Optional[_Iterable[int]] = ...) -> None: ...

class GroupState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class GroupDelayKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
