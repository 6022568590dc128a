package io.weirlog.mirror.core;

import io.weirlog.v1.Problem;
import java.util.Optional;

/// The creation, reversal or adjustment that one topic needs in the target.
///
/// ```
/// none ──a survey's verdict──► due ──► running ──its answer──► none, until a survey begins after that answer
/// ```
final class TopicChange {
    private Optional<Change> due = Optional.empty();
    private Optional<Change> running = Optional.empty();
    private Optional<Refusal> refusal = Optional.empty();
    private long endedInSurvey;

    /// The target may show a value in another form than it took, so the same change is not made twice in a row.
    private Optional<Change> applied = Optional.empty();

    /// Returns whether this survey may show the topic before the last change.
    boolean outdates(long survey) {
        return running.isPresent() || survey <= endedInSurvey;
    }

    /// Returns the verdict, or `Follow` in place of an adjustment that was just made.
    Verdict withoutRepetition(Verdict verdict) {
        if (verdict instanceof Verdict.Adjust(var change) && applied.equals(Optional.of(change))) {
            return new Verdict.Follow();
        }
        applied = Optional.empty();
        return verdict;
    }

    void plan(Optional<Change> change) {
        due = change;
        refusal = refusal.filter(_ -> due.isPresent());
    }

    void cancel() {
        due = Optional.empty();
    }

    boolean isDue() {
        return due.isPresent();
    }

    Change begin() {
        running = due;
        due = Optional.empty();
        return running.orElseThrow();
    }

    /// @param survey the number of the latest survey that has begun
    void ended(Optional<Problem> failure, long survey, Time now) {
        refusal = failure.map(problem -> Refusal.after(refusal, "the target refuses a change", problem, now));
        applied = running.filter(change -> failure.isEmpty() && change instanceof Change.Alter);
        running = Optional.empty();
        endedInSurvey = survey;
    }

    Optional<Refusal> refusal() {
        return refusal;
    }
}
