package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.AccessDecision;
import io.weirlog.metadata.access.AccessExplanation;
import io.weirlog.metadata.access.AccessImage;
import io.weirlog.metadata.access.AccessRule;
import io.weirlog.metadata.access.AccessToken;
import io.weirlog.metadata.access.HostPattern;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.access.Quota;
import io.weirlog.metadata.access.ResourcePattern;
import io.weirlog.metadata.access.Roles;
import io.weirlog.metadata.access.UserCredentials;
import io.weirlog.metadata.core.AccessChecks;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.security.AccessProblems;
import io.weirlog.server.security.AccessTranslation;
import io.weirlog.server.security.FixedRights;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.ExplainAccessRequest;
import io.weirlog.v1.ExplainAccessResponse;
import io.weirlog.v1.ListQuotasRequest;
import io.weirlog.v1.ListQuotasResponse;
import io.weirlog.v1.ListRulesRequest;
import io.weirlog.v1.ListRulesResponse;
import io.weirlog.v1.ListTokensRequest;
import io.weirlog.v1.ListTokensResponse;
import io.weirlog.v1.ListUsersRequest;
import io.weirlog.v1.ListUsersResponse;
import io.weirlog.v1.QuotaSubject;
import io.weirlog.v1.SubjectQuota;
import io.weirlog.v1.TokenSummary;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Lists users, tokens, rules and quotas, and explains decisions. No answer contains a credential.
final class AccessLists {
    private final TopicLookup metadata;

    AccessLists(TopicLookup metadata) {
        this.metadata = metadata;
    }

    ListUsersResponse users(ListUsersRequest request) {
        var image = metadata.image();
        var rest = image.access().users().stream().filter(user -> user.user().compareTo(request.getPageToken()) > 0);
        Page.checkSize(request.getPageSize());
        var page = Page.of(rest, request.getPageSize(), UserCredentials::user);
        return ListUsersResponse.newBuilder()
                .addAllUsers(
                        page.items().stream().map(AccessTranslation::summary).toList())
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index())
                .build();
    }

    ListTokensResponse tokens(ListTokensRequest request) {
        var image = metadata.image();
        var page = tokens(image.access().tokens().stream(), request.getPageSize(), request.getPageToken());
        return ListTokensResponse.newBuilder()
                .addAllTokens(page.items())
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index())
                .build();
    }

    static Page<TokenSummary> tokens(Stream<AccessToken> tokens, int pageSize, String pageToken) {
        Page.checkSize(pageSize);
        var rest = tokens.filter(token -> token.id().compareTo(pageToken) > 0);
        return Page.of(rest.map(AccessTranslation::summary), pageSize, TokenSummary::getId);
    }

    ListRulesResponse rules(ListRulesRequest request) {
        var image = metadata.image();
        var rules = selected(image.access(), request);
        Page.checkSize(request.getPageSize());
        var last = last(request.getPageToken(), AclRule.parser(), AccessTranslation::rule);
        var page = Page.of(
                behind(rules, last, Function.identity()),
                request.getPageSize(),
                rule -> token(AccessTranslation.rule(rule).toByteString()));
        return ListRulesResponse.newBuilder()
                .addAllRules(AccessTranslation.aclRules(page.items()))
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index())
                .build();
    }

    private static Stream<AccessRule> selected(AccessImage access, ListRulesRequest request) {
        if (!request.hasRole()) {
            return request.hasPrincipal() ? access.rules(request.getPrincipal()).stream() : access.rules();
        }
        if (!request.getPrincipal().isEmpty()) {
            throw ProblemException.invalid("the request has a `principal` or a `role`, not both");
        }
        requireRole(access.roles(), request.getRole());
        return access.roleRules(request.getRole()).stream();
    }

    /// A mistyped name must not look like a role without rules or users.
    static void requireRole(Roles roles, String role) {
        if (!roles.exists(role)) {
            throw new ProblemException(AccessProblems.unknownRole(role));
        }
    }

    ListQuotasResponse quotas(ListQuotasRequest request) {
        var image = metadata.image();
        var quotas = image.access().quotas().stream();
        Page.checkSize(request.getPageSize());
        var last = last(request.getPageToken(), QuotaSubject.parser(), AccessTranslation::entity);
        var page = Page.of(
                behind(quotas, last, Quota::entity),
                request.getPageSize(),
                quota -> token(AccessTranslation.subject(quota.entity()).toByteString()));
        return ListQuotasResponse.newBuilder()
                .addAllQuotas(page.items().stream()
                        .map(quota -> SubjectQuota.newBuilder()
                                .setSubject(AccessTranslation.subject(quota.entity()))
                                .putAllLimits(AccessTranslation.limitTexts(quota.limits()))
                                .build())
                        .toList())
                .setNextPageToken(page.nextToken())
                .setMetadataIndex(image.index())
                .build();
    }

    static <T, K extends Comparable<K>> Stream<T> behind(Stream<T> items, Optional<K> last, Function<T, K> key) {
        return last.isEmpty() ? items : items.filter(item -> key.apply(item).compareTo(last.get()) > 0);
    }

    static String token(ByteString last) {
        return Base64.getUrlEncoder().encodeToString(last.toByteArray());
    }

    /// Decodes a page token into the last item of the previous page; empty for the first page.
    static <M, K> Optional<K> last(String pageToken, Parser<M> parser, Function<M, K> key) {
        if (pageToken.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(key.apply(parser.parseFrom(Base64.getUrlDecoder().decode(pageToken))));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw ProblemException.invalid("`page_token` does not come from the previous page");
        }
    }

    /// @throws IllegalArgumentException if the request describes no valid access
    static AccessExplanation explained(MetadataImage image, ExplainAccessRequest request) {
        var resource = ResourcePattern.literal(
                AccessTranslation.resourceType(request.getResourceType()), request.getResource());
        var operation = AccessTranslation.operation(request.getOperation());
        var claimed = request.getClaimedRolesList();
        claimed.forEach(role -> requireRole(image.access().roles(), role));
        var ofUser = new AccessRule(resource, request.getPrincipal(), HostPattern.ANY, operation, true);
        var asked =
                request.getPrincipal().isEmpty() && !claimed.isEmpty() ? ofUser.forRole(claimed.getFirst()) : ofUser;
        AccessChecks.problemWithSubjects(asked).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        if (operation == Operation.ALL) {
            throw new IllegalArgumentException("`operation` must be a single operation");
        }
        var decisions = image.access().decisions();
        var roles = Set.copyOf(claimed);
        var host = AccessTranslation.address(request.getHost());
        var explained = FixedRights.needsLiteralRule(operation, resource.type(), resource.name())
                ? decisions.explainLiteral(request.getPrincipal(), roles, host, operation, resource)
                : decisions.explain(request.getPrincipal(), roles, host, operation, resource.type(), resource.name());
        // Without a user, the missing rule is one for the first role.
        return new AccessExplanation(
                explained.decision(), explained.denials(), explained.missing().map(_ -> asked), explained.elsewhere());
    }

    /// @param request must have passed validation
    static FixedRights.Result verdict(FixedRights fixed, ExplainAccessRequest request) {
        return fixed.verdict(
                fixed.explainsAsSuper(request.getPrincipal()),
                AccessTranslation.operation(request.getOperation()),
                AccessTranslation.resourceType(request.getResourceType()),
                request.getResource());
    }

    /// @throws IllegalArgumentException if the request describes no valid access
    static ExplainAccessResponse explanation(MetadataImage image, FixedRights fixed, ExplainAccessRequest request) {
        var explained = explained(image, request);
        var verdict = verdict(fixed, request);
        if (verdict != FixedRights.Result.OPEN) {
            return ExplainAccessResponse.newBuilder()
                    .setAllowed(verdict == FixedRights.Result.ALLOWED)
                    .setMetadataIndex(image.index())
                    .build();
        }
        var answer = ExplainAccessResponse.newBuilder()
                .addAllDenials(AccessTranslation.aclRules(explained.denials()))
                .addAllElsewhere(AccessTranslation.aclRules(explained.elsewhere()))
                .setMetadataIndex(image.index());
        explained.missing().map(AccessTranslation::rule).ifPresent(answer::setMissing);
        switch (explained.decision()) {
            case AccessDecision.Allowed(var by) -> answer.setAllowed(true).setDecidedBy(AccessTranslation.rule(by));
            case AccessDecision.Denied(var by) ->
                by.map(AccessTranslation::rule).ifPresent(answer::setDecidedBy);
        }
        return answer.build();
    }
}
