package io.weirlog.cli.declare;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.v1.PlanTone;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Collects the changes that one declared thing needs.
public record Comparison(Declaration declaration, Target target, String subject, List<Change> changes) {
    public WeirlogClient client() {
        return target.client();
    }

    public void warn(String text) {
        target.plans().streams().report("warning: " + subject + ": " + text);
    }

    /// Does nothing if there is no difference.
    public void add(Change.Step step, List<String> differences, Runnable calls) {
        if (!differences.isEmpty()) {
            changes.add(new Change(step, subject, differences, calls));
        }
    }

    /// Adds a change that consists of one request, which the broker checks now.
    public <Q extends Message> void add(
            Change.Step step, List<String> differences, MethodDescriptor<Q, ?> method, Q request) {
        if (!differences.isEmpty()) {
            plan(request);
            add(step, differences, () -> client().calls().call(method, request));
        }
    }

    /// Returns whether the thing already has a change in that step.
    public boolean has(Change.Step step) {
        return changes.stream().anyMatch(change -> change.step() == step);
    }

    /// Runs a call that asks whether the cluster would accept a change. Such a call needs the rights of the change.
    public void validate(Runnable call) {
        try {
            call.run();
        } catch (WeirlogException e) {
            if (!target.onlyLooks() || e.code() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
        }
    }

    /// Lets the broker plan a change, which fails as the change would, and passes on the plan's losses. The change must
    /// not depend on another one of the file.
    public void plan(Message request) {
        try {
            validate(() -> target.plans().plan(request).getPartsList().stream()
                    .filter(part -> part.getTone() == PlanTone.PLAN_TONE_LOSS)
                    .forEach(part -> warn(part.getText())));
        } catch (WeirlogException e) {
            if (e.code() != Status.Code.UNIMPLEMENTED) {
                throw e;
            }
        }
    }

    /// Returns a line such as "lease 30s -> 1m" for each wanted value that is not the present one.
    public static List<String> differences(Map<String, ?> present, Map<String, ?> wanted) {
        return wanted.entrySet().stream()
                .filter(one -> !one.getValue().equals(present.get(one.getKey())))
                .map(one -> one.getKey() + " " + shown(Objects.toString(present.get(one.getKey()), "none")) + " -> "
                        + shown(one.getValue()))
                .toList();
    }

    /// Returns the line for a thing that does not exist yet.
    public static List<String> creation(Map<String, ?> values) {
        return List.of(values.entrySet().stream()
                .map(one -> one.getKey() + " " + shown(one.getValue()))
                .collect(Collectors.joining(", ", values.isEmpty() ? "create" : "create with ", "")));
    }

    private static Object shown(Object value) {
        return value.equals("") ? "''" : value;
    }
}
