from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

ACL_OPERATION_ALL: AclOperation
ACL_OPERATION_ALTER: AclOperation
ACL_OPERATION_ALTER_CONFIGS: AclOperation
ACL_OPERATION_CLUSTER_ACTION: AclOperation
ACL_OPERATION_CREATE: AclOperation
ACL_OPERATION_DELETE: AclOperation
ACL_OPERATION_DESCRIBE: AclOperation
ACL_OPERATION_DESCRIBE_CONFIGS: AclOperation
ACL_OPERATION_IDEMPOTENT_WRITE: AclOperation
ACL_OPERATION_READ: AclOperation
ACL_OPERATION_UNSPECIFIED: AclOperation
ACL_OPERATION_WRITE: AclOperation
ACL_RESOURCE_TYPE_CLUSTER: AclResourceType
ACL_RESOURCE_TYPE_GROUP: AclResourceType
ACL_RESOURCE_TYPE_TOPIC: AclResourceType
ACL_RESOURCE_TYPE_TRANSACTIONAL_ID: AclResourceType
ACL_RESOURCE_TYPE_UNSPECIFIED: AclResourceType
DESCRIPTOR: _descriptor.FileDescriptor
PASSWORD_MECHANISM_SCRAM_SHA_256: PasswordMechanism
PASSWORD_MECHANISM_SCRAM_SHA_512: PasswordMechanism
PASSWORD_MECHANISM_UNSPECIFIED: PasswordMechanism

class AclResource(_message.Message):
    __slots__ = ["name", "type"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    name: str
    type: AclResourceType
    def __init__(self, type: _Optional[_Union[AclResourceType, str]] = ..., name: _Optional[str] = ...) -> None: ...

class AclRule(_message.Message):
    __slots__ = ["deny", "host", "operation", "prefix", "principal", "resource", "resource_type", "role"]
    DENY_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    OPERATION_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    RESOURCE_FIELD_NUMBER: _ClassVar[int]
    RESOURCE_TYPE_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    deny: bool
    host: str
    operation: AclOperation
    prefix: bool
    principal: str
    resource: str
    resource_type: AclResourceType
    role: str
    def __init__(self, resource_type: _Optional[_Union[AclResourceType, str]] = ..., resource: _Optional[str] = ..., prefix: bool = ..., principal: _Optional[str] = ..., host: _Optional[str] = ..., operation: _Optional[_Union[AclOperation, str]] = ..., deny: bool = ..., role: _Optional[str] = ...) -> None: ...

class AllowedOperations(_message.Message):
    __slots__ = ["operations", "some_hidden"]
    OPERATIONS_FIELD_NUMBER: _ClassVar[int]
    SOME_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    operations: _containers.RepeatedScalarFieldContainer[AclOperation]
    some_hidden: bool
    def __init__(self, operations: _Optional[_Iterable[_Union[AclOperation, str]]] = ..., some_hidden: bool = ...) -> None: ...

class AlterCapacityQuotaRequest(_message.Message):
    __slots__ = ["delete_limits", "owner", "request_id", "set_limits", "subject"]
    class SetLimitsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    DELETE_LIMITS_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SET_LIMITS_FIELD_NUMBER: _ClassVar[int]
    SUBJECT_FIELD_NUMBER: _ClassVar[int]
    delete_limits: _containers.RepeatedScalarFieldContainer[str]
    owner: str
    request_id: bytes
    set_limits: _containers.ScalarMap[str, int]
    subject: CapacitySubject
    def __init__(self, subject: _Optional[_Union[CapacitySubject, _Mapping]] = ..., set_limits: _Optional[_Mapping[str, int]] = ..., delete_limits: _Optional[_Iterable[str]] = ..., owner: _Optional[str] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class AlterCapacityQuotaResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class AlterQuotaRequest(_message.Message):
    __slots__ = ["delete_limits", "request_id", "set_limits", "subject"]
    class SetLimitsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: float
        def __init__(self, key: _Optional[str] = ..., value: _Optional[float] = ...) -> None: ...
    DELETE_LIMITS_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SET_LIMITS_FIELD_NUMBER: _ClassVar[int]
    SUBJECT_FIELD_NUMBER: _ClassVar[int]
    delete_limits: _containers.RepeatedScalarFieldContainer[str]
    request_id: bytes
    set_limits: _containers.ScalarMap[str, float]
    subject: QuotaSubject
    def __init__(self, subject: _Optional[_Union[QuotaSubject, _Mapping]] = ..., set_limits: _Optional[_Mapping[str, float]] = ..., delete_limits: _Optional[_Iterable[str]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class AlterQuotaResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class AlterRulesRequest(_message.Message):
    __slots__ = ["add", "force", "lenient", "remove", "request_id"]
    ADD_FIELD_NUMBER: _ClassVar[int]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    LENIENT_FIELD_NUMBER: _ClassVar[int]
    REMOVE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    add: _containers.RepeatedCompositeFieldContainer[AclRule]
    force: bool
    lenient: bool
    remove: _containers.RepeatedCompositeFieldContainer[AclRule]
    request_id: bytes
    def __init__(self, remove: _Optional[_Iterable[_Union[AclRule, _Mapping]]] = ..., add: _Optional[_Iterable[_Union[AclRule, _Mapping]]] = ..., force: bool = ..., request_id: _Optional[bytes] = ..., lenient: bool = ...) -> None: ...

class AlterRulesResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class AlterUserRequest(_message.Message):
    __slots__ = ["kept_mechanisms", "name", "request_id", "verifiers"]
    KEPT_MECHANISMS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VERIFIERS_FIELD_NUMBER: _ClassVar[int]
    kept_mechanisms: _containers.RepeatedScalarFieldContainer[PasswordMechanism]
    name: str
    request_id: bytes
    verifiers: _containers.RepeatedCompositeFieldContainer[PasswordVerifier]
    def __init__(self, name: _Optional[str] = ..., verifiers: _Optional[_Iterable[_Union[PasswordVerifier, _Mapping]]] = ..., request_id: _Optional[bytes] = ..., kept_mechanisms: _Optional[_Iterable[_Union[PasswordMechanism, str]]] = ...) -> None: ...

class AlterUserResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class CapacityQuota(_message.Message):
    __slots__ = ["limits", "owner", "subject", "used"]
    class LimitsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    class UsedEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    SUBJECT_FIELD_NUMBER: _ClassVar[int]
    USED_FIELD_NUMBER: _ClassVar[int]
    limits: _containers.ScalarMap[str, int]
    owner: str
    subject: CapacitySubject
    used: _containers.ScalarMap[str, int]
    def __init__(self, subject: _Optional[_Union[CapacitySubject, _Mapping]] = ..., limits: _Optional[_Mapping[str, int]] = ..., used: _Optional[_Mapping[str, int]] = ..., owner: _Optional[str] = ...) -> None: ...

class CapacitySubject(_message.Message):
    __slots__ = ["default_user", "topic_prefix", "user"]
    DEFAULT_USER_FIELD_NUMBER: _ClassVar[int]
    TOPIC_PREFIX_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    default_user: bool
    topic_prefix: str
    user: str
    def __init__(self, user: _Optional[str] = ..., default_user: bool = ..., topic_prefix: _Optional[str] = ...) -> None: ...

class ChangeOwnPasswordRequest(_message.Message):
    __slots__ = ["request_id", "verifiers"]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VERIFIERS_FIELD_NUMBER: _ClassVar[int]
    request_id: bytes
    verifiers: _containers.RepeatedCompositeFieldContainer[PasswordVerifier]
    def __init__(self, verifiers: _Optional[_Iterable[_Union[PasswordVerifier, _Mapping]]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class ChangeOwnPasswordResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class CreateOwnTokenRequest(_message.Message):
    __slots__ = ["description", "lifetime", "request_id", "sha256"]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    LIFETIME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SHA256_FIELD_NUMBER: _ClassVar[int]
    description: str
    lifetime: _duration_pb2.Duration
    request_id: bytes
    sha256: bytes
    def __init__(self, sha256: _Optional[bytes] = ..., lifetime: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., description: _Optional[str] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class CreateOwnTokenResponse(_message.Message):
    __slots__ = ["metadata_index", "token"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    token: TokenSummary
    def __init__(self, token: _Optional[_Union[TokenSummary, _Mapping]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class CreateRoleRequest(_message.Message):
    __slots__ = ["name", "request_id"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    name: str
    request_id: bytes
    def __init__(self, name: _Optional[str] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class CreateRoleResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class CreateTokenRequest(_message.Message):
    __slots__ = ["description", "lifetime", "request_id", "sha256", "user"]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    LIFETIME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SHA256_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    description: str
    lifetime: _duration_pb2.Duration
    request_id: bytes
    sha256: bytes
    user: str
    def __init__(self, user: _Optional[str] = ..., sha256: _Optional[bytes] = ..., lifetime: _Optional[_Union[_duration_pb2.Duration, _Mapping]] = ..., description: _Optional[str] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class CreateTokenResponse(_message.Message):
    __slots__ = ["metadata_index", "token"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    token: TokenSummary
    def __init__(self, token: _Optional[_Union[TokenSummary, _Mapping]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class CreateUserRequest(_message.Message):
    __slots__ = ["name", "request_id", "verifiers"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VERIFIERS_FIELD_NUMBER: _ClassVar[int]
    name: str
    request_id: bytes
    verifiers: _containers.RepeatedCompositeFieldContainer[PasswordVerifier]
    def __init__(self, name: _Optional[str] = ..., verifiers: _Optional[_Iterable[_Union[PasswordVerifier, _Mapping]]] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class CreateUserResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class DeleteRoleRequest(_message.Message):
    __slots__ = ["force", "name", "request_id"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    force: bool
    name: str
    request_id: bytes
    def __init__(self, name: _Optional[str] = ..., force: bool = ..., request_id: _Optional[bytes] = ...) -> None: ...

class DeleteRoleResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class DeleteUserRequest(_message.Message):
    __slots__ = ["force", "name", "request_id"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    force: bool
    name: str
    request_id: bytes
    def __init__(self, name: _Optional[str] = ..., request_id: _Optional[bytes] = ..., force: bool = ...) -> None: ...

class DeleteUserResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class ExplainAccessRequest(_message.Message):
    __slots__ = ["claimed_roles", "host", "operation", "principal", "resource", "resource_type"]
    CLAIMED_ROLES_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    OPERATION_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    RESOURCE_FIELD_NUMBER: _ClassVar[int]
    RESOURCE_TYPE_FIELD_NUMBER: _ClassVar[int]
    claimed_roles: _containers.RepeatedScalarFieldContainer[str]
    host: str
    operation: AclOperation
    principal: str
    resource: str
    resource_type: AclResourceType
    def __init__(self, principal: _Optional[str] = ..., host: _Optional[str] = ..., operation: _Optional[_Union[AclOperation, str]] = ..., resource_type: _Optional[_Union[AclResourceType, str]] = ..., resource: _Optional[str] = ..., claimed_roles: _Optional[_Iterable[str]] = ...) -> None: ...

class ExplainAccessResponse(_message.Message):
    __slots__ = ["allowed", "decided_by", "denials", "elsewhere", "metadata_index", "missing"]
    ALLOWED_FIELD_NUMBER: _ClassVar[int]
    DECIDED_BY_FIELD_NUMBER: _ClassVar[int]
    DENIALS_FIELD_NUMBER: _ClassVar[int]
    ELSEWHERE_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    MISSING_FIELD_NUMBER: _ClassVar[int]
    allowed: bool
    decided_by: AclRule
    denials: _containers.RepeatedCompositeFieldContainer[AclRule]
    elsewhere: _containers.RepeatedCompositeFieldContainer[AclRule]
    metadata_index: int
    missing: AclRule
    def __init__(self, allowed: bool = ..., decided_by: _Optional[_Union[AclRule, _Mapping]] = ..., denials: _Optional[_Iterable[_Union[AclRule, _Mapping]]] = ..., missing: _Optional[_Union[AclRule, _Mapping]] = ..., elsewhere: _Optional[_Iterable[_Union[AclRule, _Mapping]]] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ExportAccessRequest(_message.Message):
    __slots__ = ["known_version", "min_metadata_index"]
    KNOWN_VERSION_FIELD_NUMBER: _ClassVar[int]
    MIN_METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    known_version: str
    min_metadata_index: int
    def __init__(self, known_version: _Optional[str] = ..., min_metadata_index: _Optional[int] = ...) -> None: ...

class ExportAccessResponse(_message.Message):
    __slots__ = ["entries", "version", "with_logins"]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WITH_LOGINS_FIELD_NUMBER: _ClassVar[int]
    entries: _containers.RepeatedScalarFieldContainer[bytes]
    version: str
    with_logins: bool
    def __init__(self, version: _Optional[str] = ..., with_logins: bool = ..., entries: _Optional[_Iterable[bytes]] = ...) -> None: ...

class GrantRoleRequest(_message.Message):
    __slots__ = ["force", "request_id", "role", "user"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    force: bool
    request_id: bytes
    role: str
    user: str
    def __init__(self, role: _Optional[str] = ..., user: _Optional[str] = ..., force: bool = ..., request_id: _Optional[bytes] = ...) -> None: ...

class GrantRoleResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class ImportAccessRequest(_message.Message):
    __slots__ = ["changes", "request_id"]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    changes: bytes
    request_id: bytes
    def __init__(self, changes: _Optional[bytes] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class ImportAccessResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class ListCapacityQuotasRequest(_message.Message):
    __slots__ = ["page_size", "page_token"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListCapacityQuotasResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "quotas"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    QUOTAS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    quotas: _containers.RepeatedCompositeFieldContainer[CapacityQuota]
    def __init__(self, quotas: _Optional[_Iterable[_Union[CapacityQuota, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListOwnTokensRequest(_message.Message):
    __slots__ = ["page_size", "page_token"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListOwnTokensResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "tokens"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    TOKENS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    tokens: _containers.RepeatedCompositeFieldContainer[TokenSummary]
    def __init__(self, tokens: _Optional[_Iterable[_Union[TokenSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListQuotasRequest(_message.Message):
    __slots__ = ["page_size", "page_token"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListQuotasResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "quotas"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    QUOTAS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    quotas: _containers.RepeatedCompositeFieldContainer[SubjectQuota]
    def __init__(self, quotas: _Optional[_Iterable[_Union[SubjectQuota, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListRoleGrantsRequest(_message.Message):
    __slots__ = ["page_size", "page_token", "role", "user"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    role: str
    user: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., role: _Optional[str] = ..., user: _Optional[str] = ...) -> None: ...

class ListRoleGrantsResponse(_message.Message):
    __slots__ = ["grants", "metadata_index", "next_page_token"]
    GRANTS_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    grants: _containers.RepeatedCompositeFieldContainer[RoleGrant]
    metadata_index: int
    next_page_token: str
    def __init__(self, grants: _Optional[_Iterable[_Union[RoleGrant, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListRolesRequest(_message.Message):
    __slots__ = ["page_size", "page_token"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListRolesResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "roles"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    ROLES_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    roles: _containers.RepeatedCompositeFieldContainer[RoleSummary]
    def __init__(self, roles: _Optional[_Iterable[_Union[RoleSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListRulesRequest(_message.Message):
    __slots__ = ["page_size", "page_token", "principal", "role"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    principal: str
    role: str
    def __init__(self, principal: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., role: _Optional[str] = ...) -> None: ...

class ListRulesResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "rules"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    RULES_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    rules: _containers.RepeatedCompositeFieldContainer[AclRule]
    def __init__(self, rules: _Optional[_Iterable[_Union[AclRule, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListTokensRequest(_message.Message):
    __slots__ = ["page_size", "page_token"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListTokensResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "tokens"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    TOKENS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    tokens: _containers.RepeatedCompositeFieldContainer[TokenSummary]
    def __init__(self, tokens: _Optional[_Iterable[_Union[TokenSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class ListUsersRequest(_message.Message):
    __slots__ = ["page_size", "page_token"]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListUsersResponse(_message.Message):
    __slots__ = ["metadata_index", "next_page_token", "users"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    USERS_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    next_page_token: str
    users: _containers.RepeatedCompositeFieldContainer[UserSummary]
    def __init__(self, users: _Optional[_Iterable[_Union[UserSummary, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., metadata_index: _Optional[int] = ...) -> None: ...

class LoginRequest(_message.Message):
    __slots__ = ["mechanism", "message", "proves_password"]
    MECHANISM_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    PROVES_PASSWORD_FIELD_NUMBER: _ClassVar[int]
    mechanism: PasswordMechanism
    message: bytes
    proves_password: bool
    def __init__(self, mechanism: _Optional[_Union[PasswordMechanism, str]] = ..., message: _Optional[bytes] = ..., proves_password: bool = ...) -> None: ...

class LoginResponse(_message.Message):
    __slots__ = ["expire_time", "message", "token"]
    EXPIRE_TIME_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    expire_time: _timestamp_pb2.Timestamp
    message: bytes
    token: str
    def __init__(self, message: _Optional[bytes] = ..., token: _Optional[str] = ..., expire_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class PasswordTime(_message.Message):
    __slots__ = ["mechanism", "set_time"]
    MECHANISM_FIELD_NUMBER: _ClassVar[int]
    SET_TIME_FIELD_NUMBER: _ClassVar[int]
    mechanism: PasswordMechanism
    set_time: _timestamp_pb2.Timestamp
    def __init__(self, mechanism: _Optional[_Union[PasswordMechanism, str]] = ..., set_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class PasswordVerifier(_message.Message):
    __slots__ = ["iterations", "mechanism", "salt", "server_key", "stored_key"]
    ITERATIONS_FIELD_NUMBER: _ClassVar[int]
    MECHANISM_FIELD_NUMBER: _ClassVar[int]
    SALT_FIELD_NUMBER: _ClassVar[int]
    SERVER_KEY_FIELD_NUMBER: _ClassVar[int]
    STORED_KEY_FIELD_NUMBER: _ClassVar[int]
    iterations: int
    mechanism: PasswordMechanism
    salt: bytes
    server_key: bytes
    stored_key: bytes
    def __init__(self, mechanism: _Optional[_Union[PasswordMechanism, str]] = ..., salt: _Optional[bytes] = ..., iterations: _Optional[int] = ..., stored_key: _Optional[bytes] = ..., server_key: _Optional[bytes] = ...) -> None: ...

class QuotaSubject(_message.Message):
    __slots__ = ["client_id", "default_client_id", "default_user", "user"]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    DEFAULT_CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    DEFAULT_USER_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    client_id: str
    default_client_id: bool
    default_user: bool
    user: str
    def __init__(self, user: _Optional[str] = ..., default_user: bool = ..., client_id: _Optional[str] = ..., default_client_id: bool = ...) -> None: ...

class RevokeOwnTokenRequest(_message.Message):
    __slots__ = ["id", "request_id"]
    ID_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    id: str
    request_id: bytes
    def __init__(self, id: _Optional[str] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class RevokeOwnTokenResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class RevokeRoleRequest(_message.Message):
    __slots__ = ["force", "request_id", "role", "user"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    force: bool
    request_id: bytes
    role: str
    user: str
    def __init__(self, role: _Optional[str] = ..., user: _Optional[str] = ..., force: bool = ..., request_id: _Optional[bytes] = ...) -> None: ...

class RevokeRoleResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class RevokeTokenRequest(_message.Message):
    __slots__ = ["id", "request_id"]
    ID_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    id: str
    request_id: bytes
    def __init__(self, id: _Optional[str] = ..., request_id: _Optional[bytes] = ...) -> None: ...

class RevokeTokenResponse(_message.Message):
    __slots__ = ["metadata_index"]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    metadata_index: int
    def __init__(self, metadata_index: _Optional[int] = ...) -> None: ...

class RoleGrant(_message.Message):
    __slots__ = ["role", "user"]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    role: str
    user: str
    def __init__(self, role: _Optional[str] = ..., user: _Optional[str] = ...) -> None: ...

class RoleSummary(_message.Message):
    __slots__ = ["name", "rule_count", "user_count"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    RULE_COUNT_FIELD_NUMBER: _ClassVar[int]
    USER_COUNT_FIELD_NUMBER: _ClassVar[int]
    name: str
    rule_count: int
    user_count: int
    def __init__(self, name: _Optional[str] = ..., user_count: _Optional[int] = ..., rule_count: _Optional[int] = ...) -> None: ...

class SubjectQuota(_message.Message):
    __slots__ = ["limits", "subject"]
    class LimitsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: float
        def __init__(self, key: _Optional[str] = ..., value: _Optional[float] = ...) -> None: ...
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    SUBJECT_FIELD_NUMBER: _ClassVar[int]
    limits: _containers.ScalarMap[str, float]
    subject: QuotaSubject
    def __init__(self, subject: _Optional[_Union[QuotaSubject, _Mapping]] = ..., limits: _Optional[_Mapping[str, float]] = ...) -> None: ...

class TokenSummary(_message.Message):
    __slots__ = ["description", "expire_time", "id", "user"]
    DESCRIPTION_FIELD_NUMBER: _ClassVar[int]
    EXPIRE_TIME_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    description: str
    expire_time: _timestamp_pb2.Timestamp
    id: str
    user: str
    def __init__(self, id: _Optional[str] = ..., user: _Optional[str] = ..., expire_time: _Optional[_Union[_timestamp_pb2.Timestamp, _Mapping]] = ..., description: _Optional[str] = ...) -> None: ...

class UserSummary(_message.Message):
    __slots__ = ["mechanisms", "name", "password_times"]
    MECHANISMS_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PASSWORD_TIMES_FIELD_NUMBER: _ClassVar[int]
    mechanisms: _containers.RepeatedScalarFieldContainer[PasswordMechanism]
    name: str
    password_times: _containers.RepeatedCompositeFieldContainer[PasswordTime]
    def __init__(self, name: _Optional[str] = ..., mechanisms: _Optional[_Iterable[_Union[PasswordMechanism, str]]] = ..., password_times: _Optional[_Iterable[_Union[PasswordTime, _Mapping]]] = ...) -> None: ...

class WhoAmIRequest(_message.Message):
    __slots__ = ["resources"]
    RESOURCES_FIELD_NUMBER: _ClassVar[int]
    resources: _containers.RepeatedCompositeFieldContainer[AclResource]
    def __init__(self, resources: _Optional[_Iterable[_Union[AclResource, _Mapping]]] = ...) -> None: ...

class WhoAmIResponse(_message.Message):
    __slots__ = ["allowed", "metadata_index", "roles", "super_user", "user"]
    ALLOWED_FIELD_NUMBER: _ClassVar[int]
    METADATA_INDEX_FIELD_NUMBER: _ClassVar[int]
    ROLES_FIELD_NUMBER: _ClassVar[int]
    SUPER_USER_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    allowed: _containers.RepeatedCompositeFieldContainer[AllowedOperations]
    metadata_index: int
    roles: _containers.RepeatedScalarFieldContainer[str]
    super_user: bool
    user: str
    def __init__(self, user: _Optional[str] = ..., roles: _Optional[_Iterable[str]] = ..., super_user: bool = ..., metadata_index: _Optional[int] = ..., allowed: _Optional[_Iterable[_Union[AllowedOperations, _Mapping]]] = ...) -> None: ...

class PasswordMechanism(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class AclResourceType(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class AclOperation(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
