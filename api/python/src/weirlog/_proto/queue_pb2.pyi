from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from weirlog._proto import common_pb2 as _common_pb2
from weirlog._proto import consumer_pb2 as _consumer_pb2
from weirlog._proto import producer_pb2 as _producer_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor
JOB_OUTCOME_BURY: JobOutcome
JOB_OUTCOME_DONE: JobOutcome
JOB_OUTCOME_EXTEND: JobOutcome
JOB_OUTCOME_RELEASE: JobOutcome
JOB_OUTCOME_RETRY: JobOutcome
JOB_OUTCOME_UNSPECIFIED: JobOutcome
JOB_STATE_BLOCKED: JobState
JOB_STATE_DYING: JobState
JOB_STATE_LEASED: JobState
JOB_STATE_PENDING: JobState
JOB_STATE_READY: JobState
JOB_STATE_UNSPECIFIED: JobState
JOB_STATE_WAITING: JobState

class AlterQueueRequest(_message.Message):
    __slots__ = ["queue", "remove_topics", "set_topics", "settings", "validate_only"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    REMOVE_TOPICS_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    SET_TOPICS_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    queue: str
    remove_topics: _containers.RepeatedScalarFieldContainer[str]
    set_topics: _containers.RepeatedCompositeFieldContainer[QueueTopic]
    settings: QueueSettings
    validate_only: bool
    def __init__(self, queue: _Optional[str] = ..., set_topics: _Optional[_Iterable[_Union[QueueTopic, _Mapping]]] = ..., remove_topics: _Optional[_Iterable[str]] = ..., settings: _Optional[_Union[QueueSettings, _Mapping]] = ..., validate_only: bool = ...) -> None: ...

class AlterQueueResponse(_message.Message):
    __slots__ = ["coordinator", "warnings"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., warnings: _Optional[_Iterable[str]] = ...) -> None: ...

class BlockingJob(_message.Message):
    __slots__ = ["offset", "partition", "topic", "waiting_jobs"]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    WAITING_JOBS_FIELD_NUMBER: _ClassVar[int]
    offset: int
    partition: int
    topic: str
    waiting_jobs: int
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ..., waiting_jobs: _Optional[int] = ...) -> None: ...

class ControlQueueRequest(_message.Message):
    __slots__ = ["drop_job", "kick_job", "pause", "queue", "redrive", "request_id", "resume", "retry_all", "retry_job", "validate_only"]
    class Pause(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    class Redrive(_message.Message):
        __slots__ = ["max_jobs"]
        MAX_JOBS_FIELD_NUMBER: _ClassVar[int]
        max_jobs: int
        def __init__(self, max_jobs: _Optional[int] = ...) -> None: ...
    class Resume(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    class RetryAll(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    DROP_JOB_FIELD_NUMBER: _ClassVar[int]
    KICK_JOB_FIELD_NUMBER: _ClassVar[int]
    PAUSE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    REDRIVE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    RESUME_FIELD_NUMBER: _ClassVar[int]
    RETRY_ALL_FIELD_NUMBER: _ClassVar[int]
    RETRY_JOB_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    drop_job: QueuePosition
    kick_job: QueuePosition
    pause: ControlQueueRequest.Pause
    queue: str
    redrive: ControlQueueRequest.Redrive
    request_id: bytes
    resume: ControlQueueRequest.Resume
    retry_all: ControlQueueRequest.RetryAll
    retry_job: QueuePosition
    validate_only: bool
    def __init__(self, queue: _Optional[str] = ..., request_id: _Optional[bytes] = ..., validate_only: bool = ..., pause: _Optional[_Union[ControlQueueRequest.Pause, _Mapping]] = ..., resume: _Optional[_Union[ControlQueueRequest.Resume, _Mapping]] = ..., drop_job: _Optional[_Union[QueuePosition, _Mapping]] = ..., retry_job: _Optional[_Union[QueuePosition, _Mapping]] = ..., retry_all: _Optional[_Union[ControlQueueRequest.RetryAll, _Mapping]] = ..., redrive: _Optional[_Union[ControlQueueRequest.Redrive, _Mapping]] = ..., kick_job: _Optional[_Union[QueuePosition, _Mapping]] = ...) -> None: ...

class ControlQueueResponse(_message.Message):
    __slots__ = ["coordinator", "jobs"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    jobs: int
    def __init__(self, jobs: _Optional[int] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class CreateQueueRequest(_message.Message):
    __slots__ = ["letter_offsets", "queue", "request_id", "settings", "topics", "validate_only"]
    class LetterOffsetsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: int
        value: int
        def __init__(self, key: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...
    LETTER_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    letter_offsets: _containers.ScalarMap[int, int]
    queue: str
    request_id: bytes
    settings: QueueSettings
    topics: _containers.RepeatedCompositeFieldContainer[QueueTopic]
    validate_only: bool
    def __init__(self, queue: _Optional[str] = ..., topics: _Optional[_Iterable[_Union[QueueTopic, _Mapping]]] = ..., settings: _Optional[_Union[QueueSettings, _Mapping]] = ..., request_id: _Optional[bytes] = ..., letter_offsets: _Optional[_Mapping[int, int]] = ..., validate_only: bool = ...) -> None: ...

class CreateQueueResponse(_message.Message):
    __slots__ = ["coordinator", "warnings"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., warnings: _Optional[_Iterable[str]] = ...) -> None: ...

class DeleteQueueRequest(_message.Message):
    __slots__ = ["queue"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    queue: str
    def __init__(self, queue: _Optional[str] = ...) -> None: ...

class DeleteQueueResponse(_message.Message):
    __slots__ = ["coordinator"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    def __init__(self, coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class DescribeQueueRequest(_message.Message):
    __slots__ = ["export", "jobs", "queue"]
    EXPORT_FIELD_NUMBER: _ClassVar[int]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    export: bool
    jobs: JobQuery
    queue: str
    def __init__(self, queue: _Optional[str] = ..., jobs: _Optional[_Union[JobQuery, _Mapping]] = ..., export: bool = ...) -> None: ...

class DescribeQueueResponse(_message.Message):
    __slots__ = ["blocking_job", "full", "jobs", "letter_obstacles", "memory_bytes", "memory_full", "missing_topics", "partitions", "settings", "summary", "workers"]
    BLOCKING_JOB_FIELD_NUMBER: _ClassVar[int]
    FULL_FIELD_NUMBER: _ClassVar[int]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    LETTER_OBSTACLES_FIELD_NUMBER: _ClassVar[int]
    MEMORY_BYTES_FIELD_NUMBER: _ClassVar[int]
    MEMORY_FULL_FIELD_NUMBER: _ClassVar[int]
    MISSING_TOPICS_FIELD_NUMBER: _ClassVar[int]
    PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    SUMMARY_FIELD_NUMBER: _ClassVar[int]
    WORKERS_FIELD_NUMBER: _ClassVar[int]
    blocking_job: BlockingJob
    full: bool
    jobs: JobPage
    letter_obstacles: _containers.RepeatedCompositeFieldContainer[LetterObstacle]
    memory_bytes: int
    memory_full: bool
    missing_topics: _containers.RepeatedScalarFieldContainer[str]
    partitions: _containers.RepeatedCompositeFieldContainer[QueuePartition]
    settings: QueueSettings
    summary: QueueSummary
    workers: _containers.RepeatedCompositeFieldContainer[QueueWorker]
    def __init__(self, summary: _Optional[_Union[QueueSummary, _Mapping]] = ..., settings: _Optional[_Union[QueueSettings, _Mapping]] = ..., partitions: _Optional[_Iterable[_Union[QueuePartition, _Mapping]]] = ..., full: bool = ..., blocking_job: _Optional[_Union[BlockingJob, _Mapping]] = ..., memory_full: bool = ..., memory_bytes: _Optional[int] = ..., missing_topics: _Optional[_Iterable[str]] = ..., workers: _Optional[_Iterable[_Union[QueueWorker, _Mapping]]] = ..., jobs: _Optional[_Union[JobPage, _Mapping]] = ..., letter_obstacles: _Optional[_Iterable[_Union[LetterObstacle, _Mapping]]] = ...) -> None: ...

class GoneJobs(_message.Message):
    __slots__ = ["compaction", "deletion", "operator", "retention", "seek", "truncation"]
    COMPACTION_FIELD_NUMBER: _ClassVar[int]
    DELETION_FIELD_NUMBER: _ClassVar[int]
    OPERATOR_FIELD_NUMBER: _ClassVar[int]
    RETENTION_FIELD_NUMBER: _ClassVar[int]
    SEEK_FIELD_NUMBER: _ClassVar[int]
    TRUNCATION_FIELD_NUMBER: _ClassVar[int]
    compaction: int
    deletion: int
    operator: int
    retention: int
    seek: int
    truncation: int
    def __init__(self, retention: _Optional[int] = ..., compaction: _Optional[int] = ..., seek: _Optional[int] = ..., operator: _Optional[int] = ..., deletion: _Optional[int] = ..., truncation: _Optional[int] = ...) -> None: ...

class Job(_message.Message):
    __slots__ = ["attempt", "partition", "receipt", "record", "suspect", "topic"]
    ATTEMPT_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    RECORD_FIELD_NUMBER: _ClassVar[int]
    SUSPECT_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    attempt: int
    partition: int
    receipt: bytes
    record: _common_pb2.ConsumedRecord
    suspect: bool
    topic: str
    def __init__(self, receipt: _Optional[bytes] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., record: _Optional[_Union[_common_pb2.ConsumedRecord, _Mapping]] = ..., attempt: _Optional[int] = ..., suspect: bool = ...) -> None: ...

class JobPage(_message.Message):
    __slots__ = ["jobs", "kicked_letters", "letter_offsets"]
    class LetterOffsetsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: int
        value: int
        def __init__(self, key: _Optional[int] = ..., value: _Optional[int] = ...) -> None: ...
    JOBS_FIELD_NUMBER: _ClassVar[int]
    KICKED_LETTERS_FIELD_NUMBER: _ClassVar[int]
    LETTER_OFFSETS_FIELD_NUMBER: _ClassVar[int]
    jobs: _containers.RepeatedCompositeFieldContainer[ListedJob]
    kicked_letters: _containers.RepeatedCompositeFieldContainer[QueuePosition]
    letter_offsets: _containers.ScalarMap[int, int]
    def __init__(self, jobs: _Optional[_Iterable[_Union[ListedJob, _Mapping]]] = ..., letter_offsets: _Optional[_Mapping[int, int]] = ..., kicked_letters: _Optional[_Iterable[_Union[QueuePosition, _Mapping]]] = ...) -> None: ...

class JobQuery(_message.Message):
    __slots__ = ["max_jobs", "states", "topics"]
    FROM_FIELD_NUMBER: _ClassVar[int]
    MAX_JOBS_FIELD_NUMBER: _ClassVar[int]
    STATES_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    max_jobs: int
    states: _containers.RepeatedScalarFieldContainer[JobState]
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, topics: _Optional[_Iterable[str]] = ..., states: _Optional[_Iterable[_Union[JobState, str]]] = ..., max_jobs: _Optional[int] = ..., **kwargs) -> None: ...

class KickQueueRequest(_message.Message):
    __slots__ = ["max_jobs", "queue", "request_id", "validate_only"]
    MAX_JOBS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    max_jobs: int
    queue: str
    request_id: bytes
    validate_only: bool
    def __init__(self, queue: _Optional[str] = ..., max_jobs: _Optional[int] = ..., request_id: _Optional[bytes] = ..., validate_only: bool = ...) -> None: ...

class KickQueueResponse(_message.Message):
    __slots__ = ["coordinator", "kicked"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    KICKED_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    kicked: int
    def __init__(self, kicked: _Optional[int] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class LetterObstacle(_message.Message):
    __slots__ = ["kind", "message", "offset", "partition", "topic"]
    class Kind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    KIND_FIELD_NUMBER: _ClassVar[int]
    KIND_FORBIDDEN: LetterObstacle.Kind
    KIND_FULL: LetterObstacle.Kind
    KIND_KEY_REQUIRED: LetterObstacle.Kind
    KIND_NO_ORIGIN: LetterObstacle.Kind
    KIND_NO_RECEIVER: LetterObstacle.Kind
    KIND_TOO_LARGE: LetterObstacle.Kind
    KIND_UNAVAILABLE: LetterObstacle.Kind
    KIND_UNREADABLE: LetterObstacle.Kind
    KIND_UNSPECIFIED: LetterObstacle.Kind
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    kind: LetterObstacle.Kind
    message: str
    offset: int
    partition: int
    topic: str
    def __init__(self, kind: _Optional[_Union[LetterObstacle.Kind, str]] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ..., message: _Optional[str] = ...) -> None: ...

class ListQueuesRequest(_message.Message):
    __slots__ = ["newest", "only_transactional", "page_size", "page_token", "with_group_configs"]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    ONLY_TRANSACTIONAL_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    WITH_GROUP_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    newest: bool
    only_transactional: bool
    page_size: int
    page_token: str
    with_group_configs: bool
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., with_group_configs: bool = ..., newest: bool = ..., only_transactional: bool = ...) -> None: ...

class ListQueuesResponse(_message.Message):
    __slots__ = ["next_page_token", "problems", "queues"]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    QUEUES_FIELD_NUMBER: _ClassVar[int]
    next_page_token: str
    problems: _containers.RepeatedCompositeFieldContainer[_common_pb2.Problem]
    queues: _containers.RepeatedCompositeFieldContainer[QueueSummary]
    def __init__(self, queues: _Optional[_Iterable[_Union[QueueSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., problems: _Optional[_Iterable[_Union[_common_pb2.Problem, _Mapping]]] = ...) -> None: ...

class ListedJob(_message.Message):
    __slots__ = ["attempts", "position", "retry_time", "state", "worker"]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    RETRY_TIME_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    WORKER_FIELD_NUMBER: _ClassVar[int]
    attempts: int
    position: QueuePosition
    retry_time: _timestamp_pb2.Timestamp
    state: JobState
    worker: str
    def __init__(self, position: _Optional[_Union[QueuePosition, _Mapping]] = ..., state: _Optional[_Union[JobState, str]] = ..., attempts: _Optional[int] = ..., worker: _Optional[str] = ..., retry_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class PutRecords(_message.Message):
    __slots__ = ["base_offset", "partition", "record_count"]
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECORD_COUNT_FIELD_NUMBER: _ClassVar[int]
    base_offset: int
    partition: int
    record_count: int
    def __init__(self, partition: _Optional[int] = ..., base_offset: _Optional[int] = ..., record_count: _Optional[int] = ...) -> None: ...

class PutRequest(_message.Message):
    __slots__ = ["delay", "due_time", "in_doubt", "partition", "records", "request_id", "ticket", "topic"]
    DELAY_FIELD_NUMBER: _ClassVar[int]
    DUE_TIME_FIELD_NUMBER: _ClassVar[int]
    IN_DOUBT_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TICKET_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    delay: _duration_pb2.Duration
    due_time: _timestamp_pb2.Timestamp
    in_doubt: bool
    partition: int
    records: _containers.RepeatedCompositeFieldContainer[_common_pb2.Record]
    request_id: bytes
    ticket: bytes
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., records: _Optional[_Iterable[_Union[_common_pb2.Record, _Mapping]]] = ..., delay: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., due_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., request_id: _Optional[bytes] = ..., ticket: _Optional[bytes] = ..., in_doubt: bool = ...) -> None: ...

class PutResponse(_message.Message):
    __slots__ = ["due_time", "records", "repeated", "ticket", "ticket_refused"]
    DUE_TIME_FIELD_NUMBER: _ClassVar[int]
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    REPEATED_FIELD_NUMBER: _ClassVar[int]
    TICKET_FIELD_NUMBER: _ClassVar[int]
    TICKET_REFUSED_FIELD_NUMBER: _ClassVar[int]
    due_time: _timestamp_pb2.Timestamp
    records: _containers.RepeatedCompositeFieldContainer[PutRecords]
    repeated: bool
    ticket: bytes
    ticket_refused: bool
    def __init__(self, records: _Optional[_Iterable[_Union[PutRecords, _Mapping]]] = ..., due_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., repeated: bool = ..., ticket: _Optional[bytes] = ..., ticket_refused: bool = ...) -> None: ...

class QueueFigures(_message.Message):
    __slots__ = ["blocked", "dead", "dead_letters", "delayed", "delayed_gone", "deleted_letters", "done", "dying", "expired", "gone", "gone_by", "kicked", "leased", "oldest_age", "pending", "put", "ready", "repeated", "retried", "suspects", "waiting"]
    BLOCKED_FIELD_NUMBER: _ClassVar[int]
    DEAD_FIELD_NUMBER: _ClassVar[int]
    DEAD_LETTERS_FIELD_NUMBER: _ClassVar[int]
    DELAYED_FIELD_NUMBER: _ClassVar[int]
    DELAYED_GONE_FIELD_NUMBER: _ClassVar[int]
    DELETED_LETTERS_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    DYING_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_FIELD_NUMBER: _ClassVar[int]
    GONE_BY_FIELD_NUMBER: _ClassVar[int]
    GONE_FIELD_NUMBER: _ClassVar[int]
    KICKED_FIELD_NUMBER: _ClassVar[int]
    LEASED_FIELD_NUMBER: _ClassVar[int]
    OLDEST_AGE_FIELD_NUMBER: _ClassVar[int]
    PENDING_FIELD_NUMBER: _ClassVar[int]
    PUT_FIELD_NUMBER: _ClassVar[int]
    READY_FIELD_NUMBER: _ClassVar[int]
    REPEATED_FIELD_NUMBER: _ClassVar[int]
    RETRIED_FIELD_NUMBER: _ClassVar[int]
    SUSPECTS_FIELD_NUMBER: _ClassVar[int]
    WAITING_FIELD_NUMBER: _ClassVar[int]
    blocked: int
    dead: int
    dead_letters: int
    delayed: int
    delayed_gone: int
    deleted_letters: int
    done: int
    dying: int
    expired: int
    gone: int
    gone_by: GoneJobs
    kicked: int
    leased: int
    oldest_age: _duration_pb2.Duration
    pending: int
    put: int
    ready: int
    repeated: int
    retried: int
    suspects: int
    waiting: int
    def __init__(self, ready: _Optional[int] = ..., leased: _Optional[int] = ..., waiting: _Optional[int] = ..., delayed: _Optional[int] = ..., dead: _Optional[int] = ..., gone: _Optional[int] = ..., done: _Optional[int] = ..., dying: _Optional[int] = ..., oldest_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., blocked: _Optional[int] = ..., pending: _Optional[int] = ..., retried: _Optional[int] = ..., expired: _Optional[int] = ..., dead_letters: _Optional[int] = ..., gone_by: _Optional[_Union[GoneJobs, _Mapping]] = ..., put: _Optional[int] = ..., repeated: _Optional[int] = ..., kicked: _Optional[int] = ..., suspects: _Optional[int] = ..., delayed_gone: _Optional[int] = ..., deleted_letters: _Optional[int] = ...) -> None: ...

class QueuePartition(_message.Message):
    __slots__ = ["end_offset", "figures", "first_offset", "forbidden", "last_leader_epoch", "next_offset", "of_dead_topic", "oldest_age", "open_jobs", "partition", "problem", "progress", "start_offset", "topic", "topic_id"]
    END_OFFSET_FIELD_NUMBER: _ClassVar[int]
    FIGURES_FIELD_NUMBER: _ClassVar[int]
    FIRST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    FORBIDDEN_FIELD_NUMBER: _ClassVar[int]
    LAST_LEADER_EPOCH_FIELD_NUMBER: _ClassVar[int]
    NEXT_OFFSET_FIELD_NUMBER: _ClassVar[int]
    OF_DEAD_TOPIC_FIELD_NUMBER: _ClassVar[int]
    OLDEST_AGE_FIELD_NUMBER: _ClassVar[int]
    OPEN_JOBS_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    START_OFFSET_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TOPIC_ID_FIELD_NUMBER: _ClassVar[int]
    end_offset: int
    figures: QueueFigures
    first_offset: int
    forbidden: bool
    last_leader_epoch: int
    next_offset: int
    of_dead_topic: bool
    oldest_age: _duration_pb2.Duration
    open_jobs: int
    partition: int
    problem: _common_pb2.Problem
    progress: bytes
    start_offset: int
    topic: str
    topic_id: bytes
    def __init__(self, topic: _Optional[str] = ..., topic_id: _Optional[bytes] = ..., partition: _Optional[int] = ..., start_offset: _Optional[int] = ..., next_offset: _Optional[int] = ..., end_offset: _Optional[int] = ..., open_jobs: _Optional[int] = ..., oldest_age: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ..., figures: _Optional[_Union[QueueFigures, _Mapping]] = ..., of_dead_topic: bool = ..., last_leader_epoch: _Optional[int] = ..., first_offset: _Optional[int] = ..., forbidden: bool = ..., progress: _Optional[bytes] = ...) -> None: ...

class QueuePosition(_message.Message):
    __slots__ = ["offset", "partition", "topic"]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    offset: int
    partition: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., offset: _Optional[int] = ...) -> None: ...

class QueueSeek(_message.Message):
    __slots__ = ["first_offset", "partition", "position", "progress", "topic"]
    FIRST_OFFSET_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    first_offset: int
    partition: int
    position: _consumer_pb2.StartPosition
    progress: bytes
    topic: str
    def __init__(self, topic: _Optional[str] = ..., partition: _Optional[int] = ..., position: _Optional[_Union[_consumer_pb2.StartPosition, _Mapping]] = ..., first_offset: _Optional[int] = ..., progress: _Optional[bytes] = ...) -> None: ...

class QueueSettings(_message.Message):
    __slots__ = ["backoff", "dead_topic", "hold", "isolation", "jitter", "lease", "max_attempts", "max_backoff", "max_crashes", "max_open_jobs", "order_by_key", "paused", "share_configs", "start", "start_ago"]
    class ShareConfigsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    BACKOFF_FIELD_NUMBER: _ClassVar[int]
    DEAD_TOPIC_FIELD_NUMBER: _ClassVar[int]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    ISOLATION_FIELD_NUMBER: _ClassVar[int]
    JITTER_FIELD_NUMBER: _ClassVar[int]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    MAX_ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    MAX_BACKOFF_FIELD_NUMBER: _ClassVar[int]
    MAX_CRASHES_FIELD_NUMBER: _ClassVar[int]
    MAX_OPEN_JOBS_FIELD_NUMBER: _ClassVar[int]
    ORDER_BY_KEY_FIELD_NUMBER: _ClassVar[int]
    PAUSED_FIELD_NUMBER: _ClassVar[int]
    SHARE_CONFIGS_FIELD_NUMBER: _ClassVar[int]
    START_AGO_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    backoff: _duration_pb2.Duration
    dead_topic: str
    hold: bool
    isolation: _common_pb2.Isolation
    jitter: bool
    lease: _duration_pb2.Duration
    max_attempts: int
    max_backoff: _duration_pb2.Duration
    max_crashes: int
    max_open_jobs: int
    order_by_key: bool
    paused: bool
    share_configs: _containers.ScalarMap[str, str]
    start: _consumer_pb2.StartPosition
    start_ago: _duration_pb2.Duration
    def __init__(self, lease: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., max_attempts: _Optional[int] = ..., backoff: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., max_backoff: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., max_open_jobs: _Optional[int] = ..., order_by_key: bool = ..., dead_topic: _Optional[str] = ..., start: _Optional[_Union[_consumer_pb2.StartPosition, _Mapping]] = ..., share_configs: _Optional[_Mapping[str, str]] = ..., start_ago: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., isolation: _Optional[_Union[_common_pb2.Isolation, str]] = ..., max_crashes: _Optional[int] = ..., paused: bool = ..., jitter: bool = ..., hold: bool = ...) -> None: ...

class QueueSummary(_message.Message):
    __slots__ = ["coordinator", "declines_dead_topic", "drops_dead_jobs", "figures", "holds", "idle_workers", "paused", "queue", "topics"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    DECLINES_DEAD_TOPIC_FIELD_NUMBER: _ClassVar[int]
    DROPS_DEAD_JOBS_FIELD_NUMBER: _ClassVar[int]
    FIGURES_FIELD_NUMBER: _ClassVar[int]
    HOLDS_FIELD_NUMBER: _ClassVar[int]
    IDLE_WORKERS_FIELD_NUMBER: _ClassVar[int]
    PAUSED_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    declines_dead_topic: bool
    drops_dead_jobs: bool
    figures: QueueFigures
    holds: bool
    idle_workers: int
    paused: bool
    queue: str
    topics: _containers.RepeatedCompositeFieldContainer[QueueTopic]
    def __init__(self, queue: _Optional[str] = ..., topics: _Optional[_Iterable[_Union[QueueTopic, _Mapping]]] = ..., figures: _Optional[_Union[QueueFigures, _Mapping]] = ..., idle_workers: _Optional[int] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., paused: bool = ..., drops_dead_jobs: bool = ..., holds: bool = ..., declines_dead_topic: bool = ...) -> None: ...

class QueueTopic(_message.Message):
    __slots__ = ["priority", "topic"]
    PRIORITY_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    priority: int
    topic: str
    def __init__(self, topic: _Optional[str] = ..., priority: _Optional[int] = ...) -> None: ...

class QueueWorker(_message.Message):
    __slots__ = ["leased", "name"]
    LEASED_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    leased: int
    name: str
    def __init__(self, name: _Optional[str] = ..., leased: _Optional[int] = ...) -> None: ...

class ReceiptRange(_message.Message):
    __slots__ = ["count", "first"]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    FIRST_FIELD_NUMBER: _ClassVar[int]
    count: int
    first: bytes
    def __init__(self, first: _Optional[bytes] = ..., count: _Optional[int] = ...) -> None: ...

class RefusedReceipt(_message.Message):
    __slots__ = ["problem", "receipt"]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    problem: _common_pb2.Problem
    receipt: bytes
    def __init__(self, receipt: _Optional[bytes] = ..., problem: _Optional[_Union[_common_pb2.Problem, _Mapping]] = ...) -> None: ...

class SeekQueueRequest(_message.Message):
    __slots__ = ["queue", "seeks", "validate_only"]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    SEEKS_FIELD_NUMBER: _ClassVar[int]
    VALIDATE_ONLY_FIELD_NUMBER: _ClassVar[int]
    queue: str
    seeks: _containers.RepeatedCompositeFieldContainer[QueueSeek]
    validate_only: bool
    def __init__(self, queue: _Optional[str] = ..., seeks: _Optional[_Iterable[_Union[QueueSeek, _Mapping]]] = ..., validate_only: bool = ...) -> None: ...

class SeekQueueResponse(_message.Message):
    __slots__ = ["coordinator", "dropped_jobs", "imported_partitions", "positions"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    DROPPED_JOBS_FIELD_NUMBER: _ClassVar[int]
    IMPORTED_PARTITIONS_FIELD_NUMBER: _ClassVar[int]
    POSITIONS_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    dropped_jobs: int
    imported_partitions: int
    positions: _containers.RepeatedCompositeFieldContainer[QueuePosition]
    def __init__(self, positions: _Optional[_Iterable[_Union[QueuePosition, _Mapping]]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ..., dropped_jobs: _Optional[int] = ..., imported_partitions: _Optional[int] = ...) -> None: ...

class SettleRequest(_message.Message):
    __slots__ = ["done", "queue", "settlements"]
    DONE_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    SETTLEMENTS_FIELD_NUMBER: _ClassVar[int]
    done: _containers.RepeatedScalarFieldContainer[bytes]
    queue: str
    settlements: _containers.RepeatedCompositeFieldContainer[Settlement]
    def __init__(self, queue: _Optional[str] = ..., done: _Optional[_Iterable[bytes]] = ..., settlements: _Optional[_Iterable[_Union[Settlement, _Mapping]]] = ...) -> None: ...

class SettleResponse(_message.Message):
    __slots__ = ["coordinator", "refused"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    REFUSED_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    refused: _containers.RepeatedCompositeFieldContainer[RefusedReceipt]
    def __init__(self, refused: _Optional[_Iterable[_Union[RefusedReceipt, _Mapping]]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class Settlement(_message.Message):
    __slots__ = ["crashed", "duration", "outcome", "reason", "receipt"]
    CRASHED_FIELD_NUMBER: _ClassVar[int]
    DURATION_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    crashed: bool
    duration: _duration_pb2.Duration
    outcome: JobOutcome
    reason: str
    receipt: bytes
    def __init__(self, receipt: _Optional[bytes] = ..., outcome: _Optional[_Union[JobOutcome, str]] = ..., duration: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., reason: _Optional[str] = ..., crashed: bool = ...) -> None: ...

class TakeRequest(_message.Message):
    __slots__ = ["done", "lease", "max_bytes", "max_jobs", "max_wait", "queue", "request_id", "settlements", "skip_suspects"]
    DONE_FIELD_NUMBER: _ClassVar[int]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_JOBS_FIELD_NUMBER: _ClassVar[int]
    MAX_WAIT_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SETTLEMENTS_FIELD_NUMBER: _ClassVar[int]
    SKIP_SUSPECTS_FIELD_NUMBER: _ClassVar[int]
    done: _containers.RepeatedScalarFieldContainer[bytes]
    lease: _duration_pb2.Duration
    max_bytes: int
    max_jobs: int
    max_wait: _duration_pb2.Duration
    queue: str
    request_id: bytes
    settlements: _containers.RepeatedCompositeFieldContainer[Settlement]
    skip_suspects: bool
    def __init__(self, queue: _Optional[str] = ..., done: _Optional[_Iterable[bytes]] = ..., settlements: _Optional[_Iterable[_Union[Settlement, _Mapping]]] = ..., max_jobs: _Optional[int] = ..., max_bytes: _Optional[int] = ..., max_wait: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., lease: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., request_id: _Optional[bytes] = ..., skip_suspects: bool = ...) -> None: ...

class TakeResponse(_message.Message):
    __slots__ = ["coordinator", "jobs", "lease", "refused"]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    REFUSED_FIELD_NUMBER: _ClassVar[int]
    coordinator: _common_pb2.Leader
    jobs: _containers.RepeatedCompositeFieldContainer[Job]
    lease: _duration_pb2.Duration
    refused: _containers.RepeatedCompositeFieldContainer[RefusedReceipt]
    def __init__(self, jobs: _Optional[_Iterable[_Union[Job, _Mapping]]] = ..., refused: _Optional[_Iterable[_Union[RefusedReceipt, _Mapping]]] = ..., lease: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class WorkInitial(_message.Message):
    __slots__ = ["client_id", "credit", "lease", "lease_ahead", "max_bytes", "max_hold", "max_range_bytes", "prefetch", "queue", "resume_token"]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    LEASE_AHEAD_FIELD_NUMBER: _ClassVar[int]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_HOLD_FIELD_NUMBER: _ClassVar[int]
    MAX_RANGE_BYTES_FIELD_NUMBER: _ClassVar[int]
    PREFETCH_FIELD_NUMBER: _ClassVar[int]
    QUEUE_FIELD_NUMBER: _ClassVar[int]
    RESUME_TOKEN_FIELD_NUMBER: _ClassVar[int]
    client_id: str
    credit: int
    lease: _duration_pb2.Duration
    lease_ahead: bool
    max_bytes: int
    max_hold: _duration_pb2.Duration
    max_range_bytes: int
    prefetch: int
    queue: str
    resume_token: bytes
    def __init__(self, queue: _Optional[str] = ..., client_id: _Optional[str] = ..., credit: _Optional[int] = ..., max_bytes: _Optional[int] = ..., lease: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., max_hold: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., max_range_bytes: _Optional[int] = ..., resume_token: _Optional[bytes] = ..., lease_ahead: bool = ..., prefetch: _Optional[int] = ...) -> None: ...

class WorkInitialized(_message.Message):
    __slots__ = ["broker_id", "coordinator", "heartbeat_interval", "lease"]
    BROKER_ID_FIELD_NUMBER: _ClassVar[int]
    COORDINATOR_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_INTERVAL_FIELD_NUMBER: _ClassVar[int]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    broker_id: int
    coordinator: _common_pb2.Leader
    heartbeat_interval: _duration_pb2.Duration
    lease: _duration_pb2.Duration
    def __init__(self, broker_id: _Optional[int] = ..., heartbeat_interval: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., lease: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., coordinator: _Optional[_Union[_common_pb2.Leader, _Mapping]] = ...) -> None: ...

class WorkJobs(_message.Message):
    __slots__ = ["jobs"]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    jobs: _containers.RepeatedCompositeFieldContainer[Job]
    def __init__(self, jobs: _Optional[_Iterable[_Union[Job, _Mapping]]] = ...) -> None: ...

class WorkRange(_message.Message):
    __slots__ = ["attempt", "base_offset", "batches", "partition", "receipts", "topic"]
    ATTEMPT_FIELD_NUMBER: _ClassVar[int]
    BASE_OFFSET_FIELD_NUMBER: _ClassVar[int]
    BATCHES_FIELD_NUMBER: _ClassVar[int]
    PARTITION_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    attempt: int
    base_offset: int
    batches: bytes
    partition: int
    receipts: ReceiptRange
    topic: str
    def __init__(self, receipts: _Optional[_Union[ReceiptRange, _Mapping]] = ..., topic: _Optional[str] = ..., partition: _Optional[int] = ..., base_offset: _Optional[int] = ..., attempt: _Optional[int] = ..., batches: _Optional[bytes] = ...) -> None: ...

class WorkRequest(_message.Message):
    __slots__ = ["initial", "update"]
    INITIAL_FIELD_NUMBER: _ClassVar[int]
    UPDATE_FIELD_NUMBER: _ClassVar[int]
    initial: WorkInitial
    update: WorkUpdate
    def __init__(self, initial: _Optional[_Union[WorkInitial, _Mapping]] = ..., update: _Optional[_Union[WorkUpdate, _Mapping]] = ...) -> None: ...

class WorkResponse(_message.Message):
    __slots__ = ["draining", "heartbeat", "initial", "jobs", "ranges", "resume_token", "settled", "throttled"]
    DRAINING_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_FIELD_NUMBER: _ClassVar[int]
    INITIAL_FIELD_NUMBER: _ClassVar[int]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    RANGES_FIELD_NUMBER: _ClassVar[int]
    RESUME_TOKEN_FIELD_NUMBER: _ClassVar[int]
    SETTLED_FIELD_NUMBER: _ClassVar[int]
    THROTTLED_FIELD_NUMBER: _ClassVar[int]
    draining: _producer_pb2.Draining
    heartbeat: _producer_pb2.Heartbeat
    initial: WorkInitialized
    jobs: WorkJobs
    ranges: _containers.RepeatedCompositeFieldContainer[WorkRange]
    resume_token: bytes
    settled: WorkSettled
    throttled: _producer_pb2.Throttled
    def __init__(self, initial: _Optional[_Union[WorkInitialized, _Mapping]] = ..., jobs: _Optional[_Union[WorkJobs, _Mapping]] = ..., settled: _Optional[_Union[WorkSettled, _Mapping]] = ..., heartbeat: _Optional[_Union[_producer_pb2.Heartbeat, _Mapping]] = ..., draining: _Optional[_Union[_producer_pb2.Draining, _Mapping]] = ..., throttled: _Optional[_Union[_producer_pb2.Throttled, _Mapping]] = ..., ranges: _Optional[_Iterable[_Union[WorkRange, _Mapping]]] = ..., resume_token: _Optional[bytes] = ...) -> None: ...

class WorkSettled(_message.Message):
    __slots__ = ["refused", "update_id"]
    REFUSED_FIELD_NUMBER: _ClassVar[int]
    UPDATE_ID_FIELD_NUMBER: _ClassVar[int]
    refused: _containers.RepeatedCompositeFieldContainer[RefusedReceipt]
    update_id: int
    def __init__(self, update_id: _Optional[int] = ..., refused: _Optional[_Iterable[_Union[RefusedReceipt, _Mapping]]] = ...) -> None: ...

class WorkUpdate(_message.Message):
    __slots__ = ["cancel_credit", "credit", "done", "done_ranges", "settlements", "update_id"]
    CANCEL_CREDIT_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    DONE_RANGES_FIELD_NUMBER: _ClassVar[int]
    SETTLEMENTS_FIELD_NUMBER: _ClassVar[int]
    UPDATE_ID_FIELD_NUMBER: _ClassVar[int]
    cancel_credit: bool
    credit: int
    done: _containers.RepeatedScalarFieldContainer[bytes]
    done_ranges: _containers.RepeatedCompositeFieldContainer[ReceiptRange]
    settlements: _containers.RepeatedCompositeFieldContainer[Settlement]
    update_id: int
    def __init__(self, done: _Optional[_Iterable[bytes]] = ..., settlements: _Optional[_Iterable[_Union[Settlement, _Mapping]]] = ..., credit: _Optional[int] = ..., update_id: _Optional[int] = ..., cancel_credit: bool = ..., done_ranges: _Optional[_Iterable[_Union[ReceiptRange, _Mapping]]] = ...) -> None: ...

class JobOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class JobState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
