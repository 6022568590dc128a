package io.weirlog.server.grpc;

import static io.weirlog.metadata.access.Operation.ALTER;
import static io.weirlog.metadata.access.Operation.ALTER_CONFIGS;
import static io.weirlog.metadata.access.Operation.CREATE;
import static io.weirlog.metadata.access.Operation.DELETE;
import static io.weirlog.metadata.access.Operation.DESCRIBE;
import static io.weirlog.metadata.access.Operation.DESCRIBE_CONFIGS;
import static io.weirlog.metadata.access.Operation.READ;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.ResourceType;
import io.weirlog.server.security.RequiredPermission;
import io.weirlog.server.trash.TrashedTopic;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.PartitionRef;
import io.weirlog.v1.PlanServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.SettingsServiceGrpc;
import io.weirlog.v1.TrashServiceGrpc;
import io.weirlog.wire.MirrorMark;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One row for each method that clients may call. Authorization, quotas and the HTTP port all read it, and
/// `docs/reference/rights.md` shows its rights. A node does not start with a method that has no row.
public final class RpcTable {
    private static final String OLDER_REFLECTION = "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";
    private static final String LOGIN = "a login";
    private static final List<RequiredPermission> IDENTITY = List.of(new RequiredPermission.Identity());

    private static final List<Rpc> TABLE = Stream.of(
                    DataRpcs.ROWS.stream(),
                    QueueRights.ROWS.stream(),
                    SchemaRights.ROWS.stream(),
                    topics(),
                    cluster(),
                    balance(),
                    backups(),
                    trash(),
                    plans(),
                    quorum(),
                    recovery(),
                    copiedTransactions(),
                    settings(),
                    access(),
                    selfService(),
                    explanations(),
                    tools())
            .flatMap(Function.identity())
            .toList();

    private static final Map<String, Rpc> BY_METHOD =
            TABLE.stream().collect(Collectors.toUnmodifiableMap(Rpc::method, Function.identity()));

    private RpcTable() {}

    public static Optional<Rpc> row(MethodDescriptor<?, ?> method) {
        return Optional.ofNullable(BY_METHOD.get(method.getFullMethodName()));
    }

    /// Returns whether the method with this full name is served without a login.
    public static boolean isOpen(String method) {
        var row = BY_METHOD.get(method);
        return row != null && row.kind() == Rpc.Kind.OPEN;
    }

    /// Returns whether libraries make this call by themselves, so that it is no part of a program's activity.
    static boolean isBackground(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName()
                .equals(ClusterServiceGrpc.getWatchBrokersMethod().getFullMethodName());
    }

    public static List<Rpc> table() {
        return TABLE;
    }

    private static Stream<Rpc> topics() {
        return Stream.of(
                Rpc.changing(
                        AdminServiceGrpc.getCreateTopicMethod(),
                        "CREATE topic, or CREATE cluster",
                        request -> List.of(new RequiredPermission.Either(
                                RequiredPermission.topic(CREATE, request.getName()),
                                RequiredPermission.cluster(CREATE)))),
                Rpc.monitoring(
                        AdminServiceGrpc.getListTopicsMethod(), LOGIN + "; DESCRIBE topic for each", _ -> identity()),
                Rpc.monitoring(
                        AdminServiceGrpc.getDescribeTopicMethod(),
                        "DESCRIBE topic",
                        request -> List.of(RequiredPermission.topic(DESCRIBE, request.getName()))),
                Rpc.monitoring(AdminServiceGrpc.getListTopicConfigsMethod(), LOGIN, _ -> identity()),
                Rpc.monitoring(
                        AdminServiceGrpc.getMeasureTopicsMethod(),
                        LOGIN + "; DESCRIBE topic for each",
                        _ -> identity()),
                Rpc.changing(
                        AdminServiceGrpc.getDeleteTopicMethod(),
                        "DELETE topic",
                        request -> List.of(RequiredPermission.topic(DELETE, request.getName()))),
                Rpc.changing(
                        AdminServiceGrpc.getAlterTopicMethod(),
                        "ALTER_CONFIGS topic",
                        request -> List.of(RequiredPermission.topic(ALTER_CONFIGS, request.getName()))),
                Rpc.changing(
                        AdminServiceGrpc.getCreatePartitionsMethod(),
                        "ALTER topic",
                        request -> List.of(RequiredPermission.topic(ALTER, request.getName()))),
                cluster(AdminServiceGrpc.getElectLeadersMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(AdminServiceGrpc.getAlterReassignmentsMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(AdminServiceGrpc.getListReassignmentsMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(AdminServiceGrpc.getPlanReassignmentMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                Rpc.monitoring(
                        AdminServiceGrpc.getDescribeReplicasMethod(),
                        "DESCRIBE topic for each",
                        request -> topics(
                                DESCRIBE, request.getPartitionsList().stream().map(PartitionRef::getTopic))),
                Rpc.changing(
                        AdminServiceGrpc.getSkipLostRecordsMethod(),
                        "DELETE topic",
                        request -> topics(DELETE, Stream.of(request.getTopic()))),
                mirror(
                        AdminServiceGrpc.getCutRecordsMethod(),
                        RequiredPermission.topic(Operation.WRITE, MirrorMark.STATE_TOPIC)),
                Rpc.changing(
                        AdminServiceGrpc.getDeleteRecordsMethod(),
                        "DELETE topic for each",
                        request -> topics(
                                DELETE, request.getPartitionsList().stream().map(each -> each.getTopic()))));
    }

    private static Stream<Rpc> cluster() {
        return Stream.of(
                Rpc.monitoring(
                        ClusterServiceGrpc.getDescribeClusterMethod(),
                        LOGIN + "; DESCRIBE topic for each",
                        _ -> identity()),
                Rpc.monitoring(ClusterServiceGrpc.getWatchBrokersMethod(), LOGIN, _ -> identity())
                        .withoutQuota(),
                Rpc.monitoring(
                        ClusterServiceGrpc.getDescribeHistoryMethod(),
                        "DESCRIBE topic or DESCRIBE group, if it names one; sums leave out hidden topics",
                        request -> switch (request.getSubjectCase()) {
                            case TOPIC -> List.of(RequiredPermission.topic(DESCRIBE, request.getTopic()));
                            case GROUP_ID -> List.of(RequiredPermission.group(DESCRIBE, request.getGroupId()));
                            case QUEUE -> List.of(RequiredPermission.group(DESCRIBE, request.getQueue()));
                            case BROKER_ID, SUBJECT_NOT_SET -> identity();
                        }),
                Rpc.monitoring(
                        ClusterServiceGrpc.getListGroupLagsMethod(),
                        LOGIN + "; DESCRIBE group and DESCRIBE topic for each",
                        _ -> identity()),
                cluster(ClusterServiceGrpc.getCheckHealthMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(ClusterServiceGrpc.getCheckStopMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(ClusterServiceGrpc.getListDirectoriesMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(ClusterServiceGrpc.getDescribeArchiveMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(ClusterServiceGrpc.getListClientsMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                mirror(
                        ClusterServiceGrpc.getAlterSiteMethod(),
                        RequiredPermission.topic(Operation.WRITE, MirrorMark.STATE_TOPIC)),
                mirror(
                        ClusterServiceGrpc.getReportSiteMethod(),
                        new RequiredPermission.Either(
                                RequiredPermission.topic(Operation.WRITE, MirrorMark.STATE_TOPIC),
                                RequiredPermission.cluster(Operation.CLUSTER_ACTION))),
                cluster(ClusterServiceGrpc.getScrubTopicMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(ClusterServiceGrpc.getRepairArchiveMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(ClusterServiceGrpc.getDrainBrokerMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(ClusterServiceGrpc.getAlterCordonMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(ClusterServiceGrpc.getAlterReplicaDirectoriesMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(ClusterServiceGrpc.getUnregisterBrokerMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(ClusterServiceGrpc.getUpgradeClusterMethod(), Rpc.Kind.CHANGING, ALTER));
    }

    private static Rpc mirror(MethodDescriptor<? extends Message, ?> method, RequiredPermission ofMirror) {
        return Rpc.changing(
                        method,
                        "ALTER cluster; a mirror's own rights do too",
                        _ -> List.of(new RequiredPermission.Either(RequiredPermission.cluster(ALTER), ofMirror)))
                .withoutHttp();
    }

    /// A mirror repeats these calls every few seconds, so they are not recorded as changes.
    private static Stream<Rpc> copiedTransactions() {
        return Stream.of(
                ofMirror(MirrorServiceGrpc.getSnapshotCommitsMethod(), READ),
                ofMirror(MirrorServiceGrpc.getSettleCopiesMethod(), Operation.WRITE),
                ofMirror(MirrorServiceGrpc.getDescribeCopyMethod(), Operation.WRITE));
    }

    private static Rpc ofMirror(MethodDescriptor<? extends Message, ?> method, Operation onState) {
        var need = new RequiredPermission.Either(
                RequiredPermission.cluster(ALTER), RequiredPermission.topic(onState, MirrorMark.STATE_TOPIC));
        return Rpc.reading(method, "ALTER cluster; a mirror's own rights do too", _ -> List.of(need))
                .withoutHttp();
    }

    private static Stream<Rpc> balance() {
        return Stream.of(
                cluster(BalanceServiceGrpc.getPlanRebalanceMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(BalanceServiceGrpc.getStartRebalanceMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(BalanceServiceGrpc.getAlterRebalanceMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(BalanceServiceGrpc.getDescribeRebalanceMethod(), Rpc.Kind.MONITORING, DESCRIBE));
    }

    /// All these calls need ALTER, because a backup shows the names of all topics, and a restore adds users and rules.
    private static Stream<Rpc> backups() {
        return Stream.of(
                cluster(BackupServiceGrpc.getListBackupsMethod(), Rpc.Kind.READING, ALTER),
                cluster(BackupServiceGrpc.getFlushArchiveMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(BackupServiceGrpc.getResumeArchiveMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(BackupServiceGrpc.getReleaseBackupMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(BackupServiceGrpc.getRestoreMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(BackupServiceGrpc.getAdoptBackupMethod(), Rpc.Kind.CHANGING, ALTER));
    }

    /// The service checks the rights that depend on the entry which a restore takes.
    private static Stream<Rpc> trash() {
        return Stream.of(
                Rpc.monitoring(
                        TrashServiceGrpc.getListTrashMethod(), LOGIN + "; DESCRIBE topic for each", _ -> identity()),
                Rpc.of(
                        TrashServiceGrpc.getRestoreTrashMethod(),
                        Rpc.Kind.CHANGING,
                        "READ topic and DELETE topic; the right to create the new topic; for each further change, its own right",
                        (request, image) -> {
                            var name = TrashedTopic.nameOf(image, request.getTopic());
                            return List.of(
                                    RequiredPermission.topic(READ, name), RequiredPermission.topic(DELETE, name));
                        }),
                Rpc.of(
                        TrashServiceGrpc.getEmptyTrashMethod(),
                        Rpc.Kind.CHANGING,
                        "DELETE topic for each",
                        (request, image) -> List.of(
                                request.hasAll()
                                        ? new RequiredPermission.Some(DELETE, ResourceType.TOPIC)
                                        : RequiredPermission.topic(
                                                DELETE, TrashedTopic.nameOf(image, request.getTopic())))));
    }

    /// The planned call passes its own row too, which checks its rights and records it in the audit trail.
    private static Stream<Rpc> plans() {
        var words = LOGIN + "; the rights of the planned call";
        return Stream.of(
                Rpc.reading(PlanServiceGrpc.getPlanChangeMethod(), words, _ -> identity()),
                Rpc.writing(PlanServiceGrpc.getConfirmChangeMethod(), words, _ -> identity()));
    }

    private static Stream<Rpc> quorum() {
        return Stream.of(
                cluster(QuorumServiceGrpc.getDescribeQuorumMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(QuorumServiceGrpc.getAddControllerMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(QuorumServiceGrpc.getRemoveControllerMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(QuorumServiceGrpc.getHashMetadataMethod(), Rpc.Kind.READING, DESCRIBE),
                // An export needs ALTER, because it contains the password verifiers.
                cluster(QuorumServiceGrpc.getExportMetadataMethod(), Rpc.Kind.CHANGING, ALTER));
    }

    private static Stream<Rpc> recovery() {
        return Stream.of(
                cluster(RecoveryServiceGrpc.getDescribeRecoveryMethod(), Rpc.Kind.MONITORING, DESCRIBE),
                cluster(RecoveryServiceGrpc.getContinueRecoveryMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(RecoveryServiceGrpc.getChooseLogMethod(), Rpc.Kind.CHANGING, ALTER),
                cluster(RecoveryServiceGrpc.getEndRecoveryMethod(), Rpc.Kind.CHANGING, ALTER));
    }

    private static Stream<Rpc> settings() {
        return Stream.of(
                cluster(SettingsServiceGrpc.getDescribeSettingsMethod(), Rpc.Kind.MONITORING, DESCRIBE_CONFIGS),
                cluster(SettingsServiceGrpc.getAlterSettingsMethod(), Rpc.Kind.CHANGING, ALTER_CONFIGS));
    }

    /// No quota applies, so that a client who has set its own quota too low can still change it.
    private static Stream<Rpc> access() {
        return Stream.of(
                        open(AccessServiceGrpc.getLoginMethod()),
                        cluster(AccessServiceGrpc.getCreateUserMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getAlterUserMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getDeleteUserMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getListUsersMethod(), Rpc.Kind.READING, DESCRIBE),
                        cluster(AccessServiceGrpc.getCreateTokenMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getRevokeTokenMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getListTokensMethod(), Rpc.Kind.READING, DESCRIBE),
                        cluster(AccessServiceGrpc.getAlterRulesMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getListRulesMethod(), Rpc.Kind.READING, DESCRIBE),
                        cluster(AccessServiceGrpc.getExplainAccessMethod(), Rpc.Kind.READING, DESCRIBE),
                        cluster(AccessServiceGrpc.getCreateRoleMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getDeleteRoleMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getListRolesMethod(), Rpc.Kind.READING, DESCRIBE),
                        cluster(AccessServiceGrpc.getGrantRoleMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getRevokeRoleMethod(), Rpc.Kind.CHANGING, ALTER),
                        cluster(AccessServiceGrpc.getListRoleGrantsMethod(), Rpc.Kind.READING, DESCRIBE),
                        cluster(AccessServiceGrpc.getAlterQuotaMethod(), Rpc.Kind.CHANGING, ALTER_CONFIGS),
                        cluster(AccessServiceGrpc.getAlterCapacityQuotaMethod(), Rpc.Kind.CHANGING, ALTER_CONFIGS),
                        cluster(AccessServiceGrpc.getListCapacityQuotasMethod(), Rpc.Kind.READING, DESCRIBE_CONFIGS),
                        cluster(AccessServiceGrpc.getListQuotasMethod(), Rpc.Kind.READING, DESCRIBE_CONFIGS),
                        Rpc.reading(
                                AccessServiceGrpc.getExportAccessMethod(),
                                "DESCRIBE cluster, DESCRIBE_CONFIGS cluster",
                                _ -> List.of(
                                        RequiredPermission.cluster(DESCRIBE),
                                        RequiredPermission.cluster(DESCRIBE_CONFIGS))),
                        Rpc.changing(
                                        AccessServiceGrpc.getImportAccessMethod(),
                                        "ALTER cluster, ALTER_CONFIGS cluster",
                                        _ -> List.of(
                                                RequiredPermission.cluster(ALTER),
                                                RequiredPermission.cluster(ALTER_CONFIGS)))
                                .withoutHttp())
                .map(Rpc::withoutQuota);
    }

    /// The service checks how the caller has logged in. Quotas apply, because every user may call these.
    private static Stream<Rpc> selfService() {
        return Stream.of(
                Rpc.monitoring(AccessServiceGrpc.getWhoAmIMethod(), LOGIN, _ -> identity()),
                Rpc.changing(AccessServiceGrpc.getChangeOwnPasswordMethod(), LOGIN + " by password", _ -> identity()),
                Rpc.changing(AccessServiceGrpc.getCreateOwnTokenMethod(), LOGIN + " by password", _ -> identity()),
                Rpc.changing(AccessServiceGrpc.getRevokeOwnTokenMethod(), LOGIN, _ -> identity()),
                Rpc.reading(AccessServiceGrpc.getListOwnTokensMethod(), LOGIN, _ -> identity()));
    }

    private static Stream<Rpc> explanations() {
        return Stream.of(Rpc.reading(
                        ExplainServiceGrpc.getExplainMethod(),
                        "DESCRIBE cluster; of one topic, group or transactional id, DESCRIBE that",
                        request -> List.of(
                                switch (request.getSubjectCase()) {
                                    case TOPIC -> RequiredPermission.topic(DESCRIBE, request.getTopic());
                                    case PARTITION ->
                                        RequiredPermission.topic(
                                                DESCRIBE, request.getPartition().getTopic());
                                    case APPEND ->
                                        RequiredPermission.topic(
                                                DESCRIBE, request.getAppend().getTopic());
                                    case QUEUE -> RequiredPermission.group(DESCRIBE, request.getQueue());
                                    case GROUP_ID -> RequiredPermission.group(DESCRIBE, request.getGroupId());
                                    case TRANSACTIONAL_ID ->
                                        RequiredPermission.transactionalId(DESCRIBE, request.getTransactionalId());
                                    case CLUSTER, BROKER_ID, USER, SUBJECT_NOT_SET ->
                                        RequiredPermission.cluster(DESCRIBE);
                                }))
                .withoutHttp());
    }

    /// gRPC's own probes and reflection. No quota slows them: a node that answers a probe late is taken for dead.
    private static Stream<Rpc> tools() {
        var reflection = ServerReflectionGrpc.getServerReflectionInfoMethod();
        var older = reflection.toBuilder().setFullMethodName(OLDER_REFLECTION).build();
        return Stream.of(
                        open(HealthGrpc.getCheckMethod()),
                        open(HealthGrpc.getWatchMethod()),
                        Rpc.reading(reflection, LOGIN, _ -> identity()),
                        Rpc.reading(older, LOGIN, _ -> identity()))
                .map(row -> row.withoutHttp().withoutQuota());
    }

    private static Rpc open(MethodDescriptor<? extends Message, ?> method) {
        return Rpc.of(method, Rpc.Kind.OPEN, "nothing", (_, _) -> List.of());
    }

    private static Rpc cluster(MethodDescriptor<? extends Message, ?> method, Rpc.Kind kind, Operation operation) {
        return Rpc.of(method, kind, operation + " cluster", (_, _) -> List.of(RequiredPermission.cluster(operation)));
    }

    static List<RequiredPermission> identity() {
        return IDENTITY;
    }

    /// Returns one permission per distinct topic. A request without topics still requires a login.
    static List<RequiredPermission> topics(Operation operation, Stream<String> names) {
        var needs = names.distinct()
                .<RequiredPermission>map(name -> RequiredPermission.topic(operation, name))
                .toList();
        return needs.isEmpty() ? identity() : needs;
    }

    @SafeVarargs
    static List<RequiredPermission> all(List<RequiredPermission>... needs) {
        var all = new LinkedHashSet<RequiredPermission>();
        for (var some : needs) {
            all.addAll(some);
        }
        return List.copyOf(all);
    }
}
