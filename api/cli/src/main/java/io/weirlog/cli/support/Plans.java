package io.weirlog.cli.support;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.client.Calls;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.SafeText;
import io.weirlog.v1.ConfirmChangeRequest;
import io.weirlog.v1.ConfirmChangeResponse;
import io.weirlog.v1.Plan;
import io.weirlog.v1.PlanChangeRequest;
import io.weirlog.v1.PlanPart;
import io.weirlog.v1.PlanServiceGrpc;
import io.weirlog.v1.PlanTerms;
import io.weirlog.wire.Changes;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// Shows the broker's plan of a change, and confirms it. The command computes nothing itself.
public record Plans(Calls calls, Streams streams) {
    /// With `--yes` nobody ends the rounds by declining.
    private static final int ROUNDS_MAX = 5;
    /// A plan waits for absent brokers, which takes longer than an ordinary attempt may.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final Plan UNKNOWN = Plan.newBuilder()
            .addParts(PlanPart.newBuilder().setText("This broker is too old to say what the change does."))
            .build();

    /// @param report what was done, in the broker's words
    /// @param response empty if there was nothing to do
    public record Done<R>(String report, Optional<R> response) {}

    /// Decides whether a plan is carried out.
    @FunctionalInterface
    public interface Consent {
        /// @throws CommandFailed if it is not
        void require(Plan plan) throws CommandFailed;
    }

    /// Fails as the change itself would.
    public Plan plan(Message request) {
        var asked = PlanChangeRequest.newBuilder().setChange(Changes.of(request));
        return calls.callOnce(PlanServiceGrpc.getPlanChangeMethod(), asked.build(), TIMEOUT)
                .getPlan();
    }

    /// Returns a plan that is only shown. An older broker's plan says that it knows none.
    public Plan preview(Message request) {
        return planIfKnown(request).orElse(UNKNOWN);
    }

    private Optional<Plan> planIfKnown(Message request) {
        try {
            return Optional.of(plan(request));
        } catch (WeirlogException e) {
            if (e.code() != Status.Code.UNIMPLEMENTED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /// Prints the plan to standard error, asks, and makes the change. With `--yes` it only makes the change.
    ///
    /// @param done completes "nothing was ..."
    public <Q extends Message, R extends Message> Done<R> carryOut(
            MethodDescriptor<Q, R> method, Q request, Confirmation confirmation, String question, String done)
            throws CommandFailed {
        return carryOut(method, request, plan -> {
            if (!confirmation.isGiven()) {
                streams.err().println(text(plan));
                confirmation.require(streams, question, done);
            }
        });
    }

    /// Plans the change and makes it. If the plan has become stale, `consent` gets the new one.
    public <Q extends Message, R extends Message> Done<R> carryOut(
            MethodDescriptor<Q, R> method, Q request, Consent consent) throws CommandFailed {
        var plan = planIfKnown(request);
        if (plan.isEmpty()) {
            consent.require(UNKNOWN);
            return new Done<>("The change was made.", Optional.of(calls.callOnce(method, request, TIMEOUT)));
        }
        return confirm(method, plan.get(), consent);
    }

    /// Makes the change of a plan that was made earlier.
    public <R extends Message> Done<R> confirm(MethodDescriptor<?, R> method, Plan first, Consent consent)
            throws CommandFailed {
        var plan = first;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            if (!plan.hasTerms()) {
                return new Done<>(text(plan), Optional.empty());
            }
            consent.require(plan);
            var answer = send(plan.getTerms());
            if (!answer.hasNewPlan()) {
                var response =
                        method.parseResponse(answer.getResponse().getValue().newInput());
                return new Done<>(SafeText.ofLines(answer.getReport()), Optional.of(response));
            }
            var stale =
                    PlanPart.newBuilder().setText("Nothing was done, because the cluster has changed since the plan.");
            plan = answer.getNewPlan().toBuilder().addParts(0, stale).build();
        }
        throw new CommandFailed("nothing was done, because the cluster changes faster than a plan is confirmed");
    }

    /// Only a request with an id is safe to repeat when its answer is lost.
    private ConfirmChangeResponse send(PlanTerms terms) {
        var method = PlanServiceGrpc.getConfirmChangeMethod();
        var request = ConfirmChangeRequest.newBuilder().setTerms(terms).build();
        var type = Changes.request(terms.getChange()).orElseThrow().getDescriptorForType();
        return type.findFieldByName("request_id") == null
                ? calls.callOnce(method, request, TIMEOUT)
                : calls.call(method, request);
    }

    public static String text(Plan plan) {
        return plan.getPartsList().stream().map(Plans::text).collect(Collectors.joining(System.lineSeparator()));
    }

    private static String text(PlanPart part) {
        if (part.getColumnsCount() == 0) {
            return SafeText.ofLines(part.getText());
        }
        var table = new TextTable(part.getColumnsList().stream()
                .map(heading -> heading.toUpperCase(Locale.ROOT))
                .toArray(String[]::new));
        part.getRowsList().forEach(row -> table.row(row.getCellsList().toArray()));
        return part.getOmittedRows() == 0
                ? table.toString()
                : table + System.lineSeparator() + "The plan covers "
                        + Quantities.count(part.getOmittedRows(), "more row") + ".";
    }
}
