package io.weirlog.mirror.core;

import io.weirlog.mirror.state.MirrorState;
import io.weirlog.v1.Problem;
import java.util.Map;
import java.util.Optional;

/// The passing of time, or the result of an [Effect].
public sealed interface Event
        permits LaneEvent,
                Event.Tick,
                Event.Looked,
                Event.LookFailed,
                Event.Claimed,
                Event.Refused,
                Event.Lost,
                Event.Written,
                Event.Surveyed,
                Event.SurveyFailed,
                Event.Changed,
                Event.Stored,
                Event.AccessCopied {

    record Tick() implements Event {}

    record Looked(Survey.Sites sites) implements Event {}

    /// @param target present if only the source has failed
    record LookFailed(String problem, Optional<ClusterView> target) implements Event {}

    /// @param configs those of the options, without units
    record Claimed(MirrorState state, Map<String, String> configs) implements Event {}

    /// A login lacks a right, the target refuses an option, or the process cannot go on.
    record Refused(String reason) implements Event {}

    /// Another process has written the state, or the claim has failed.
    record Lost(String reason) implements Event {}

    record Written(Optional<Problem> failure) implements Event {}

    record Surveyed(Survey survey) implements Event {}

    record SurveyFailed(String problem) implements Event {}

    record Changed(String topic, Optional<Problem> failure) implements Event {}

    /// @param state the target's afterwards. It may have the checkpoint even after a failure
    record Stored(MirrorState state, Optional<Problem> failure) implements Event {}

    /// @param report empty if a cluster has not answered
    record AccessCopied(Optional<AccessReport> report) implements Event {}
}
