package io.weirlog.metadata;

import io.weirlog.metadata.command.MetadataReply;

/// The outcome of one attempt to submit a command at this node.
public sealed interface Submission {
    /// The command was committed and applied.
    record Answered(MetadataReply reply) implements Submission {}

    /// The command never reached the log, because this node does not lead, is not ready, or is stopping.
    record NotAppended(String reason) implements Submission {}

    /// The command never reached the log, because too many commands are pending.
    record Overloaded(String reason) implements Submission {}

    /// The leader appended the command and then stepped down or stopped. The command may be committed or lost.
    record Unknown(String reason) implements Submission {}
}
