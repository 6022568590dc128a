package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.security.RuleChecks;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/// Shows and changes access rules. Each change waits up to two seconds for a broker that lags, so the entries
/// of a request share as few changes as they can.
final class AclRequests {
    private final ServedBroker.Entries entries;
    private final TopicLookup topics;

    AclRequests(ServedBroker.Entries entries, TopicLookup topics) {
        this.entries = entries;
        this.topics = topics;
    }

    CompletableFuture<Reply> describe(DescribeAclsRequestData request, RequestContext context) {
        var filter = new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(request.resourceTypeFilter()),
                        request.resourceNameFilter(),
                        PatternType.fromCode(request.patternTypeFilter())),
                new AccessControlEntryFilter(
                        request.principalFilter(),
                        request.hostFilter(),
                        AclOperation.fromCode(request.operation()),
                        AclPermissionType.fromCode(request.permissionType())));
        topics.newest().join();
        return Reply.now(new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(find(filter))));
    }

    private List<AclBinding> find(AclBindingFilter filter) {
        return topics.image()
                .access()
                .rules()
                .map(AclMapping::binding)
                .filter(filter::matches)
                .toList();
    }

    /// Each rule succeeds or fails by itself.
    CompletableFuture<Reply> create(CreateAclsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, 0);
        var results = new ArrayList<AclCreationResult>();
        var rules = new ArrayList<AclRule>();
        var added = new ArrayList<AclCreationResult>();
        for (var creation : request.creations()) {
            var result = new AclCreationResult();
            results.add(result);
            try {
                rules.add(checked(AclMapping.rule(CreateAclsRequest.aclBinding(creation))));
                added.add(result);
            } catch (ApiException e) {
                tell(result, ApiError.fromThrowable(e));
            } catch (IllegalArgumentException e) {
                tell(result, new ApiError(Errors.INVALID_REQUEST, e.getMessage()));
            }
        }
        var outcomes = AdminCalls.inBatches(rules, batch -> add(calls, batch), error -> error);
        for (var i = 0; i < added.size(); i++) {
            tell(added.get(i), outcomes.get(i));
        }
        return Reply.now(new CreateAclsResponseData().setResults(results));
    }

    private static AclRule checked(AclRule rule) {
        var problem = RuleChecks.problem(rule);
        if (problem.isPresent()) {
            throw Errors.INVALID_REQUEST.exception(problem.get());
        }
        return rule;
    }

    private static void tell(AclCreationResult result, ApiError error) {
        result.setErrorCode(error.error().code()).setErrorMessage(error.message());
    }

    /// The service takes all rules of a call or none. If they would lock their author out, each half is tried
    /// by itself.
    private static List<ApiError> add(AdminCalls calls, List<AclRule> rules) {
        try {
            calls.askAccess(service -> service.alterRules(
                    AlterRulesRequest.newBuilder().addAllAdd(rules).build()));
            return rules.stream().map(_ -> ApiError.NONE).toList();
        } catch (InvalidRequestException e) {
            return rules.size() == 1 ? List.of(ApiError.fromThrowable(e)) : inHalves(rules, half -> add(calls, half));
        }
    }

    /// One half after the other: the second is judged by the rules that the first has left.
    private static <Q, A> List<A> inHalves(List<Q> items, Function<List<Q>, List<A>> work) {
        var middle = items.size() / 2;
        var answers = new ArrayList<>(work.apply(items.subList(0, middle)));
        answers.addAll(work.apply(items.subList(middle, items.size())));
        return answers;
    }

    CompletableFuture<Reply> delete(DeleteAclsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(entries, context, 0);
        topics.newest().join();
        var filters = request.filters().stream().map(AclRequests::filter).toList();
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

    /// Each filter succeeds or fails by itself. The first filter that matches a rule reports it.
    private List<DeleteAclsFilterResult> delete(AdminCalls calls, List<AclBindingFilter> filters) {
        var firstFilters = firstFilters(filters);
        var found = List.copyOf(firstFilters.keySet());
        // Several filters share a change only if it is a single one: then a refusal has deleted nothing.
        if (filters.size() > 1 && found.size() > MetadataLimits.RULES_PER_COMMAND_MAX) {
            return inHalves(filters, half -> delete(calls, half));
        }
        var outcomes = AdminCalls.inBatches(found, batch -> remove(calls, batch), error -> error);
        if (filters.size() > 1 && outcomes.stream().anyMatch(outcome -> outcome.is(Errors.INVALID_REQUEST))) {
            return inHalves(filters, half -> delete(calls, half));
        }
        var results = filters.stream().map(_ -> new DeleteAclsFilterResult()).toList();
        var outcome = outcomes.iterator();
        firstFilters.forEach((rule, filter) ->
                results.get(filter).matchingAcls().add(DeleteAclsResponse.matchingAcl(rule, outcome.next())));
        return results;
    }

    /// The rules that the filters match, each with the index of the first such filter.
    private Map<AclBinding, Integer> firstFilters(List<AclBindingFilter> filters) {
        var found = new LinkedHashMap<AclBinding, Integer>();
        for (var rule : find(AclBindingFilter.ANY)) {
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
