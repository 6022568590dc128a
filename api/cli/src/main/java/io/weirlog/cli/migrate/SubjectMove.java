package io.weirlog.cli.migrate;

import io.grpc.Status;
import io.weirlog.client.WeirlogException;
import io.weirlog.mirror.schemas.VersionCopy;
import io.weirlog.server.schema.Subjects;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaSettings;
import java.util.ArrayList;
import java.util.List;

/// The state of one subject during a run.
final class SubjectMove {
    final SourceRegistry.Subject source;
    final List<String> notes = new ArrayList<>();
    final List<String> problems = new ArrayList<>();
    /// The subject's own settings in Weirlog before this run.
    SchemaSettings before = SchemaSettings.getDefaultInstance();
    /// Whether programs may have changed the subject in Weirlog. It then no longer follows the source.
    boolean wasOpen;
    /// Whether Weirlog accepts the subject's name, and lets this user change it.
    boolean isUsable;
    boolean isOpened;
    int copied;
    int compared;

    @FunctionalInterface
    interface Step {
        void run() throws MigrationFailed;
    }

    SubjectMove(SourceRegistry.Subject source) {
        this.source = source;
    }

    String name() {
        return source.name();
    }

    /// Only the names `T-key` and `T-value` outside a context reveal a subject's topic.
    boolean mayServe(String topic) {
        var own = Subjects.resource(name());
        return own.equals(topic) || own.equals(name()) || name().startsWith(":.");
    }

    void found(SchemaSettings own, boolean hasVersions) {
        before = own;
        wasOpen = hasVersions && own.getMode() != SchemaMode.SCHEMA_MODE_IMPORT;
    }

    /// Records a refusal as a problem of this subject, and returns whether there was none.
    ///
    /// @param context begins the problem's text
    boolean attempt(String context, Step step) {
        try {
            run(step);
            return true;
        } catch (VersionCopy.Refused e) {
            problems.add(context + e.getMessage());
            return false;
        }
    }

    /// @throws WeirlogException for a failure that is no refusal, and would only repeat for each subject
    static void run(Step step) throws VersionCopy.Refused {
        try {
            step.run();
        } catch (MigrationFailed e) {
            throw new VersionCopy.Refused(String.valueOf(e.getMessage()));
        } catch (WeirlogException e) {
            if (e.reason() != ErrorReason.ERROR_REASON_SCHEMA_REFUSED
                    && e.reason() != ErrorReason.ERROR_REASON_UNKNOWN_SCHEMA
                    && e.code() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            throw new VersionCopy.Refused(String.valueOf(e.getMessage()));
        }
    }

    /// Records a difference from the source, which an open subject may have.
    void differs(String text) {
        (wasOpen ? notes : problems).add(text);
    }

    String state(boolean dryRun) {
        if (!problems.isEmpty()) {
            return dryRun ? "cannot be moved" : "incomplete";
        }
        if (wasOpen || isOpened) {
            return "moved";
        }
        return dryRun ? "to move" : "copied";
    }
}
