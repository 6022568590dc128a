package io.weirlog.simulation;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// What the simulated machines and quorum do right, and a test that puts a known bug back does wrong.
class SimSwitches {
    /// R1, R10: whoever has an answer to a command has the metadata that it belongs to. Otherwise a broker that has
    /// registered takes up roles of its former life.
    protected boolean repliesBringTheirMetadata() {
        return true;
    }

    /// R10: which life a starting broker says to have ended cleanly.
    protected Optional<BrokerEpoch> cleanlyStopped(Optional<BrokerEpoch> noted, Optional<BrokerEpoch> former) {
        return noted;
    }

    /// R10: the identities that data directories without their content have.
    protected List<UUID> directoriesOfWipedDisk(List<UUID> before, List<UUID> fresh) {
        return fresh;
    }

    /// What becomes of what the controller has decided.
    protected MetadataEvent decided(MetadataEvent event, MetadataState before) {
        return event;
    }

    /// What the controller makes of a command, in the state that it finds.
    protected MetadataCommand applied(MetadataCommand command, MetadataState state) {
        return command;
    }
}
