package io.weirlog.server.grpc.plan;

import com.google.common.base.Ascii;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.grpc.Rpc;
import io.weirlog.server.grpc.RpcTable;
import io.weirlog.server.grpc.admin.MetadataRequests;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.security.CallRights;
import io.weirlog.v1.Plan;
import io.weirlog.v1.PlanPart;
import io.weirlog.v1.PlanTerms;
import io.weirlog.v1.PlanTone;
import io.weirlog.v1.RecordEncoding;
import io.weirlog.wire.Changes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/// A plan while its [Planner] writes it. All that it shows is binding, apart from asides: if the same text does not
/// come out again, the confirmation changes nothing.
///
/// @param <R> the response of the planned call
final class Draft<R extends Message> {
    static final String VALIDATE_ONLY = "validate_only";

    private static final int PARTS_MAX = 200;
    private static final int ROWS_MAX = 1_000;
    private static final int TEXT_CHARS_MAX = 4_000;
    /// The tables of a plan end after this many characters in all.
    private static final int TABLE_CHARS_MAX = 500_000;
    /// The announced loss of a plan which says that the loss still grows.
    private static final long GROWING = Long.MAX_VALUE;

    private final Reach reach;
    private final PlanTerms agreed;
    private final Message request;
    private final MethodDescriptor<Message, R> method;
    private final Runnable planner;
    private final Plan.Builder plan = Plan.newBuilder();
    private final Hasher facts = Hashing.sha256().newHasher();
    private final Map<String, Long> losses = new HashMap<>();
    private Message pinned;
    private Supplier<R> action;
    private Function<R, String> report = _ -> "The change was made.";
    private boolean hasWork = true;
    private int omittedParts;
    private int tableChars;

    /// @param headers those of the client's call
    record Reach(PlanApi.Broker broker, NestedCalls calls, NestedCalls dryCalls, Metadata headers) {}

    /// @param agreed has only the change, unless the client confirms
    @SuppressWarnings("unchecked") // The planner was chosen by the request's class.
    <Q extends Message> Draft(Planner<Q, R> planner, PlanTerms agreed, Reach reach) {
        this.reach = reach;
        this.agreed = agreed;
        this.request = Changes.request(agreed.getChange()).orElseThrow();
        this.method = (MethodDescriptor<Message, R>) planner.method();
        this.planner = () -> planner.describe().accept((Q) request, this);
        this.pinned = request;
        this.action = () -> call(method, request);
    }

    PlanApi.Broker broker() {
        return reach.broker;
    }

    RecordEncoding encoding() {
        return agreed.getChange().getEncoding();
    }

    MetadataImage image() {
        return reach.broker.topics().image();
    }

    /// Runs the request through its own service without an effect, and fails as the request would. The request must
    /// have `validate_only`, or belong to `AccessService`.
    R check() {
        var field = request.getDescriptorForType().findFieldByName(VALIDATE_ONLY);
        return field == null
                ? reach.dryCalls.call(method, reach.headers, request).getLast()
                : call(method, request.toBuilder().setField(field, true).build());
    }

    /// Returns the reply that the command would get now, and fails as its rejection would.
    ///
    /// @param topic the topic that the command concerns; empty for none
    MetadataReply check(MetadataCommand command, String topic) {
        return MetadataRequests.accepted(image().dryRun(command), topic);
    }

    /// Makes a call with the client's rights. Its failure is the plan's.
    <Q, T> T call(MethodDescriptor<Q, T> called, Q with) {
        return stream(called, with).getLast();
    }

    <Q, T> List<T> stream(MethodDescriptor<Q, T> called, Q with) {
        // Only a record counts as written. A user who is over that quota must still be able to confirm other changes.
        var key = QuotaKey.BYTES_WRITTEN_PER_SECOND;
        if (RpcTable.row(called).orElseThrow().quotas().contains(key)) {
            var wait = RequestOrigin.current().admit(key, Rpc.message(with).getSerializedSize());
            if (!wait.isZero()) {
                throw new ProblemException(ServerProblems.quotaExceeded(key, wait));
            }
        }
        return reach.calls.call(called, reach.headers, with);
    }

    /// Makes a call that the plan can do without. It is empty if the client lacks a right, or if the call fails.
    <Q, T> Optional<T> tryCall(MethodDescriptor<Q, T> called, Q with) {
        try {
            return RpcTable.row(called).orElseThrow().needs(with, image()).stream()
                            .allMatch(CallRights.current()::has)
                    ? Optional.of(call(called, with))
                    : Optional.empty();
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    void say(String text) {
        add(PlanTone.PLAN_TONE_UNSPECIFIED, text);
        restsOn(text);
    }

    /// As [#say], but the figures in the text may change.
    void sayRoughly(String text) {
        add(PlanTone.PLAN_TONE_UNSPECIFIED, text);
        restsOn(text.replaceAll("[0-9][0-9,]*", ""));
    }

    void warn(String text) {
        add(PlanTone.PLAN_TONE_WARNING, text);
        restsOn(text);
    }

    /// Announces a loss of data that traffic does not change.
    void loses(String text) {
        add(PlanTone.PLAN_TONE_LOSS, text);
        restsOn(text);
    }

    /// Announces a loss that traffic may change. A smaller loss keeps the plan valid. After a greater one the new plan
    /// says that the loss still grows, and then holds for any amount. So a busy cluster cannot outrun its user.
    ///
    /// @param subject tells the plan's losses apart
    /// @param text names the amount; if it is empty, nothing is shown unless the loss grows
    /// @param growing says what else is lost until the confirmation
    void loses(String subject, long amount, String text, String growing) {
        long announced = agreed.getLossesOrDefault(subject, amount);
        boolean grows = amount > announced || announced == GROWING;
        losses.put(subject, grows ? GROWING : amount);
        if (grows || !text.isEmpty()) {
            add(PlanTone.PLAN_TONE_LOSS, grows ? (text + " " + growing).strip() : text);
        }
    }

    /// Adds a remark that is not binding, such as a figure that changes all the time.
    void aside(String text) {
        add(PlanTone.PLAN_TONE_ASIDE, text);
    }

    /// Adds a table, unless it has no rows.
    void table(String name, List<String> columns, List<List<String>> rows) {
        asideTable(name, columns, rows);
        rows.forEach(this::restsOn);
    }

    /// Adds a table that is not binding.
    void asideTable(String name, List<String> columns, List<List<String>> rows) {
        var table = PlanPart.newBuilder().setText(name).addAllColumns(columns);
        for (var row : rows) {
            if (table.getRowsCount() < ROWS_MAX && tableChars < TABLE_CHARS_MAX) {
                var cells = row.stream().map(Draft::cut).toList();
                tableChars += cells.stream().mapToInt(String::length).sum();
                table.addRowsBuilder().addAllCells(cells);
            }
        }
        if (!rows.isEmpty()) {
            add(table.setOmittedRows(rows.size() - table.getRowsCount()));
        }
    }

    /// Makes the plan stale if this fact changes, although it is not shown. Its `toString` must be equal on all
    /// brokers.
    void restsOn(Object fact) {
        facts.putUnencodedChars(fact.toString()).putChar('\0');
    }

    /// Says why the request would change nothing. The plan then cannot be confirmed.
    void nothingToDo(String why) {
        say(why);
        hasWork = false;
    }

    /// Replaces the request by one that leaves nothing to be resolved later. The confirmation plans and sends that one.
    void pin(Message resolved) {
        pinned = resolved;
    }

    /// Replaces the single call that carries the plan out.
    void carriedOutBy(Supplier<R> calls) {
        action = calls;
    }

    /// Sets what the user reads after the change.
    void reports(Function<R, String> text) {
        report = text;
    }

    private void add(PlanTone tone, String text) {
        add(PlanPart.newBuilder().setTone(tone).setText(cut(text)));
    }

    private void add(PlanPart.Builder part) {
        if (plan.getPartsCount() < PARTS_MAX) {
            plan.addParts(part);
        } else {
            omittedParts++;
        }
    }

    private static String cut(String text) {
        return Ascii.truncate(text, TEXT_CHARS_MAX, "… (cut)");
    }

    Message request() {
        return request;
    }

    /// Runs the planner, and completes the plan.
    void describe() {
        planner.run();
        if (omittedParts > 0) {
            plan.addPartsBuilder()
                    .setTone(PlanTone.PLAN_TONE_WARNING)
                    .setText("The plan is cut: it has " + Words.count(omittedParts, "more part") + ".");
        }
        var id = pinned.getDescriptorForType().findFieldByName("request_id");
        if (id != null && pinned.getField(id).equals(ByteString.EMPTY)) {
            pinned = pinned.toBuilder()
                    .setField(id, Uuids.bytes(UUID.randomUUID()))
                    .build();
        }
        if (hasWork) {
            plan.getTermsBuilder()
                    .setChange(agreed.getChange().toBuilder().clearCall().mergeFrom(Changes.of(pinned)))
                    .setFacts(facts.hash().toString())
                    .putAllLosses(losses);
        }
    }

    Plan plan() {
        return plan.build();
    }

    boolean holds() {
        return hasWork
                && plan.getTerms().getFacts().equals(agreed.getFacts())
                && losses.entrySet().stream()
                        .allMatch(loss -> loss.getValue() <= agreed.getLossesOrDefault(loss.getKey(), 0));
    }

    R carryOut() {
        return action.get();
    }

    String report(R response) {
        return report.apply(response);
    }
}
