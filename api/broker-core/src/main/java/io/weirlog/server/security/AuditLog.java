package io.weirlog.server.security;

import com.google.common.hash.Hashing;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Timers;
import io.weirlog.server.config.Loggers;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.LoginMethod;
import io.weirlog.server.security.AuditBudget.Kind;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.ChangeOwnPasswordRequest;
import io.weirlog.v1.CreateOwnTokenRequest;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.RevokeOwnTokenRequest;
import io.weirlog.v1.SetOffsetsRequest;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs changes, logins and refusals as JSON lines, through a logger of its own. It never logs records, passwords or
/// tokens. The trail's files are bounded, so each user has a share of them ([AuditShare]). Administrative
/// changes beyond it go to a second logger, whose files cannot displace the trail. Thread-safe.
public final class AuditLog implements AutoCloseable {
    static final String LOGGER = Loggers.TRAIL;

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final Logger EXCESS = LoggerFactory.getLogger(Loggers.TRAIL_EXCESS);
    private static final long FLUSH_SECONDS = 5;
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration LOGIN_INTERVAL = Duration.ofMinutes(10);
    private static final Duration HIDDEN_INTERVAL = Duration.ofMinutes(30);
    /// This size exceeds the longest list of rules or deletions that a service accepts.
    private static final int ACCEPTED_REQUEST_BYTES_MAX = 8 << 20;

    private static final int REQUEST_BYTES_MAX = 1 << 20;
    private static final int BRIEF_REQUEST_BYTES_MAX = 1 << 10;
    private static final int MESSAGE_CHARS_MAX = 1_000;
    /// The heap size of an event, its key and its map entry, excluding strings.
    private static final int EVENT_HEAP_BYTES = 500;
    /// A parsed request takes several times the bytes of its encoding.
    private static final int HEAP_BYTES_PER_REQUEST_BYTE = 8;

    /// The status codes that guarantee that a call changed nothing.
    private static final Set<Status.Code> WITHOUT_EFFECT = EnumSet.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.NOT_FOUND,
            Status.Code.ALREADY_EXISTS,
            Status.Code.PERMISSION_DENIED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.OUT_OF_RANGE,
            Status.Code.UNIMPLEMENTED,
            Status.Code.UNAUTHENTICATED);

    /// The changes that need no administrative right. All others are written in full even beyond their budget.
    private static final Set<Class<? extends Message>> BUDGETED = Set.of(
            SetOffsetsRequest.class,
            AbortTransactionRequest.class,
            ChangeOwnPasswordRequest.class,
            CreateOwnTokenRequest.class,
            RevokeOwnTokenRequest.class);

    private final Clock clock;
    private final AuditShares shares = new AuditShares();
    /// The timer has no thread until [#start] is called.
    private final ScheduledExecutorService timer = Timers.named("weirlog-audit");

    public AuditLog(Clock clock) {
        this.clock = clock;
    }

    /// From now on, writes queued events and the counts of merged ones when they are due.
    public void start() {
        var _ = Scheduler.every(Duration.ofSeconds(FLUSH_SECONDS), timer, "audit", this::flush);
    }

    void flush() {
        write(shares.flush(clock.instant(), false));
    }

    /// Records a missing right. The clients of one user share its line.
    ///
    /// @param outcome `refused`, or `observed` if the operation was still allowed
    void missingRight(ClientIdentity client, String what, String outcome) {
        merge(new AuditShare.Key(Kind.MISSING_RIGHT, INTERVAL, List.of(what)), refusal(client, what, outcome, ""));
    }

    /// Records that `auth.mode=on` would leave configs out of an answer. All topics of a user share one line.
    void hidden(ClientIdentity client, RequiredPermission.Right need) {
        var what = AccessProblems.describe(need);
        var key = new AuditShare.Key(
                Kind.MISSING_RIGHT, HIDDEN_INTERVAL, List.of(need.type().name()));
        merge(key, event("hidden", "hidden", client, 2L * what.length(), line -> line.addProperty("what", what)));
    }

    /// Records a missing or failed login. Each client gets its own line, because each has to be fixed separately.
    ///
    /// @param claimedUser the user for whom the client gave a wrong password
    void failedLogin(ClientIdentity client, String what, String outcome, Optional<String> claimedUser) {
        var text = cut(what);
        var claimed = ServerProblems.shortened(claimedUser.orElse(""));
        var values = List.of(text, claimed, client.peerHost(), client.listener(), client.clientId());
        merge(new AuditShare.Key(Kind.LOGIN, INTERVAL, values), refusal(client, text, outcome, claimed));
    }

    private AuditEvent refusal(ClientIdentity client, String what, String outcome, String claimed) {
        return event("refusal", "refusal", client, 2L * (what.length() + claimed.length()), line -> {
            line.addProperty("what", what);
            if (!claimed.isEmpty()) {
                line.addProperty("claimed_user", claimed);
            }
            line.addProperty("outcome", outcome);
        });
    }

    /// Records a successful login. It is cheap enough for each call that shows a token.
    void login(ClientIdentity client) {
        if (!(client.principal() instanceof ClientIdentity.Principal.User user)) {
            return;
        }
        // Readers of the trail know the admin token as a `token`. The field `admin_token` tells the two apart.
        var method = client.hasAdminToken() ? LoginMethod.TOKEN : user.method();
        var values = List.of(user.method().name(), client.peerHost(), client.listener());
        merge(new AuditShare.Key(Kind.LOGIN, LOGIN_INTERVAL, values), event("login", "login", client, 0, line -> {
            line.addProperty("what", "log in");
            line.addProperty("method", method.name().toLowerCase(Locale.ROOT));
            line.addProperty("outcome", Status.Code.OK.name());
        }));
    }

    /// Records a call that asked for a change of the cluster.
    ///
    /// @param call the method's name
    public void change(ClientIdentity client, String call, Message request, Status outcome) {
        var brief = change(client, call, request, outcome, BRIEF_REQUEST_BYTES_MAX);
        if (WITHOUT_EFFECT.contains(outcome.getCode()) || changesNothing(request)) {
            write(shares.record(client, (share, lines) -> share.attempt(brief, lines)));
        } else if (BUDGETED.contains(request.getClass())) {
            var whole = change(client, call, request, outcome, REQUEST_BYTES_MAX);
            write(shares.record(client, (share, lines) -> share.change(whole, brief, lines)));
        } else {
            int bytesMax = outcome.isOk() ? ACCEPTED_REQUEST_BYTES_MAX : REQUEST_BYTES_MAX;
            administer(change(client, call, request, outcome, bytesMax), brief);
        }
    }

    private void administer(AuditEvent whole, AuditEvent brief) {
        var client = whole.client();
        // The line may have megabytes, so it is built outside the lock of the shares.
        var line = whole.line(1, 0);
        var digest = Hashing.sha256().hashUnencodedChars(whole.fields().toString());
        var key = new AuditShare.Key(Kind.ADMINISTRATION, INTERVAL, List.of(digest.toString(), client.peerHost()));
        // A share may keep this event, so it does not retain the request.
        var summary = brief.fields();
        var excess = event(
                "excess",
                brief.category(),
                client,
                (long) HEAP_BYTES_PER_REQUEST_BYTE * summary.toString().length(),
                fields -> summary.asMap().forEach(fields::add));
        int bytes = line.getBytes(StandardCharsets.UTF_8).length;
        var paid = shares.record(client, (share, lines) -> share.administer(key, line, bytes, excess, lines));
        write(paid);
        if (!paid.contains(line)) {
            EXCESS.info("{}", line);
        }
    }

    /// A deletion without partitions counts too: it needs no right, and its client can cancel it before it is refused.
    private static boolean changesNothing(Message request) {
        return RequestSummary.onlyValidates(request)
                || (request instanceof DeleteRecordsRequest deletion && deletion.getPartitionsCount() == 0);
    }

    /// Records a change that programs repeat all day: once a minute for each client, subject and outcome.
    ///
    /// @param subject the name of the thing that is changed
    public void routineChange(ClientIdentity client, String call, String subject, Message request, Status outcome) {
        var values = List.of(
                call,
                ServerProblems.shortened(subject),
                outcome.getCode().name(),
                client.peerHost(),
                client.clientId());
        var key = WITHOUT_EFFECT.contains(outcome.getCode())
                ? new AuditShare.Key(Kind.ATTEMPT, INTERVAL, values)
                : new AuditShare.Key(Kind.COMMIT, INTERVAL, values);
        int bytesMax = key.kind() == Kind.ATTEMPT ? BRIEF_REQUEST_BYTES_MAX : REQUEST_BYTES_MAX;
        merge(key, change(client, call, request, outcome, bytesMax));
    }

    private AuditEvent change(ClientIdentity client, String call, Message request, Status outcome, int bytesMax) {
        var code = outcome.getCode();
        var message = Optional.ofNullable(outcome.isOk() ? null : outcome.getDescription())
                .map(AuditLog::cut);
        long heapBytes = (long) HEAP_BYTES_PER_REQUEST_BYTE * request.getSerializedSize()
                + 2L * message.orElse("").length();
        return event("change", call, client, heapBytes, line -> {
            line.addProperty("what", call);
            line.add("request", RequestSummary.of(request, bytesMax));
            line.addProperty("outcome", code.name());
            message.ifPresent(text -> line.addProperty("message", text));
        });
    }

    private AuditEvent event(
            String name, String category, ClientIdentity client, long heapBytes, Consumer<JsonObject> details) {
        long identityBytes =
                2L * (client.principalName().length() + client.clientId().length());
        return new AuditEvent(
                clock.instant(), name, category, client, EVENT_HEAP_BYTES + identityBytes + heapBytes, details);
    }

    private static String cut(String message) {
        return message.length() <= MESSAGE_CHARS_MAX ? message : message.substring(0, MESSAGE_CHARS_MAX) + "…";
    }

    private void merge(AuditShare.Key key, AuditEvent event) {
        write(shares.record(event.client(), (share, lines) -> share.merge(key, event, lines)));
    }

    /// Runs outside the lock of the shares: a slow disk must not stop the calls that write no line.
    private static void write(List<String> lines) {
        lines.forEach(line -> LOG.info("{}", line));
    }

    /// Writes the pending counts of merged events, even if they are not due yet.
    @Override
    public void close() {
        timer.shutdown();
        write(shares.flush(clock.instant(), true));
    }
}
