package io.weirlog.server.grpc.plan;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.grpc.SiteGate;
import io.weirlog.server.grpc.admin.MetadataRequests;
import io.weirlog.server.grpc.auth.AccessControl;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.queue.routing.QueueControls;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.v1.ConfirmChangeRequest;
import io.weirlog.v1.ConfirmChangeResponse;
import io.weirlog.v1.PlanChangeRequest;
import io.weirlog.v1.PlanChangeResponse;
import io.weirlog.v1.PlanServiceGrpc;
import io.weirlog.v1.PlanTerms;
import io.weirlog.wire.Changes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Serves `weirlog.v1.PlanService`. A confirmation plans again, compares the plans, and then makes the planned call.
/// That call, and each read of a planner, passes the same rights, audit trail and gates as the client's own calls.
public final class PlanApi {
    static final Map<Class<?>, Planner<?, ?>> PLANNERS = Stream.of(
                    TopicPlans.ALL,
                    GroupPlans.ALL,
                    QueuePlans.ALL,
                    JobPlans.ALL,
                    AccessPlans.ALL,
                    ClusterPlans.ALL,
                    RecordPlans.ALL)
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(
                    planner -> Changes.prototype(planner.method()).getClass(), Function.identity()));

    private static final Context.Key<Metadata> HEADERS = Context.key("weirlog-plan-headers");

    private final Broker broker;
    private final NestedCalls calls;
    private final NestedCalls dryCalls;

    /// What planners may read directly. They must check the caller's right to see it.
    public record Broker(
            TopicLookup topics,
            LiveConfig config,
            AccessControl access,
            BrokerReports reports,
            RecordPlans.Services records,
            QueueControls queues) {}

    /// @param dryService creates a service whose requests have no `validate_only`, on a client that commits nothing
    public PlanApi(
            Broker broker,
            List<ServerServiceDefinition> services,
            Function<MetadataClient, ServerServiceDefinition> dryService) {
        this.broker = broker;
        var gate = new SiteGate(broker.topics::image);
        calls = new NestedCalls(services.stream()
                .map(service -> ServerInterceptors.intercept(service, gate))
                .map(service -> ServerInterceptors.intercept(service, broker.access.nested()))
                .toList());
        dryCalls = new NestedCalls(List.of(dryService.apply(this::pretend)));
    }

    private CompletableFuture<MetadataReply> pretend(MetadataCommand command) {
        var image = broker.topics.image();
        var reply = image.dryRun(command);
        // A service waits until the brokers have the reply's index.
        return CompletableFuture.completedFuture(
                reply instanceof MetadataReply.Done ? new MetadataReply.Done(image.index()) : reply);
    }

    public ServerServiceDefinition definition() {
        var service = new ServiceBuilder(PlanServiceGrpc.getServiceDescriptor())
                .async(PlanServiceGrpc.getPlanChangeMethod(), request -> answer(this::plan, request))
                .async(PlanServiceGrpc.getConfirmChangeMethod(), request -> answer(this::confirm, request))
                .build();
        return ServerInterceptors.intercept(service, new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return Contexts.interceptCall(Context.current().withValue(HEADERS, headers), call, headers, next);
            }
        });
    }

    /// Blocks the call's virtual thread. The future passes on the failure of a nested call.
    private <Q, R> CompletableFuture<R> answer(Function<Q, R> answer, Q request) {
        broker.topics.newest().join();
        return CompletableFuture.completedFuture(request).thenApply(answer);
    }

    private PlanChangeResponse plan(PlanChangeRequest request) {
        var unconfirmed = PlanTerms.newBuilder().setChange(request.getChange()).build();
        return PlanChangeResponse.newBuilder()
                .setPlan(described(draft(unconfirmed)).plan())
                .build();
    }

    private ConfirmChangeResponse confirm(ConfirmChangeRequest request) {
        return confirm(draft(request.getTerms()));
    }

    private <R extends Message> ConfirmChangeResponse confirm(Draft<R> draft) {
        var answer = ConfirmChangeResponse.newBuilder();
        if (!wasMade(draft.request()) && !described(draft).holds()) {
            return answer.setNewPlan(draft.plan()).build();
        }
        var response = draft.carryOut();
        return answer.setReport(draft.report(response))
                .setResponse(Any.pack(response))
                .build();
    }

    /// A client repeats a confirmation whose answer was lost. Its own change must not make the plan stale then.
    private boolean wasMade(Message request) {
        var field = request.getDescriptorForType().findFieldByName("request_id");
        var queue = request.getDescriptorForType().findFieldByName("queue");
        return field != null
                && request.getField(field) instanceof ByteString id
                && (queue != null
                        ? broker.queues.wasMade((String) request.getField(queue), id)
                        : broker.topics.image().state().requests().has(MetadataRequests.id(id)));
    }

    private static <R extends Message> Draft<R> described(Draft<R> draft) {
        draft.describe();
        return draft;
    }

    private Draft<?> draft(PlanTerms terms) {
        var request = Changes.request(terms.getChange())
                .orElseThrow(() -> ProblemException.invalid("`change` has no request that this broker knows"));
        var planner = PLANNERS.get(request.getClass());
        if (planner == null) {
            throw Status.UNIMPLEMENTED
                    .withDescription("this broker has no plan for a "
                            + request.getDescriptorForType().getName())
                    .asRuntimeException();
        }
        var validateOnly = request.getDescriptorForType().findFieldByName(Draft.VALIDATE_ONLY);
        if (validateOnly != null && request.hasField(validateOnly)) {
            throw ProblemException.invalid("a planned request must not set `validate_only`");
        }
        var headers = Objects.requireNonNull(HEADERS.get());
        for (var need : RpcTable.row(planner.method()).orElseThrow().needs(request, broker.topics.image())) {
            ProblemException.throwIfPresent(CallRights.current().lastingRefusal(need));
        }
        NestedCalls.pass(new SiteGate(broker.topics::image), planner.method(), headers);
        return new Draft<>(planner, terms, new Draft.Reach(broker, calls, dryCalls, headers));
    }
}
