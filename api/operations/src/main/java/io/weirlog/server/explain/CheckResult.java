package io.weirlog.server.explain;

import io.weirlog.common.BrokerId;
import io.weirlog.server.explain.finding.Finding;
import io.weirlog.server.explain.text.FindingTexts;
import io.weirlog.v1.ProductionCheck;
import io.weirlog.v1.ProductionStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Collects the findings of one production check. A failure outranks an unknown result, and either prevents a pass.
final class CheckResult {
    private final String name;
    private final Set<String> messages = new LinkedHashSet<>();
    private final Set<String> remedies = new LinkedHashSet<>();
    private final List<String> notices = new ArrayList<>();
    private boolean failed;

    CheckResult(String name) {
        this.name = name;
    }

    CheckResult failIf(boolean condition, String message, String remedy) {
        failed |= condition;
        return unknownIf(condition, message, remedy);
    }

    /// Fails the check if there are culprits, and appends their names to the message.
    CheckResult failFor(Collection<?> culprits, String message, String remedy) {
        failed |= !culprits.isEmpty();
        return unknownFor(culprits, message, remedy);
    }

    void fail(Finding finding) {
        var text = FindingTexts.of(finding);
        failIf(true, text.what(), text.remedy());
        remedies.add("`weirlog explain cluster` has the details.");
    }

    CheckResult unknownIf(boolean condition, String message, String remedy) {
        if (condition) {
            messages.add(message);
            remedies.add(remedy);
        }
        return this;
    }

    CheckResult unknownFor(Collection<?> culprits, String message, String remedy) {
        // A bare id would read like a count.
        var names = culprits.stream()
                .map(one -> one instanceof BrokerId ? "node " + one : one)
                .toList();
        return unknownIf(!culprits.isEmpty(), message + ": " + FindingTexts.names(names) + ".", remedy);
    }

    /// Adds risks that leave the status alone, because scripts rely on it.
    CheckResult noting(List<String> risks) {
        notices.addAll(risks);
        return this;
    }

    ProductionCheck orPass(String message) {
        var check = ProductionCheck.newBuilder().setName(name).addAllNotices(notices);
        if (messages.isEmpty()) {
            return check.setStatus(ProductionStatus.PRODUCTION_STATUS_PASS)
                    .setMessage(message)
                    .build();
        }
        return check.setStatus(
                        failed ? ProductionStatus.PRODUCTION_STATUS_FAIL : ProductionStatus.PRODUCTION_STATUS_UNKNOWN)
                .setMessage(String.join(" ", messages))
                .setRemedy(String.join(" ", remedies))
                .build();
    }
}
