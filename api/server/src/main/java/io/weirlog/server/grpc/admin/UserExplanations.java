package io.weirlog.server.grpc.admin;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.server.explain.AccessCauses;
import io.weirlog.server.explain.Explanation;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.FixedRights;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.UserSubject;
import java.time.InstantSource;

/// Validates and answers the questions about a user, for which the metadata are enough.
record UserExplanations(FixedRights fixed, InstantSource clock) {
    Explanation of(UserSubject user, MetadataImage image) {
        if (user.getOperation() == AclOperation.ACL_OPERATION_UNSPECIFIED
                && !user.getResource().isEmpty()) {
            throw ProblemException.invalid("`resource` without `operation`: say what the user wants to do");
        }
        if (user.getOperation() == AclOperation.ACL_OPERATION_UNSPECIFIED && user.getClaimedRolesCount() > 0) {
            throw ProblemException.invalid("a role without `operation`: say what the user wants to do");
        }
        try {
            return user.getOperation() == AclOperation.ACL_OPERATION_UNSPECIFIED
                    ? AccessCauses.explainUser(
                            image.access(),
                            user.getPrincipal(),
                            fixed.explainsAsSuper(user.getPrincipal()),
                            clock.instant())
                    : access(user, image);
        } catch (IllegalArgumentException e) {
            throw ProblemException.invalid(String.valueOf(e.getMessage()));
        }
    }

    /// @throws IllegalArgumentException if the subject describes no valid access
    private Explanation access(UserSubject user, MetadataImage image) {
        var asked = ExplainAccessRequest.newBuilder()
                .setPrincipal(user.getPrincipal())
                .setHost(user.getHost())
                .setOperation(user.getOperation())
                .setResourceType(user.getResourceType())
                .setResource(user.getResource())
                .addAllClaimedRoles(user.getClaimedRolesList())
                .build();
        var explained = AccessLists.explained(image, asked);
        return AccessCauses.explainAccess(
                image.access(), user.getPrincipal(), explained, AccessLists.verdict(fixed, asked), clock.instant());
    }
}
