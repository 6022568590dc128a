package io.weirlog.mirror.rights;

import com.google.common.collect.Lists;
import io.grpc.Status;
import io.weirlog.metadata.codec.AccessCodec;
import io.weirlog.metadata.command.AccessRequest;
import io.weirlog.metadata.core.Feature;
import io.weirlog.mirror.core.AccessReport;
import io.weirlog.mirror.site.Site;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ImportAccessRequest;
import io.weirlog.v1.SiteRole;
import io.weirlog.v1.WhoAmIRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Copies passwords, tokens, roles, grants, rules and quotas into the standby. Thread-safe.
///
/// Each import names the number of the earlier ones. A process begins with an empty import, and sends another after
/// each doubt. So no late request and no replaced process can bring back what the source has revoked.
public final class AccessCopy {
    /// This many fit into one request, even with the longest names.
    private static final int STEPS_PER_REQUEST = 100;

    private static final int REFUSALS_MAX = 20;

    private final Site source;
    private final Site target;
    private final Runnable claim;
    private final Semaphore turn = new Semaphore(1, true);

    private AccessView theirs = AccessView.NONE;
    private AccessView ours = AccessView.NONE;
    /// The target's number of imports, while this process is sure to have made the last one.
    private Optional<Long> imports = Optional.empty();
    /// Present while nothing is to do until a cluster changes.
    private Optional<AccessReport> settled = Optional.empty();

    /// @param claim throws if another process has taken over
    public AccessCopy(Site source, Site target, Runnable claim) {
        this.source = source;
        this.target = target;
        this.claim = claim;
    }

    /// Makes the standby follow all changes that the source has acknowledged, except those that the report names. It
    /// blocks.
    ///
    /// @throws ProblemException if a cluster does not answer
    public AccessReport copy() {
        turn.acquireUninterruptibly();
        try {
            var known = List.of(theirs.version(), ours.version());
            var former = settled;
            settled = Optional.empty();
            theirs = theirs.refreshed(source);
            ours = ours.refreshed(target);
            settled = former.filter(_ -> known.equals(List.of(theirs.version(), ours.version())));
            return settled.orElseGet(this::follow);
        } catch (ProblemException e) {
            if (!isLasting(e)) {
                throw e;
            }
            return new AccessReport(whyNotCopied(e), List.of());
        } finally {
            turn.release();
        }
    }

    private List<String> whyNotCopied(ProblemException failure) {
        if (failure.problem().getCode() != Status.Code.UNIMPLEMENTED.value()) {
            return List.of("they cannot be copied: " + failure.getMessage());
        }
        return mirrorUsers().isEmpty() ? List.of() : List.of("they are not copied until both clusters are upgraded");
    }

    private AccessReport follow() {
        var clusters = List.of(source.cluster(0), target.cluster(target.newestIndex()));
        var pair = clusters.stream()
                .map(one -> one.getClusterIdentity() + "/")
                .sorted()
                .collect(Collectors.joining());
        var mirrorUsers = mirrorUsers();
        var plan = new AccessPlan(theirs, ours.image(), mirrorUsers, pair);
        var reader = new Login(source, "source");
        var writer = new Login(target, "target");
        var differences = new ArrayList<String>();
        // A new rule may hide a part of the source from the mirror, and no call would fail.
        reader.needsToSeeAll();
        if (!Feature.COPIED_ACCESS.isIn(clusters.getLast().getFeatureLevel())) {
            differences.addAll(reader.missing());
            plan.differences().forEach(one -> differences.add(one + ". It follows after weirlog cluster upgrade"));
            settled = Optional.of(new AccessReport(differences, List.of()));
            return settled.get();
        }
        if (!theirs.withLogins()) {
            reader.needsOnCluster(AclOperation.ACL_OPERATION_CLUSTER_ACTION);
            reader.needs(
                    AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
                    List.of(InternalTopics.DELAYED),
                    AclOperation.ACL_OPERATION_READ);
        }
        writer.needsOnCluster(AclOperation.ACL_OPERATION_ALTER, AclOperation.ACL_OPERATION_ALTER_CONFIGS);
        differences.addAll(reader.missing());
        differences.addAll(writer.missing());
        if (writer.missing().isEmpty() && ours.withLogins()) {
            differences.addAll(take(plan.steps()));
        }
        boolean isDone = differences.isEmpty();
        plan.surplus().forEach(differences::add);
        var report = new AccessReport(differences, plan.ownUsers());
        settled = Optional.of(report).filter(_ -> isDone);
        return report;
    }

    private Set<String> mirrorUsers() {
        return Stream.of(source, target)
                .map(site -> site.call(AccessServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                        .getUser())
                .filter(user -> !user.equals(ClientIdentity.ANONYMOUS))
                .collect(Collectors.toSet());
    }

    /// After a refusal, it takes only the steps that give nobody more rights.
    ///
    /// @return a sentence for each refusal
    private List<String> take(List<AccessSteps.Step> steps) {
        var present = Optional.of(ours.image().sharing().imports());
        if (!imports.equals(present)) {
            awaitRole();
            claim.run();
            imports = present;
            send(List.of()).ifPresent(refusal -> {
                throw refusal;
            });
        }
        var refusals = new ArrayList<String>();
        for (var some : Lists.partition(steps, STEPS_PER_REQUEST)) {
            if (refusals.isEmpty() && send(some).isEmpty()) {
                continue;
            }
            for (var step : some) {
                if (refusals.size() >= (step.mayWiden() ? 1 : REFUSALS_MAX)) {
                    return refusals;
                }
                send(List.of(step))
                        .ifPresent(refusal ->
                                refusals.add("the standby refuses a change, and takes no new right or login meanwhile: "
                                        + refusal.getMessage()));
            }
        }
        return refusals;
    }

    /// The mirror's first survey makes the target a standby.
    private void awaitRole() {
        var early =
                ServerProblems.unavailable(ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE, "the target is no standby");
        var _ = target.call(
                ClusterServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.getDefaultInstance(),
                cluster -> Stream.of(early).filter(_ -> cluster.getSite().getRole() != SiteRole.SITE_ROLE_STANDBY));
    }

    /// Returns the refusal of the steps' content, if any.
    private Optional<ProblemException> send(List<AccessSteps.Step> steps) {
        long count = imports.orElseThrow();
        var follow = new AccessRequest.Follow(
                count,
                steps.stream().flatMap(step -> step.changes().stream()).toList(),
                steps.stream().flatMap(step -> step.unshared().stream()).toList(),
                steps.stream().flatMap(step -> step.shared().stream()).toList());
        var request = ImportAccessRequest.newBuilder()
                .setChanges(AccessCodec.bytes(follow))
                .setRequestId(Uuids.bytes(UUID.randomUUID()));
        imports = Optional.empty();
        try {
            target.call(AccessServiceGrpc.getImportAccessMethod(), request.build());
            imports = Optional.of(count + 1);
            return Optional.empty();
        } catch (ProblemException e) {
            if (!isLasting(e)) {
                throw e;
            }
            imports = Optional.of(count).filter(_ -> !steps.isEmpty());
            return Optional.of(e);
        }
    }

    /// Full metadata count as lasting, or no checkpoint would follow. A violated policy means that the target's role or
    /// its number of imports has changed.
    private static boolean isLasting(ProblemException failure) {
        var problem = failure.problem();
        return problem.getCode() == Status.Code.RESOURCE_EXHAUSTED.value()
                || (!RestoreProblems.isTransient(problem)
                        && problem.getCode() != Status.Code.CANCELLED.value()
                        && problem.getReason() != ErrorReason.ERROR_REASON_POLICY_VIOLATION);
    }
}
