package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import java.util.List;

/// What a rule makes of a command: the changes, in order, and the answer.
///
/// @param mayPass whether the command was refused only for what may be otherwise soon, without anybody's doing
record Decision(List<MetadataEvent> events, MetadataReply reply, boolean mayPass) {
    Decision {
        events = List.copyOf(events);
    }

    Decision(List<MetadataEvent> events, MetadataReply reply) {
        this(events, reply, false);
    }

    static Decision reject(MetadataReply.Rejected rejection) {
        return new Decision(List.of(), rejection);
    }

    static Decision reject(RejectReason reason, String message) {
        return reject(new MetadataReply.Rejected(reason, message));
    }
}
