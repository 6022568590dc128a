package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.v1.AlterRulesRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/// Deletes the access rules that match filters, in as few metadata changes as possible (see [CreateAclsHandler]).
public final class DeleteAclsHandler extends BrokerHandler<DeleteAclsRequestData, DeleteAclsResponseData> {
    public DeleteAclsHandler(ServedBroker broker) {
        super(broker, ApiKeys.DELETE_ACLS, 1, 3, DeleteAclsResponse::new);
        requires(Operation.ALTER);
    }

    @Override
    protected CompletableFuture<Reply> handle(DeleteAclsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
        topics.newest().join();
        var filters = request.filters().stream().map(DeleteAclsHandler::filter).toList();
        return Reply.now(new DeleteAclsResponseData().setFilterResults(delete(calls, filters)));
    }

    private static AclBindingFilter filter(DeleteAclsFilter wanted) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(wanted.resourceTypeFilter()),
                        wanted.resourceNameFilter(),
                        PatternType.fromCode(wanted.patternTypeFilter())),
                new AccessControlEntryFilter(
                        wanted.principalFilter(),
                        wanted.hostFilter(),
                        AclOperation.fromCode(wanted.operation()),
                        AclPermissionType.fromCode(wanted.permissionType())));
    }

    /// Each filter succeeds or fails individually. The first filter that matches a rule reports it.
    private List<DeleteAclsFilterResult> delete(AdminCalls calls, List<AclBindingFilter> filters) {
        var firstFilters = firstFilters(filters);
        var found = List.copyOf(firstFilters.keySet());
        // Filters are combined only if their rules fit into one metadata change, so that a refusal has deleted nothing.
        if (filters.size() > 1 && found.size() > MetadataLimits.RULES_PER_COMMAND_MAX) {
            return AdminCalls.inHalves(filters, half -> delete(calls, half));
        }
        var outcomes = AdminCalls.inBatches(found, batch -> remove(calls, batch), error -> error);
        if (filters.size() > 1 && outcomes.stream().anyMatch(outcome -> outcome.is(Errors.INVALID_REQUEST))) {
            return AdminCalls.inHalves(filters, half -> delete(calls, half));
        }
        var results = filters.stream()
                .map(_ -> new DeleteAclsFilterResult().setErrorMessage(null))
                .toList();
        var outcome = outcomes.iterator();
        firstFilters.forEach((rule, filter) ->
                results.get(filter).matchingAcls().add(DeleteAclsResponse.matchingAcl(rule, outcome.next())));
        return results;
    }

    /// The rules that the filters match, each with the index of the first such filter.
    private Map<AclBinding, Integer> firstFilters(List<AclBindingFilter> filters) {
        var found = new LinkedHashMap<AclBinding, Integer>();
        for (var rule : topics.image().access().rules().map(AclMapping::binding).toList()) {
            IntStream.range(0, filters.size())
                    .filter(index -> filters.get(index).matches(rule))
                    .findFirst()
                    .ifPresent(index -> found.put(rule, index));
        }
        return found;
    }

    private static List<ApiError> remove(AdminCalls calls, List<AclBinding> rules) {
        calls.askAccess(service -> service.alterRules(AlterRulesRequest.newBuilder()
                .addAllRemove(rules.stream().map(AclMapping::rule).toList())
                .build()));
        return rules.stream().map(_ -> ApiError.NONE).toList();
    }
}
