package io.weirlog.server.grpc.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestHttps;
import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.Change;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ConfirmChangeRequest;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.MirrorServiceGrpc;
import io.weirlog.v1.PlanChangeRequest;
import io.weirlog.v1.PlanServiceGrpc;
import io.weirlog.v1.PlanTerms;
import io.weirlog.v1.ProducerServiceGrpc;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QuorumServiceGrpc;
import io.weirlog.v1.RecoveryServiceGrpc;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SettingsServiceGrpc;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.TrashServiceGrpc;
import io.weirlog.wire.Changes;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each method, called by nobody, by somebody without rights, by somebody who has just those that
/// `docs/reference/rights.md` names, and by somebody who lacks one of them.
@Timeout(180)
class AccessMatrixTest {
    private static final String RESOURCE = "matrix";
    /// Not what only decides how much an answer tells.
    private static final Pattern RIGHT = Pattern.compile("(, or )?([A-Z_]{4,}) (?:some |each affected )?(every )?"
            + "(topic|group|cluster|transactional id)(?! for each (?:offset|partition))");

    private static final Map<String, MethodDescriptor<?, ?>> METHODS = Stream.of(
                    ProducerServiceGrpc.getServiceDescriptor(),
                    ConsumerServiceGrpc.getServiceDescriptor(),
                    GroupsServiceGrpc.getServiceDescriptor(),
                    TransactionServiceGrpc.getServiceDescriptor(),
                    AdminServiceGrpc.getServiceDescriptor(),
                    BackupServiceGrpc.getServiceDescriptor(),
                    TrashServiceGrpc.getServiceDescriptor(),
                    PlanServiceGrpc.getServiceDescriptor(),
                    BalanceServiceGrpc.getServiceDescriptor(),
                    ClusterServiceGrpc.getServiceDescriptor(),
                    QueueServiceGrpc.getServiceDescriptor(),
                    QuorumServiceGrpc.getServiceDescriptor(),
                    RecoveryServiceGrpc.getServiceDescriptor(),
                    MirrorServiceGrpc.getServiceDescriptor(),
                    SchemaServiceGrpc.getServiceDescriptor(),
                    SettingsServiceGrpc.getServiceDescriptor(),
                    AccessServiceGrpc.getServiceDescriptor(),
                    ExplainServiceGrpc.getServiceDescriptor(),
                    HealthGrpc.getServiceDescriptor(),
                    ServerReflectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toMap(MethodDescriptor::getFullMethodName, Function.identity()));

    @TempDir
    private Path folder;

    private final Map<Set<Right>, Channel> holders = new HashMap<>();
    private final List<String> wrong = new ArrayList<>();

    /// @param prefix to all things that begin with the name
    private record Right(String operation, String type, boolean prefix) {
        boolean covers(Right other) {
            return operation.equals(other.operation) && type.equals(other.type) && (prefix || !other.prefix);
        }

        AclRule rule(String user) {
            return Callers.rule(
                            user,
                            AclOperation.valueOf("ACL_OPERATION_" + operation),
                            AclResourceType.valueOf("ACL_RESOURCE_TYPE_" + type),
                            type.equals("CLUSTER") ? "cluster" : RESOURCE)
                    .toBuilder()
                    .setPrefix(prefix)
                    .build();
        }
    }

    /// The rights that the text names, each with those that do as well.
    private static List<List<Right>> needs(String words) {
        var needs = new ArrayList<List<Right>>();
        var spelled = words.replace("DESCRIBE that", "DESCRIBE topic, DESCRIBE group, DESCRIBE transactional id");
        if (spelled.startsWith("a login")) {
            return needs; // What follows is left out of the answer.
        }
        RIGHT.matcher(spelled).results().forEach(found -> {
            var right = new Right(
                    found.group(2), found.group(4).toUpperCase(Locale.ROOT).replace(' ', '_'), found.group(3) != null);
            if (found.group(1) == null) {
                needs.add(new ArrayList<>());
            }
            needs.getLast().add(right);
        });
        return needs;
    }

    /// Somebody with these rights and no others.
    private Channel holder(Callers node, Set<Right> rights) {
        return holders.computeIfAbsent(rights, _ -> {
            var user = "user-" + holders.size();
            if (!rights.isEmpty()) {
                node.allow(rights.stream().map(right -> right.rule(user)).toArray(AclRule[]::new));
            }
            return node.as(user);
        });
    }

    @Test
    @Tag("slow")
    void eachMethodTakesWhatTheDocumentationSays() throws Exception {
        var rows = documented();
        assertEquals(
                RpcTable.table().stream().collect(Collectors.toMap(Rpc::shortName, Rpc::words, (a, _) -> a)),
                rows,
                "docs/reference/rights.md has: | `Service.Method`, `OtherMethod` | what each takes |");
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            for (var method : METHODS.values()) {
                check(node, method, rows);
            }
            assertEquals(List.of(), wrong);
        }
    }

    /// The methods that HTTP offers by name, and then the routes of its own.
    @Test
    @Tag("slow")
    void httpsTakesTheSame() throws Exception {
        var rows = documented();
        var authority = TestAuthority.in(folder);
        var running = Callers.setup(folder, "on")
                .with(TestHttps.settings(authority.node()))
                .start();
        try (running;
                var client = TestHttps.client(authority.trusting())) {
            var https = new HttpsChannel(client, running.node.httpPort().orElseThrow());
            var node = new Callers(running, https);
            checkRoutes(node, https);
            var offered = RpcTable.table().stream()
                    .filter(row -> row.http() != Rpc.Http.NEVER)
                    .toList();
            assertTrue(offered.size() > 40);
            for (var row : offered) {
                check(node, row.descriptor(), rows);
            }
            assertEquals(List.of(), wrong);
        }
    }

    private void checkRoutes(Callers node, HttpsChannel https) {
        AdminServiceGrpc.newBlockingStub(node.admin())
                .createTopic(CreateTopicRequest.newBuilder().setName(RESOURCE).build());
        var stranger = Optional.of("Bearer " + node.token("without-rights"));
        var routes = Map.of(
                "/metrics", "DESCRIBE cluster",
                "/v1/explain/cluster", "DESCRIBE cluster",
                "/v1/explain/topic/matrix", "DESCRIBE topic",
                "/v1/topics/matrix", "DESCRIBE topic",
                "/v1/topics/matrix/records?partition=0", "READ topic",
                "/v1/topics/matrix/search", "READ topic",
                "/v1/topics/matrix/records", "WRITE topic");
        routes.forEach((path, words) -> {
            var body = Optional.of("{\"records\": [{\"value\": \"x\"}]}").filter(_ -> words.startsWith("WRITE"));
            var user = "route-" + path.replaceAll("\\W", "-");
            node.allow(needs(words).getFirst().getFirst().rule(user));
            var statuses = Stream.of(Optional.<String>empty(), stranger, Optional.of("Bearer " + node.token(user)))
                    .map(shown -> https.send(path, body, shown).statusCode())
                    .toList();
            assertEquals(List.of(401, 403, 200), statuses, path);
        });
        AdminServiceGrpc.newBlockingStub(node.admin())
                .deleteTopic(DeleteTopicRequest.newBuilder().setName(RESOURCE).build());
    }

    /// A plan and its confirmation take the rights of the planned call.
    private void check(Callers node, MethodDescriptor<?, ?> method, Map<String, String> rows) throws Exception {
        var name = Rpc.shortName(method.getFullMethodName());
        if (!name.startsWith("PlanService.")) {
            check(node, method, name, Objects.requireNonNull(rows.get(name)), requests(method));
            return;
        }
        var changes = Change.getDescriptor().getOneofs().getFirst().getFields().stream()
                .map(FieldDescriptor::getMessageType)
                .toList();
        for (var planned : METHODS.values()) {
            if (changes.contains(prototype(planned).getDescriptorForType())) {
                var call = Rpc.shortName(planned.getFullMethodName());
                var requests = requests(planned).stream()
                        .map(request -> planning(method, Changes.of(request)))
                        .toList();
                check(node, method, name + " of " + call, Objects.requireNonNull(rows.get(call)), requests);
            }
        }
    }

    private static Message planning(MethodDescriptor<?, ?> method, Change change) {
        return prototype(method) instanceof PlanChangeRequest
                ? PlanChangeRequest.newBuilder().setChange(change).build()
                : ConfirmChangeRequest.newBuilder()
                        .setTerms(PlanTerms.newBuilder().setChange(change))
                        .build();
    }

    private static List<Message> requests(MethodDescriptor<?, ?> method) {
        return SomeRequest.naming(prototype(method), RESOURCE);
    }

    private static Message prototype(MethodDescriptor<?, ?> method) {
        return (Message)
                Objects.requireNonNull(((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype());
    }

    private void check(Callers node, MethodDescriptor<?, ?> method, String name, String words, List<Message> requests)
            throws Exception {
        if (words.equals("nothing")) {
            served(name + " by nobody", node.channel, method, requests);
            return;
        }
        var needs = needs(words);
        var all = needs.stream().map(List::getFirst).collect(Collectors.toSet());
        refused(name + " by nobody", ErrorReason.ERROR_REASON_NOT_LOGGED_IN, node.channel, method, requests);
        if (!needs.isEmpty() && method.getType().clientSendsOneMessage()) {
            var free = requests.stream()
                    .filter(request -> words.contains("if it names one")
                            && SomeRequest.named(request, RESOURCE).isEmpty())
                    .toList();
            var guarded =
                    requests.stream().filter(request -> !free.contains(request)).toList();
            var stranger = holder(node, Set.of());
            refused(name + " without a right", ErrorReason.ERROR_REASON_NOT_ALLOWED, stranger, method, guarded);
            served(name + " without a name", stranger, method, free);
        }
        if (words.equals("a login by password")) {
            refused(name + " by token", ErrorReason.ERROR_REASON_NOT_ALLOWED, node.admin(), method, requests);
            served(name + " by password", node.withPassword("holder-of-" + name, "secret"), method, requests);
            return;
        }
        served(name + " with " + all, holder(node, all), method, requests);
        for (var need : needs) {
            var others =
                    all.stream().filter(right -> !right.covers(need.getFirst())).collect(Collectors.toSet());
            var outcomes = new ArrayList<ErrorReason>();
            for (var request : requests) {
                outcomes.add(ask(holder(node, others), method, request));
            }
            if (!outcomes.contains(ErrorReason.ERROR_REASON_NOT_ALLOWED)) {
                wrong.add(name + " does not take " + need.getFirst() + ": " + outcomes);
            }
            for (var instead : need.subList(1, need.size())) {
                var enough = Stream.concat(others.stream(), Stream.of(instead)).collect(Collectors.toSet());
                served(name + " with " + enough, holder(node, enough), method, requests);
            }
        }
    }

    private void served(String what, Channel channel, MethodDescriptor<?, ?> method, List<Message> requests)
            throws Exception {
        for (var request : requests) {
            var outcome = ask(channel, method, request);
            if (outcome == ErrorReason.ERROR_REASON_NOT_LOGGED_IN || outcome == ErrorReason.ERROR_REASON_NOT_ALLOWED) {
                wrong.add(what + ": " + outcome + " for " + request);
            }
        }
    }

    private void refused(
            String what, ErrorReason why, Channel channel, MethodDescriptor<?, ?> method, List<Message> requests)
            throws Exception {
        for (var request : requests) {
            var outcome = ask(channel, method, request);
            if (outcome != why) {
                wrong.add(what + ": " + outcome + " for " + request);
            }
        }
    }

    /// Why the call was refused; `UNSPECIFIED` if it was answered.
    private static <Q, R> ErrorReason ask(Channel channel, MethodDescriptor<Q, R> method, Message request)
            throws Exception {
        var call = channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS));
        var outcome = new CompletableFuture<ErrorReason>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R message) {
                        outcome.complete(ErrorReason.ERROR_REASON_UNSPECIFIED);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(Problems.fromThrowable(status.asRuntimeException(trailers))
                                .getReason());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(method.parseRequest(request.toByteString().newInput()));
        call.halfClose();
        try {
            return outcome.get(30, TimeUnit.SECONDS);
        } finally {
            call.cancel("enough", null);
        }
    }

    @Test
    void everyMethodHasARow() {
        assertEquals(
                METHODS.keySet().stream().sorted().toList(),
                RpcTable.table().stream()
                        .map(Rpc::method)
                        .filter(method -> !method.contains("v1alpha"))
                        .sorted()
                        .toList());
        assertTrue(METHODS.size() > 50);
    }

    /// What a node does with each service before it serves any.
    @Test
    void aServiceWithoutRowsIsNotServed() {
        var service = new AdminServiceGrpc.AdminServiceImplBase() {}.bindService();
        AccessControl.requireRows(List.of(service));
        var unknown = ServerServiceDefinition.builder("weirlog.v1.NewService")
                .addMethod(
                        AdminServiceGrpc.getListTopicsMethod().toBuilder()
                                .setFullMethodName("weirlog.v1.NewService/ListTopics")
                                .build(),
                        (_, _) -> new ServerCall.Listener<>() {})
                .build();
        assertThrows(IllegalStateException.class, () -> AccessControl.requireRows(List.of(service, unknown)));
    }

    private static Map<String, String> documented() throws IOException {
        var page = Path.of("").toAbsolutePath();
        while (!Files.exists(page.resolve("docs/reference/rights.md"))) {
            page = Objects.requireNonNull(page.getParent());
        }
        return Pattern.compile("^\\| `([A-Z]\\w+\\.)([A-Z][\\w`, ]+)` \\| (.+) \\|$", Pattern.MULTILINE)
                .matcher(Files.readString(page.resolve("docs/reference/rights.md")))
                .results()
                .flatMap(row -> Pattern.compile("`, `")
                        .splitAsStream(row.group(2))
                        .map(method -> Map.entry(row.group(1) + method, row.group(3))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
