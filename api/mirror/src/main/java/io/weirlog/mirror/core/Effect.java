package io.weirlog.mirror.core;

import io.weirlog.mirror.state.Changes;
import io.weirlog.storage.v1.MirroredPartition;
import java.util.Set;

/// What [MirrorMachine] wants done. The comments name the events that answer it.
public sealed interface Effect {
    /// Reads both clusters without their offsets: `Looked`, `LookFailed` or `Refused`.
    record Look() implements Effect {}

    /// Checks the rights and the options, and only then writes: `Claimed`, `Refused` or `Lost`.
    ///
    /// @param isFirst whether neither cluster has followed the other
    record Claim(Changes changes, Set<String> topics, boolean isFirst) implements Effect {}

    /// Cancels all work. No event of an earlier effect follows.
    record Leave() implements Effect {}

    /// Ends the process.
    record Quit(String reason) implements Effect {}

    record Note(String text) implements Effect {}

    /// `Written` or `Lost`.
    record Write(Changes changes) implements Effect {}

    /// `Surveyed`, `SurveyFailed` or `Lost`.
    record TakeSurvey(boolean withPositions) implements Effect {}

    /// `Changed`.
    record Apply(String topic, Change change) implements Effect {}

    /// `Equal`, `Diverged` or `Broken`.
    record Compare(Lane lane, MirroredPartition checked) implements Effect {}

    /// Any number of `Copied` and `Missed`, and at last perhaps `Broken`.
    record Copy(Lane lane, MirroredPartition from) implements Effect {}

    /// Lets a lane fill its gaps before `end`, which the stored state counts.
    record Fill(Lane lane, long end) implements Effect {}

    /// `KeysEqual`, `KeysRefused`, `Diverged` or `Broken`.
    record CompareKeys(Lane lane, long end) implements Effect {}

    record Close(Lane lane) implements Effect {}

    /// `Stored` or `Lost`.
    record Store(Checkpoint checkpoint) implements Effect {}

    /// `AccessCopied` or `Lost`.
    record CopyAccess() implements Effect {}
}
