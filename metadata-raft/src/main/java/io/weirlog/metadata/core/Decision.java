package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import java.util.List;

/// The result of applying a rule to a command: the events, in order, and the reply.
///
/// @param mayPass whether the command was rejected only for transient reasons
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
