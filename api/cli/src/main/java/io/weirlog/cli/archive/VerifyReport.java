package io.weirlog.cli.archive;

import com.google.gson.JsonObject;
import io.weirlog.cli.support.Json;
import io.weirlog.cli.support.Progress;
import io.weirlog.cli.support.Quantities;
import io.weirlog.server.restore.BackupFinding;
import io.weirlog.server.restore.BackupVerification;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Collects the result of `archive verify`. It counts all findings, and keeps only the first ones.
final class VerifyReport implements BackupVerification.Listener {
    private static final int KEPT_MAX = 10_000;

    private final BackupVerification verification;
    private final Progress progress;
    private final Consumer<BackupFinding> printer;
    private final List<BackupFinding> kept = new ArrayList<>();
    private long omitted;
    private long objects;
    private long bytes;
    private long problems;
    private long repaired;

    VerifyReport(BackupVerification verification, Progress progress, Consumer<BackupFinding> printer) {
        this.verification = verification;
        this.progress = progress;
        this.printer = printer;
    }

    @Override
    public void found(BackupFinding finding) {
        printer.accept(finding);
        problems += finding.isWarning() ? 0 : 1;
        if (kept.size() < KEPT_MAX) {
            kept.add(finding);
        } else {
            omitted++;
        }
    }

    @Override
    public void checked(long moreObjects, long moreBytes) {
        objects += moreObjects;
        bytes += moreBytes;
        progress.at(bytes);
    }

    /// Returns the lost records that a broker's disk may still have.
    List<BackupFinding.Records> repairable() {
        return kept.stream()
                .filter(finding -> !finding.isWarning())
                .flatMap(finding -> finding.records().stream())
                .filter(records -> !records.isDeleted())
                .toList();
    }

    void repaired(long count) {
        repaired = count;
    }

    long remaining() {
        return problems - repaired;
    }

    String text(boolean listingOnly) {
        return (listingOnly ? "listed " : "read ") + Quantities.count(objects, "object") + " of "
                + Quantities.count(verification.topicCount(), "topic")
                + " in " + verification.backup() + ", as of " + verification.time() + ": "
                + (problems == 0 ? "no problems" : Quantities.count(problems, "problem"))
                + (repaired == 0 ? "" : ", " + Quantities.number(repaired) + " repaired");
    }

    JsonObject json() {
        var json = Json.object("backup", verification.backup());
        json.addProperty("checkpoint_time", verification.time().toString());
        json.addProperty("topics", verification.topicCount());
        json.addProperty("objects", objects);
        json.addProperty("bytes", bytes);
        json.addProperty("problems", problems);
        json.addProperty("repaired", repaired);
        json.add("findings", Json.array(kept, VerifyReport::findingJson));
        json.addProperty("omitted_findings", omitted);
        return json;
    }

    private static JsonObject findingJson(BackupFinding finding) {
        var json = Json.object("key", finding.key());
        json.addProperty("warning", finding.isWarning());
        json.addProperty("problem", finding.problem());
        finding.records().ifPresent(records -> {
            json.addProperty("topic", records.topic());
            json.addProperty("deleted", records.isDeleted());
            json.addProperty("partition", records.partition().partition());
            json.addProperty("start_offset", records.startOffset());
            json.addProperty("end_offset", records.endOffset());
        });
        return json;
    }
}
