package io.weirlog.kafka.group;

import io.weirlog.coordinator.MemoryShares;
import io.weirlog.coordinator.group.Caller;
import io.weirlog.coordinator.group.ClassicRequest;
import io.weirlog.coordinator.group.GroupError;
import io.weirlog.coordinator.group.GroupId;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.kafka.api.RequestContext;
import io.weirlog.kafka.share.ConsumerGroups;
import io.weirlog.server.Timers;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.group.LocalGroups;
import io.weirlog.server.partition.TopicLookup;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/// Sends requests to the coordinators on this broker. Clients find their coordinator themselves, so nothing is passed
/// on to other brokers. A refusal fails the future with one of Kafka's errors.
public final class GroupCalls {
    /// The longest wait for a coordinator. It is shorter than the request timeouts of clients.
    private static final long ANSWER_MILLIS_MAX = 10_000;

    private final LocalGroups groups;
    private final TopicLookup topics;
    private final Executor executor;
    private final Executor responder;
    private final String user;
    private final Optional<ConsumerGroups> names;

    /// Creates the calls for requests that cannot make a group grow; see [#from].
    ///
    /// @param executor builds the responses, off the coordinators' threads
    public GroupCalls(LocalGroups groups, TopicLookup topics, Executor executor) {
        this(groups, topics, executor, executor, MemoryShares.UNKNOWN_USER, Optional.empty());
    }

    private GroupCalls(
            LocalGroups groups,
            TopicLookup topics,
            Executor executor,
            Executor responder,
            String user,
            Optional<ConsumerGroups> names) {
        this.names = names;
        this.groups = groups;
        this.topics = topics;
        this.executor = executor;
        this.responder = responder;
        this.user = user;
    }

    /// Returns a copy that charges the memory of its requests to the client's user.
    public GroupCalls from(RequestContext context) {
        return new GroupCalls(
                groups, topics, executor, responder, context.client().principalName(), names);
    }

    /// Returns a copy that creates a group only if [ConsumerGroups#admits] its name. An existing group keeps working.
    public GroupCalls checking(ConsumerGroups consumers) {
        return new GroupCalls(groups, topics, executor, responder, user, Optional.of(consumers));
    }

    /// Returns a copy for responses that are about as large as their requests; see [RequestContext#responder].
    GroupCalls respondingTo(RequestContext context) {
        return new GroupCalls(groups, topics, executor, context.responder(executor), user, names);
    }

    public CompletableFuture<GroupReply> ask(GroupRequest request) {
        return reply(send(request), ANSWER_MILLIS_MAX);
    }

    private CompletableFuture<Answer<GroupReply>> send(GroupRequest request) {
        var created = created(request);
        if (created.isEmpty() || names.filter(ConsumerGroups::checksNames).isEmpty()) {
            return send(request, true);
        }
        return send(request, false)
                .thenCompose(answer -> answer instanceof Answer.Given<GroupReply>(GroupReply.Refused refused)
                                && refused.reason() == GroupError.UNKNOWN_GROUP
                        ? CompletableFuture.completedFuture(created.get())
                                .thenComposeAsync(group -> create(group, request), executor)
                        : CompletableFuture.completedFuture(answer));
    }

    /// Returns the group that the request creates if it does not exist.
    private static Optional<GroupId> created(GroupRequest request) {
        if (request instanceof GroupRequest.Join join) {
            return Optional.of(join.group());
        }
        return request instanceof GroupRequest.Classic(var classic) ? Optional.of(classic.group()) : Optional.empty();
    }

    private CompletableFuture<Answer<GroupReply>> create(GroupId group, GroupRequest request) {
        var error = request instanceof GroupRequest.Classic(ClassicRequest.Join _)
                ? GroupError.INCONSISTENT_PROTOCOL
                : GroupError.UNKNOWN_GROUP;
        var refusal = new Answer.Given<GroupReply>(
                new GroupReply.Refused(error, "a share group has this name: choose another group id"));
        return names.orElseThrow()
                .admits(group.value())
                .thenComposeAsync(
                        admits -> admits ? send(request, true) : CompletableFuture.completedFuture(refusal), executor);
    }

    private CompletableFuture<Answer<GroupReply>> send(GroupRequest request, boolean mayCreate) {
        return groups.ask(new GroupRequest.From(new Caller(user, "", true, true, mayCreate), request));
    }

    public CompletableFuture<GroupReply> ask(ClassicRequest request) {
        return ask(new GroupRequest.Classic(request));
    }

    /// Sends a request whose answer depends on other members. The wait ends when the connection does. The member
    /// stays in the group until its session times out, as in Kafka: its client may come back.
    ///
    /// @param context the context of a request that has been read completely
    CompletableFuture<GroupReply> await(ClassicRequest request, RequestContext context, long waitMillisMax) {
        context.frame().letGo();
        var answer = from(context).send(new GroupRequest.Classic(request));
        var _ = context.end().thenRun(() -> answer.complete(new Answer.NotCoordinator<>()));
        return reply(answer, waitMillisMax);
    }

    private CompletableFuture<GroupReply> reply(CompletableFuture<Answer<GroupReply>> answer, long waitMillisMax) {
        return Timers.orTimeout(answer, waitMillisMax, TimeUnit.MILLISECONDS)
                .handleAsync(
                        (given, failure) -> {
                            if (failure == null) {
                                return reply(given);
                            }
                            // Only `NOT_COORDINATOR` makes all client versions retry every group request.
                            throw failure instanceof TimeoutException
                                    ? Errors.NOT_COORDINATOR.exception("the group's coordinator did not answer in time")
                                    : new CompletionException(failure);
                        },
                        responder);
    }

    private static GroupReply reply(Answer<GroupReply> answer) {
        return switch (answer) {
            case Answer.Given<GroupReply>(GroupReply.Refused refused) -> throw GroupErrors.of(refused);
            case Answer.Given<GroupReply>(var reply) -> reply;
            case Answer.NotCoordinator<GroupReply>() -> throw Errors.NOT_COORDINATOR.exception();
        };
    }
}
