package io.weirlog.kafka.admin;

import io.weirlog.kafka.api.BrokerHandler;
import io.weirlog.kafka.api.Reply;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.metadata.access.Operation;
import io.weirlog.server.listener.ServedBroker;
import io.weirlog.server.security.RuleChecks;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AlterRulesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;

/// Adds access rules; each succeeds or fails individually. A metadata change waits up to two seconds for a broker that
/// lags, so the rules share as few changes as they can.
public final class CreateAclsHandler extends BrokerHandler<CreateAclsRequestData, CreateAclsResponseData> {
    public CreateAclsHandler(ServedBroker broker) {
        super(broker, ApiKeys.CREATE_ACLS, 1, 3, (data, _) -> new CreateAclsResponse(data));
        requires(Operation.ALTER);
    }

    @Override
    protected CompletableFuture<Reply> handle(CreateAclsRequestData request, RequestContext context) {
        var calls = AdminCalls.of(broker, context, 0);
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
                setError(result, ApiError.fromThrowable(e));
            } catch (IllegalArgumentException e) {
                setError(result, new ApiError(Errors.INVALID_REQUEST, e.getMessage()));
            }
        }
        var outcomes = AdminCalls.inBatches(rules, batch -> add(calls, batch), error -> error);
        for (var i = 0; i < added.size(); i++) {
            setError(added.get(i), outcomes.get(i));
        }
        return Reply.now(new CreateAclsResponseData().setResults(results));
    }

    private AclRule checked(AclRule rule) {
        var problem = RuleChecks.problem(rule, topics.image().access().roles());
        if (problem.isPresent()) {
            throw Errors.INVALID_REQUEST.exception(problem.get());
        }
        return rule;
    }

    private static void setError(AclCreationResult result, ApiError error) {
        result.setErrorCode(error.error().code()).setErrorMessage(error.message());
    }

    /// Adds the rules in one atomic call. If they would lock their author out, retries each half separately.
    private static List<ApiError> add(AdminCalls calls, List<AclRule> rules) {
        try {
            calls.askAccess(service -> service.alterRules(AlterRulesRequest.newBuilder()
                    .addAllAdd(rules)
                    .setLenient(true)
                    .build()));
            return rules.stream().map(_ -> ApiError.NONE).toList();
        } catch (InvalidRequestException e) {
            return rules.size() == 1
                    ? List.of(ApiError.fromThrowable(e))
                    : AdminCalls.inHalves(rules, half -> add(calls, half));
        }
    }
}
