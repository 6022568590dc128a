from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from weirlog._proto import common_pb2 as _common_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

CORDON_ACTION_CORDON: CordonAction
CORDON_ACTION_EVACUATE: CordonAction
CORDON_ACTION_REPLACE: CordonAction
CORDON_ACTION_UNCORDON: CordonAction
CORDON_ACTION_UNSPECIFIED: CordonAction
DESCRIPTOR: _descriptor.FileDescriptor
HEALTH_PROBLEM_KIND_CUT_RECORDS: HealthProblemKind
HEALTH_PROBLEM_KIND_DAMAGED_REPLICAS: HealthProblemKind
HEALTH_PROBLEM_KIND_DEMOTED_BROKERS: HealthProblemKind
HEALTH_PROBLEM_KIND_FAILED_DIRECTORIES: HealthProblemKind
HEALTH_PROBLEM_KIND_FENCED_BROKERS: HealthProblemKind
HEALTH_PROBLEM_KIND_FLAPPING_REPLICAS: HealthProblemKind
HEALTH_PROBLEM_KIND_FULL_DIRECTORIES: HealthProblemKind
HEALTH_PROBLEM_KIND_INCOMPLETE_INTERNAL_TOPICS: HealthProblemKind
HEALTH_PROBLEM_KIND_LATE_DIRECTORIES: HealthProblemKind
HEALTH_PROBLEM_KIND_LATE_LINKS: HealthProblemKind
HEALTH_PROBLEM_KIND_LEADERLESS_PARTITIONS: HealthProblemKind
HEALTH_PROBLEM_KIND_LOADING_GROUPS: HealthProblemKind
HEALTH_PROBLEM_KIND_NO_ACTIVE_CONTROLLER: HealthProblemKind
HEALTH_PROBLEM_KIND_RECOVERY_OPEN: HealthProblemKind
HEALTH_PROBLEM_KIND_SEPARATE_CLUSTERS: HealthProblemKind
HEALTH_PROBLEM_KIND_SILENT_BROKERS: HealthProblemKind
HEALTH_PROBLEM_KIND_SILENT_CONTROLLERS: HealthProblemKind
HEALTH_PROBLEM_KIND_UNDER_REPLICATED_PARTITIONS: HealthProblemKind
HEALTH_PROBLEM_KIND_UNREADABLE_PARTITIONS: HealthProblemKind
HEALTH_PROBLEM_KIND_UNSPECIFIED: HealthProblemKind
PRODUCTION_STATUS_FAIL: ProductionStatus
PRODUCTION_STATUS_PASS: ProductionStatus
PRODUCTION_STATUS_UNKNOWN: ProductionStatus
PRODUCTION_STATUS_UNSPECIFIED: ProductionStatus
SITE_ROLE_DEMOTED: SiteRole
SITE_ROLE_DEMOTING: SiteRole
SITE_ROLE_PROMOTING: SiteRole
SITE_ROLE_REHEARSING: SiteRole
SITE_ROLE_STANDBY: SiteRole
SITE_ROLE_UNSPECIFIED: SiteRole

class AlterCordonRequest(_message.Message):
    __slots__ = ["action", "broker_id", "directories", "request_id", "validate_only"]
    ACTION_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    action: CordonAction
    broker_id: int
    directories: _containers.RepeatedScalarFieldContainer[str]
    request_id: bytes
    validate_only: bool
    def __init__(self, broker_id: _Optional[int] = ..., action: _Optional[_Union[CordonAction, str]] = ..., directories: _Optional[_Iterable[str]] = ..., validate_only: bool = ..., request_id: _Optional[bytes] = ...) -> None: ...

class AlterCordonResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class AlterReplicaDirectoriesRequest(_message.Message):
    __slots__ = ["broker_id", "directory", "partitions"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    directory: str
    partitions: _containers.RepeatedCompositeFieldContainer[NamedPartition]
    def __init__(self, broker_id: _Optional[int] = ..., partitions: _Optional[_Iterable[_Union[NamedPartition, _Mapping]]] = ..., directory: _Optional[str] = ...) -> None: ...

class AlterReplicaDirectoriesResponse(_message.Message):
    __slots__ = ["results"]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[DirectoryMoveResult]
    def __init__(self, results: _Optional[_Iterable[_Union[DirectoryMoveResult, _Mapping]]] = ...) -> None: ...

class AlterSiteRequest(_message.Message):
    __slots__ = ["request_id", "savepoint", "site"]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SAVEPOINT_FIELD_NUMBER: _ClassVar[int]
    SITE_FIELD_NUMBER: _ClassVar[int]
    request_id: bytes
    savepoint: _containers.RepeatedCompositeFieldContainer[SavedTopic]
    site: SiteState
    def __init__(self, site: _Optional[_Union[SiteState, _Mapping]] = ..., request_id: _Optional[bytes] = ..., savepoint: _Optional[_Iterable[_Union[SavedTopic, _Mapping]]] = ...) -> None: ...

class AlterSiteResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class ArchiveLoss(_message.Message):
    __slots__ = ["from_leader", "offsets", "partition", "problem"]
    FROM_LEADER_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    from_leader: bool
    offsets: ArchiveRange
    partition: int
    problem: str
    def __init__(self, partition: _Optional[int] = ..., offsets: _Optional[_Union[ArchiveRange, _Mapping]] = ..., problem: _Optional[str] = ..., from_leader: bool = ...) -> None: ...

class ArchiveRange(_message.Message):
    __slots__ = ["end_offset", "start_offset"]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    end_offset: int
    start_offset: int
    def __init__(self, start_offset: _Optional[int] = ..., end_offset: _Optional[int] = ...) -> None: ...

class Broker(_message.Message):
    __slots__ = ["address", "broker_epoch", "broker_id", "console_url", "cordoned", "draining", "error", "feature_level_max", "feature_level_min", "fenced", "internal_address", "led_partitions", "listeners", "rack", "replicas", "version"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    BROKER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CONSOLE_URL_FIELD_NUMBER: _ClassVar[int]
    CORDONED_FIELD_NUMBER: _ClassVar[int]
    DRAINING_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_MAX_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_MIN_FIELD_NUMBER: _ClassVar[int]
    FENCED_FIELD_NUMBER: _ClassVar[int]
    INTERNAL_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    LED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    LISTENERS_FIELD_NUMBER: _ClassVar[int]
    RACK_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    address: str
    broker_epoch: int
    broker_id: int
    console_url: str
    cordoned: bool
    draining: bool
    error: str
    feature_level_max: int
    feature_level_min: int
    fenced: bool
    internal_address: str
    led_partitions: int
    listeners: _containers.RepeatedCompositeFieldContainer[BrokerListener]
    rack: str
    replicas: int
    version: str
    def __init__(self, broker_id: _Optional[int] = ..., address: _Optional[str] = ..., rack: _Optional[str] = ..., console_url: _Optional[str] = ..., fenced: bool = ..., draining: bool = ..., broker_epoch: _Optional[int] = ..., internal_address: _Optional[str] = ..., led_partitions: _Optional[int] = ..., replicas: _Optional[int] = ..., feature_level_min: _Optional[int] = ..., feature_level_max: _Optional[int] = ..., version: _Optional[str] = ..., cordoned: bool = ..., listeners: _Optional[_Iterable[_Union[BrokerListener, _Mapping]]] = ..., error: _Optional[str] = ...) -> None: ...

class BrokerArchiveStatus(_message.Message):
    __slots__ = ["at_risk_delayed_jobs", "at_risk_records", "broker_id", "cache_bytes", "checkpoint_age", "checkpoint_overdue", "download_problem", "download_records", "folder_taken", "keeps_deleted_versions", "led_delay_partitions", "led_partitions", "longer_keep", "overdue_sweep_age", "problem", "problem_time", "sweep_problem", "url"]
    AT_RISK_DELAYED_JOBS_FIELD_NUMBER: _ClassVar[int]
    AT_RISK_RECORDS_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CACHE_BYTES_FIELD_NUMBER: _ClassVar[int]
    CHECKPOINT_AGE_FIELD_NUMBER: _ClassVar[int]
    CHECKPOINT_OVERDUE_FIELD_NUMBER: _ClassVar[int]
    DOWNLOAD_PROBLEM_FIELD_NUMBER: _ClassVar[int]
    DOWNLOAD_RECORDS_FIELD_NUMBER: _ClassVar[int]
    FOLDER_TAKEN_FIELD_NUMBER: _ClassVar[int]
    KEEPS_DELETED_VERSIONS_FIELD_NUMBER: _ClassVar[int]
    LED_DELAY_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    LED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    LONGER_KEEP_FIELD_NUMBER: _ClassVar[int]
    OVERDUE_SWEEP_AGE_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_TIME_FIELD_NUMBER: _ClassVar[int]
    SWEEP_PROBLEM_FIELD_NUMBER: _ClassVar[int]
    URL_FIELD_NUMBER: _ClassVar[int]
    at_risk_delayed_jobs: int
    at_risk_records: int
    broker_id: int
    cache_bytes: int
    checkpoint_age: _duration_pb2.Duration
    checkpoint_overdue: bool
    download_problem: str
    download_records: int
    folder_taken: bool
    keeps_deleted_versions: bool
    led_delay_partitions: int
    led_partitions: int
    longer_keep: _duration_pb2.Duration
    overdue_sweep_age: _duration_pb2.Duration
    problem: str
    problem_time: _timestamp_pb2.Timestamp
    sweep_problem: str
    url: str
    def __init__(self, broker_id: _Optional[int] = ..., url: _Optional[str] = ..., problem: _Optional[str] = ..., problem_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., folder_taken: bool = ..., longer_keep: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., checkpoint_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., checkpoint_overdue: bool = ..., overdue_sweep_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., sweep_problem: _Optional[str] = ..., keeps_deleted_versions: bool = ..., cache_bytes: _Optional[int] = ..., led_partitions: _Optional[int] = ..., at_risk_records: _Optional[int] = ..., download_records: _Optional[int] = ..., download_problem: _Optional[str] = ..., led_delay_partitions: _Optional[int] = ..., at_risk_delayed_jobs: _Optional[int] = ...) -> None: ...

class BrokerListener(_message.Message):
    __slots__ = ["address", "name", "own_tls", "tls"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    OWN_TLS_FIELD_NUMBER: _ClassVar[int]
    TLS_FIELD_NUMBER: _ClassVar[int]
    address: str
    name: str
    own_tls: bool
    tls: bool
    def __init__(self, name: _Optional[str] = ..., address: _Optional[str] = ..., tls: bool = ..., own_tls: bool = ...) -> None: ...

class BrokerScrub(_message.Message):
    __slots__ = ["broker_id", "damage", "damage_total", "read_bytes", "replicas_left", "unread_partitions"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    DAMAGE_FIELD_NUMBER: _ClassVar[int]
    DAMAGE_TOTAL_FIELD_NUMBER: _ClassVar[int]
    READ_BYTES_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_LEFT_FIELD_NUMBER: _ClassVar[int]
    UNREAD_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    damage: _containers.RepeatedCompositeFieldContainer[ScrubDamage]
    damage_total: int
    read_bytes: int
    replicas_left: int
    unread_partitions: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, broker_id: _Optional[int] = ..., replicas_left: _Optional[int] = ..., read_bytes: _Optional[int] = ..., damage: _Optional[_Iterable[_Union[ScrubDamage, _Mapping]]] = ..., damage_total: _Optional[int] = ..., unread_partitions: _Optional[_Iterable[int]] = ...) -> None: ...

class BrokerStanding(_message.Message):
    __slots__ = ["address", "broker_id", "demoted", "fenced", "rack"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    DEMOTED_FIELD_NUMBER: _ClassVar[int]
    FENCED_FIELD_NUMBER: _ClassVar[int]
    RACK_FIELD_NUMBER: _ClassVar[int]
    address: str
    broker_id: int
    demoted: bool
    fenced: bool
    rack: str
    def __init__(self, broker_id: _Optional[int] = ..., address: _Optional[str] = ..., fenced: bool = ..., demoted: bool = ..., rack: _Optional[str] = ...) -> None: ...

class CheckHealthRequest(_message.Message):
    __slots__ = ["production"]
    PRODUCTION_FIELD_NUMBER: _ClassVar[int]
    production: bool
    def __init__(self, production: bool = ...) -> None: ...

class CheckHealthResponse(_message.Message):
    __slots__ = ["metadata_index", "notices", "problems", "production_checks"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NOTICES_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    PRODUCTION_CHECKS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    notices: _containers.RepeatedScalarFieldContainer[str]
    problems: _containers.RepeatedCompositeFieldContainer[HealthProblem]
    production_checks: _containers.RepeatedCompositeFieldContainer[ProductionCheck]
    def __init__(self, problems: _Optional[_Iterable[_Union[HealthProblem, _Mapping]]] = ..., metadata_index: _Optional[int] = ..., notices: _Optional[_Iterable[str]] = ..., production_checks: _Optional[_Iterable[_Union[ProductionCheck, _Mapping]]] = ...) -> None: ...

class CheckStopRequest(_message.Message):
    __slots__ = ["broker_id"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    def __init__(self, broker_id: _Optional[int] = ...) -> None: ...

class CheckStopResponse(_message.Message):
    __slots__ = ["draining", "fenced", "leaderships_to_move", "metadata_index", "safe", "silent_controllers", "unavailable", "under_min_in_sync"]
    DRAINING_FIELD_NUMBER: _ClassVar[int]
    FENCED_FIELD_NUMBER: _ClassVar[int]
    LEADERSHIPS_TO_MOVE_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    SAFE_FIELD_NUMBER: _ClassVar[int]
    SILENT_CONTROLLERS_FIELD_NUMBER: _ClassVar[int]
    UNAVAILABLE_FIELD_NUMBER: _ClassVar[int]
    UNDER_MIN_IN_SYNC_FIELD_NUMBER: _ClassVar[int]
    draining: bool
    fenced: bool
    leaderships_to_move: int
    metadata_index: int
    safe: bool
    silent_controllers: _containers.RepeatedScalarFieldContainer[int]
    unavailable: _containers.RepeatedCompositeFieldContainer[NamedPartition]
    under_min_in_sync: _containers.RepeatedCompositeFieldContainer[NamedPartition]
    def __init__(self, safe: bool = ..., unavailable: _Optional[_Iterable[_Union[NamedPartition, _Mapping]]] = ..., under_min_in_sync: _Optional[_Iterable[_Union[NamedPartition, _Mapping]]] = ..., leaderships_to_move: _Optional[int] = ..., draining: bool = ..., fenced: bool = ..., metadata_index: _Optional[int] = ..., silent_controllers: _Optional[_Iterable[int]] = ...) -> None: ...

class ConnectedClient(_message.Message):
    __slots__ = ["broker_id", "client_id", "connect_time", "connections", "host", "listener", "plaintext", "principal"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    CONNECTIONS_FIELD_NUMBER: _ClassVar[int]
    CONNECT_TIME_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    LISTENER_FIELD_NUMBER: _ClassVar[int]
    PLAINTEXT_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    client_id: str
    connect_time: _timestamp_pb2.Timestamp
    connections: int
    host: str
    listener: str
    plaintext: bool
    principal: str
    def __init__(self, broker_id: _Optional[int] = ..., listener: _Optional[str] = ..., host: _Optional[str] = ..., client_id: _Optional[str] = ..., principal: _Optional[str] = ..., connections: _Optional[int] = ..., connect_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., plaintext: bool = ...) -> None: ...

class ControllerNode(_message.Message):
    __slots__ = ["address", "feature_level_max", "feature_level_min", "node_id", "version"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_MAX_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_MIN_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    address: str
    feature_level_max: int
    feature_level_min: int
    node_id: int
    version: str
    def __init__(self, node_id: _Optional[int] = ..., address: _Optional[str] = ..., version: _Optional[str] = ..., feature_level_min: _Optional[int] = ..., feature_level_max: _Optional[int] = ...) -> None: ...

class DataDirectory(_message.Message):
    __slots__ = ["broker_id", "cordoned", "directory_id", "evacuating", "failure", "full", "hours_to_full", "moves", "path", "replica_bytes", "replicas", "scrub_time", "total_bytes", "usable_bytes"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CORDONED_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_ID_FIELD_NUMBER: _ClassVar[int]
    EVACUATING_FIELD_NUMBER: _ClassVar[int]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    FULL_FIELD_NUMBER: _ClassVar[int]
    HOURS_TO_FULL_FIELD_NUMBER: _ClassVar[int]
    MOVES_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    REPLICA_BYTES_FIELD_NUMBER: _ClassVar[int]
    SCRUB_TIME_FIELD_NUMBER: _ClassVar[int]
    TOTAL_BYTES_FIELD_NUMBER: _ClassVar[int]
    USABLE_BYTES_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    cordoned: bool
    directory_id: str
    evacuating: bool
    failure: str
    full: bool
    hours_to_full: float
    moves: _containers.RepeatedCompositeFieldContainer[DirectoryMove]
    path: str
    replica_bytes: int
    replicas: int
    scrub_time: _timestamp_pb2.Timestamp
    total_bytes: int
    usable_bytes: int
    def __init__(self, broker_id: _Optional[int] = ..., path: _Optional[str] = ..., total_bytes: _Optional[int] = ..., usable_bytes: _Optional[int] = ..., hours_to_full: _Optional[float] = ..., full: bool = ..., failure: _Optional[str] = ..., scrub_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., directory_id: _Optional[str] = ..., cordoned: bool = ..., evacuating: bool = ..., replicas: _Optional[int] = ..., replica_bytes: _Optional[int] = ..., moves: _Optional[_Iterable[_Union[DirectoryMove, _Mapping]]] = ...) -> None: ...

class DescribeArchiveRequest(_message.Message):
    __slots__ = ["topic"]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    topic: str
    def __init__(self, topic: _Optional[str] = ...) -> None: ...

class DescribeArchiveResponse(_message.Message):
    __slots__ = ["at_risk_delayed_jobs", "at_risk_records", "at_risk_unknown_partitions", "brokers", "folder", "omitted_topics", "topics", "unarchived_topics"]
    AT_RISK_DELAYED_JOBS_FIELD_NUMBER: _ClassVar[int]
    AT_RISK_RECORDS_FIELD_NUMBER: _ClassVar[int]
    AT_RISK_UNKNOWN_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    BROKERS_FIELD_NUMBER: _ClassVar[int]
    FOLDER_FIELD_NUMBER: _ClassVar[int]
    OMITTED_TOPICS_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    UNARCHIVED_TOPICS_FIELD_NUMBER: _ClassVar[int]
    at_risk_delayed_jobs: int
    at_risk_records: int
    at_risk_unknown_partitions: int
    brokers: _containers.RepeatedCompositeFieldContainer[BrokerArchiveStatus]
    folder: str
    omitted_topics: int
    topics: _containers.RepeatedCompositeFieldContainer[TopicArchiveStatus]
    unarchived_topics: int
    def __init__(self, folder: _Optional[str] = ..., brokers: _Optional[_Iterable[_Union[BrokerArchiveStatus, _Mapping]]] = ..., topics: _Optional[_Iterable[_Union[TopicArchiveStatus, _Mapping]]] = ..., omitted_topics: _Optional[int] = ..., at_risk_records: _Optional[int] = ..., at_risk_unknown_partitions: _Optional[int] = ..., at_risk_delayed_jobs: _Optional[int] = ..., unarchived_topics: _Optional[int] = ...) -> None: ...

class DescribeClusterRequest(_message.Message):
    __slots__ = ["topics", "with_versions"]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    WITH_VERSIONS_FIELD_NUMBER: _ClassVar[int]
    topics: _containers.RepeatedScalarFieldContainer[str]
    with_versions: bool
    def __init__(self, topics: _Optional[_Iterable[str]] = ..., with_versions: bool = ...) -> None: ...

class DescribeClusterResponse(_message.Message):
    __slots__ = ["active_controller_id", "brokers", "cluster_id", "cluster_identity", "cluster_name", "controllers", "feature_level", "metadata_index", "node_id", "site", "topics", "version"]
    ACTIVE_CONTROLLER_ID_FIELD_NUMBER: _ClassVar[int]
    BROKERS_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_IDENTITY_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_NAME_FIELD_NUMBER: _ClassVar[int]
    CONTROLLERS_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    SITE_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    active_controller_id: int
    brokers: _containers.RepeatedCompositeFieldContainer[Broker]
    cluster_id: str
    cluster_identity: str
    cluster_name: str
    controllers: _containers.RepeatedCompositeFieldContainer[ControllerNode]
    feature_level: int
    metadata_index: int
    node_id: int
    site: SiteState
    topics: _containers.RepeatedCompositeFieldContainer[TopicLeaders]
    version: str
    def __init__(self, cluster_id: _Optional[str] = ..., node_id: _Optional[int] = ..., version: _Optional[str] = ..., brokers: _Optional[_Iterable[_Union[Broker, _Mapping]]] = ..., topics: _Optional[_Iterable[_Union[TopicLeaders, _Mapping]]] = ..., metadata_index: _Optional[int] = ..., controllers: _Optional[_Iterable[_Union[ControllerNode, _Mapping]]] = ..., active_controller_id: _Optional[int] = ..., feature_level: _Optional[int] = ..., cluster_identity: _Optional[str] = ..., cluster_name: _Optional[str] = ..., site: _Optional[_Union[SiteState, _Mapping]] = ...) -> None: ...

class DescribeHistoryRequest(_message.Message):
    __slots__ = ["broker_id", "group_id", "queue", "topic"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    group_id: str
    queue: str
    topic: str
    def __init__(self, topic: _Optional[str] = ..., group_id: _Optional[str] = ..., queue: _Optional[str] = ..., broker_id: _Optional[int] = ...) -> None: ...

class DescribeHistoryResponse(_message.Message):
    __slots__ = ["columns", "incomplete", "points"]
    COLUMNS_FIELD_NUMBER: _ClassVar[int]
    INCOMPLETE_FIELD_NUMBER: _ClassVar[int]
    POINTS_FIELD_NUMBER: _ClassVar[int]
    columns: _containers.RepeatedScalarFieldContainer[str]
    incomplete: bool
    points: _containers.RepeatedCompositeFieldContainer[HistoryPoint]
    def __init__(self, columns: _Optional[_Iterable[str]] = ..., points: _Optional[_Iterable[_Union[HistoryPoint, _Mapping]]] = ..., incomplete: bool = ...) -> None: ...

class DirectoryMove(_message.Message):
    __slots__ = ["copied_bytes", "partition", "problem", "target_path", "topic"]
    COPIED_BYTES_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    TARGET_PATH_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    copied_bytes: int
    partition: int
    problem: str
    target_path: str
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., target_path: _Optional[str] = ..., copied_bytes: _Optional[int] = ..., problem: _Optional[str] = ...) -> None: ...

class DirectoryMoveResult(_message.Message):
    __slots__ = ["done", "problem"]
    DONE_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    done: bool
    problem: _common_pb2.Problem
    def __init__(self, problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ..., done: bool = ...) -> None: ...

class DrainBrokerRequest(_message.Message):
    __slots__ = ["broker_id", "cancel", "request_id"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CANCEL_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    cancel: bool
    request_id: bytes
    def __init__(self, broker_id: _Optional[int] = ..., cancel: bool = ..., request_id: _Optional[bytes] = ...) -> None: ...

class DrainBrokerResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class FeatureLevel(_message.Message):
    __slots__ = ["changes", "level"]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    changes: _containers.RepeatedScalarFieldContainer[str]
    level: int
    def __init__(self, level: _Optional[int] = ..., changes: _Optional[_Iterable[str]] = ...) -> None: ...

class HealthProblem(_message.Message):
    __slots__ = ["count", "kind", "message"]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    count: int
    kind: HealthProblemKind
    message: str
    def __init__(self, kind: _Optional[_Union[HealthProblemKind, str]] = ..., count: _Optional[int] = ..., message: _Optional[str] = ...) -> None: ...

class HistoryPoint(_message.Message):
    __slots__ = ["time", "values"]
    TIME_FIELD_NUMBER: _ClassVar[int]
    VALUES_FIELD_NUMBER: _ClassVar[int]
    time: _timestamp_pb2.Timestamp
    values: _containers.RepeatedScalarFieldContainer[float]
    def __init__(self, time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., values: _Optional[_Iterable[float]] = ...) -> None: ...

class ListClientsRequest(_message.Message):
    __slots__ = ["broker_id", "contains"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CONTAINS_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    contains: str
    def __init__(self, broker_id: _Optional[int] = ..., contains: _Optional[str] = ...) -> None: ...

class ListClientsResponse(_message.Message):
    __slots__ = ["clients", "silent_brokers"]
    CLIENTS_FIELD_NUMBER: _ClassVar[int]
    SILENT_BROKERS_FIELD_NUMBER: _ClassVar[int]
    clients: _containers.RepeatedCompositeFieldContainer[ConnectedClient]
    silent_brokers: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, clients: _Optional[_Iterable[_Union[ConnectedClient, _Mapping]]] = ..., silent_brokers: _Optional[_Iterable[int]] = ...) -> None: ...

class ListDirectoriesRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListDirectoriesResponse(_message.Message):
    __slots__ = ["directories", "silent_brokers"]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    SILENT_BROKERS_FIELD_NUMBER: _ClassVar[int]
    directories: _containers.RepeatedCompositeFieldContainer[DataDirectory]
    silent_brokers: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, directories: _Optional[_Iterable[_Union[DataDirectory, _Mapping]]] = ..., silent_brokers: _Optional[_Iterable[int]] = ...) -> None: ...

class ListGroupLagsRequest(_message.Message):
    __slots__ = ["max_groups", "topic"]
    MAX_GROUPS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    max_groups: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., max_groups: _Optional[int] = ...) -> None: ...

class ListGroupLagsResponse(_message.Message):
    __slots__ = ["groups", "incomplete"]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    INCOMPLETE_FIELD_NUMBER: _ClassVar[int]
    groups: _containers.RepeatedCompositeFieldContainer[MeasuredGroup]
    incomplete: bool
    def __init__(self, groups: _Optional[_Iterable[_Union[MeasuredGroup, _Mapping]]] = ..., incomplete: bool = ...) -> None: ...

class MeasuredGroup(_message.Message):
    __slots__ = ["group_id", "lag_age", "lag_records", "members", "topic"]
    GROUP_ID_FIELD_NUMBER: _ClassVar[int]
    LAG_AGE_FIELD_NUMBER: _ClassVar[int]
    LAG_RECORDS_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    group_id: str
    lag_age: _duration_pb2.Duration
    lag_records: int
    members: int
    topic: str
    def __init__(self, group_id: _Optional[str] = ..., members: _Optional[int] = ..., lag_records: _Optional[int] = ..., lag_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., topic: _Optional[str] = ...) -> None: ...

class NamedPartition(_message.Message):
    __slots__ = ["partition", "topic"]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    partition: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ...) -> None: ...

class PartitionArchiveStatus(_message.Message):
    __slots__ = ["end_offset", "partition", "size_bytes", "start_offset"]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    end_offset: int
    partition: int
    size_bytes: int
    start_offset: int
    def __init__(self, partition: _Optional[int] = ..., start_offset: _Optional[int] = ..., end_offset: _Optional[int] = ..., size_bytes: _Optional[int] = ...) -> None: ...

class PartitionLeader(_message.Message):
    __slots__ = ["leader", "partition"]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    leader: _common_pb2.Leader
    partition: int
    def __init__(self, partition: _Optional[int] = ..., leader: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class ProductionCheck(_message.Message):
    __slots__ = ["message", "name", "notices", "remedy", "status"]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    NOTICES_FIELD_NUMBER: _ClassVar[int]
    REMEDY_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    message: str
    name: str
    notices: _containers.RepeatedScalarFieldContainer[str]
    remedy: str
    status: ProductionStatus
    def __init__(self, name: _Optional[str] = ..., status: _Optional[_Union[ProductionStatus, str]] = ..., message: _Optional[str] = ..., remedy: _Optional[str] = ..., notices: _Optional[_Iterable[str]] = ...) -> None: ...

class RepairArchiveRequest(_message.Message):
    __slots__ = ["give_up", "offsets", "partition", "request_id", "topic"]
    GIVE_UP_FIELD_NUMBER: _ClassVar[int]
    OFFSETS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    give_up: ArchiveRange
    offsets: _containers.RepeatedScalarFieldContainer[int]
    partition: int
    request_id: bytes
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offsets: _Optional[_Iterable[int]] = ..., give_up: _Optional[_Union[ArchiveRange, _Mapping]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class RepairArchiveResponse(_message.Message):
    __slots__ = ["done", "losses", "problems", "request_id"]
    DONE_FIELD_NUMBER: _ClassVar[int]
    LOSSES_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    done: bool
    losses: _containers.RepeatedCompositeFieldContainer[ArchiveLoss]
    problems: _containers.RepeatedScalarFieldContainer[str]
    request_id: bytes
    def __init__(self, request_id: _Optional[bytes] = ..., done: bool = ..., losses: _Optional[_Iterable[_Union[ArchiveLoss, _Mapping]]] = ..., problems: _Optional[_Iterable[str]] = ...) -> None: ...

class ReportSiteRequest(_message.Message):
    __slots__ = ["request_id", "site"]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SITE_FIELD_NUMBER: _ClassVar[int]
    request_id: bytes
    site: SiteState
    def __init__(self, site: _Optional[_Union[SiteState, _Mapping]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class ReportSiteResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class SavedTopic(_message.Message):
    __slots__ = ["end_offsets", "topic_id"]
    END_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    end_offsets: _containers.RepeatedScalarFieldContainer[int]
    topic_id: bytes
    def __init__(self, topic_id: _Optional[bytes] = ..., end_offsets: _Optional[_Iterable[int]] = ...) -> None: ...

class ScrubDamage(_message.Message):
    __slots__ = ["base_offset", "index_only", "message", "next_offset", "partition"]
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    INDEX_ONLY_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    base_offset: int
    index_only: bool
    message: str
    next_offset: int
    partition: int
    def __init__(self, partition: _Optional[int] = ..., base_offset: _Optional[int] = ..., next_offset: _Optional[int] = ..., index_only: bool = ..., message: _Optional[str] = ...) -> None: ...

class ScrubTopicRequest(_message.Message):
    __slots__ = ["partitions", "request_id", "topic"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedScalarFieldContainer[int]
    request_id: bytes
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partitions: _Optional[_Iterable[int]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class ScrubTopicResponse(_message.Message):
    __slots__ = ["brokers", "done", "request_id", "silent_brokers"]
    BROKERS_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SILENT_BROKERS_FIELD_NUMBER: _ClassVar[int]
    brokers: _containers.RepeatedCompositeFieldContainer[BrokerScrub]
    done: bool
    request_id: bytes
    silent_brokers: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, request_id: _Optional[bytes] = ..., done: bool = ..., brokers: _Optional[_Iterable[_Union[BrokerScrub, _Mapping]]] = ..., silent_brokers: _Optional[_Iterable[int]] = ...) -> None: ...

class SiteState(_message.Message):
    __slots__ = ["pair", "primary", "role", "term", "version"]
    PAIR_FIELD_NUMBER: _ClassVar[int]
    PRIMARY_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    pair: str
    primary: str
    role: SiteRole
    term: int
    version: int
    def __init__(self, role: _Optional[_Union[SiteRole, str]] = ..., term: _Optional[int] = ..., pair: _Optional[str] = ..., primary: _Optional[str] = ..., version: _Optional[int] = ...) -> None: ...

class TopicArchiveStatus(_message.Message):
    __slots__ = ["given_up_records", "lag", "lag_bytes", "lag_records", "losses", "overdue_partitions", "partition_count", "partitions", "problem", "reported_partitions", "size_bytes", "switching_off", "topic", "verification_age", "verification_problem", "verified_partitions"]
    GIVEN_UP_RECORDS_FIELD_NUMBER: _ClassVar[int]
    LAG_BYTES_FIELD_NUMBER: _ClassVar[int]
    LAG_FIELD_NUMBER: _ClassVar[int]
    LAG_RECORDS_FIELD_NUMBER: _ClassVar[int]
    LOSSES_FIELD_NUMBER: _ClassVar[int]
    OVERDUE_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_COUNT_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    REPORTED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    SIZE_BYTES_FIELD_NUMBER: _ClassVar[int]
    SWITCHING_OFF_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    VERIFICATION_AGE_FIELD_NUMBER: _ClassVar[int]
    VERIFICATION_PROBLEM_FIELD_NUMBER: _ClassVar[int]
    VERIFIED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    given_up_records: int
    lag: _duration_pb2.Duration
    lag_bytes: int
    lag_records: int
    losses: _containers.RepeatedCompositeFieldContainer[ArchiveLoss]
    overdue_partitions: int
    partition_count: int
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionArchiveStatus]
    problem: str
    reported_partitions: int
    size_bytes: int
    switching_off: bool
    topic: str
    verification_age: _duration_pb2.Duration
    verification_problem: str
    verified_partitions: int
    def __init__(self, topic: _Optional[str] = ..., partition_count: _Optional[int] = ..., size_bytes: _Optional[int] = ..., reported_partitions: _Optional[int] = ..., lag_records: _Optional[int] = ..., lag_bytes: _Optional[int] = ..., lag: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., overdue_partitions: _Optional[int] = ..., problem: _Optional[str] = ..., partitions: _Optional[_Iterable[_Union[PartitionArchiveStatus, _Mapping]]] = ..., losses: _Optional[_Iterable[_Union[ArchiveLoss, _Mapping]]] = ..., verification_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., verification_problem: _Optional[str] = ..., given_up_records: _Optional[int] = ..., switching_off: bool = ..., verified_partitions: _Optional[int] = ...) -> None: ...

class TopicLeaders(_message.Message):
    __slots__ = ["partitions", "topic", "topic_id"]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    partitions: _containers.RepeatedCompositeFieldContainer[PartitionLeader]
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partitions: _Optional[_Iterable[_Union[PartitionLeader, _Mapping]]] = ...) -> None: ...

class UnregisterBrokerRequest(_message.Message):
    __slots__ = ["broker_id", "request_id"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    request_id: bytes
    def __init__(self, broker_id: _Optional[int] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class UnregisterBrokerResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class UpgradeClusterRequest(_message.Message):
    __slots__ = ["dry_run", "feature_level", "queue_holds", "request_id", "with_refusals"]
    class QueueHoldsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: bool
        def __init__(self, key: _Optional[str] = ..., value: bool = ...) -> None: ...
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_FIELD_NUMBER: _ClassVar[int]
    QUEUE_HOLDS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    WITH_REFUSALS_FIELD_NUMBER: _ClassVar[int]
    dry_run: bool
    feature_level: int
    queue_holds: _containers.ScalarMap[str, bool]
    request_id: bytes
    with_refusals: bool
    def __init__(self, feature_level: _Optional[int] = ..., dry_run: bool = ..., request_id: _Optional[bytes] = ..., with_refusals: bool = ..., queue_holds: _Optional[_Mapping[str, bool]] = ...) -> None: ...

class UpgradeClusterResponse(_message.Message):
    __slots__ = ["feature_level", "feature_level_before", "metadata_index", "newer_levels", "notes", "refusals"]
    FEATURE_LEVEL_BEFORE_FIELD_NUMBER: _ClassVar[int]
    FEATURE_LEVEL_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEWER_LEVELS_FIELD_NUMBER: _ClassVar[int]
    NOTES_FIELD_NUMBER: _ClassVar[int]
    REFUSALS_FIELD_NUMBER: _ClassVar[int]
    feature_level: int
    feature_level_before: int
    metadata_index: int
    newer_levels: _containers.RepeatedCompositeFieldContainer[FeatureLevel]
    notes: _containers.RepeatedScalarFieldContainer[str]
    refusals: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, feature_level_before: _Optional[int] = ..., feature_level: _Optional[int] = ..., metadata_index: _Optional[int] = ..., newer_levels: _Optional[_Iterable[_Union[FeatureLevel, _Mapping]]] = ..., notes: _Optional[_Iterable[str]] = ..., refusals: _Optional[_Iterable[str]] = ...) -> None: ...

class WatchBrokersRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class WatchBrokersResponse(_message.Message):
    __slots__ = ["broker_id", "brokers", "cut_off", "metadata_index"]
    BROKERS_FIELD_NUMBER: _ClassVar[int]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    CUT_OFF_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    brokers: _containers.RepeatedCompositeFieldContainer[BrokerStanding]
    cut_off: bool
    metadata_index: int
    def __init__(self, broker_id: _Optional[int] = ..., cut_off: bool = ..., metadata_index: _Optional[int] = ..., brokers: _Optional[_Iterable[_Union[BrokerStanding, _Mapping]]] = ...) -> None: ...

class SiteRole(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ProductionStatus(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class HealthProblemKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class CordonAction(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
