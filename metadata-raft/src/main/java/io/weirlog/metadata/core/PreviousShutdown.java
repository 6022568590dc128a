package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.image.BrokerImage;

/// The way a broker's previous run ended. It determines what the broker's replicas may have lost (R10).
public enum PreviousShutdown {
    /// No writes were lost: the broker flushed everything, or the page cache survived because there was no reboot.
    CLEAN,
    /// Unsynced writes may be lost.
    UNCLEAN,
    /// Some of the broker's data directories are missing or are older copies. [DirectoryRules] determines which logs
    /// are affected.
    PARTLY_WIPED,
    /// All of the broker's previous data directories are missing.
    WIPED;

    public static PreviousShutdown of(MetadataState state, BrokerImage former, RegisterBroker next) {
        var before = former.directories();
        if (!before.isEmpty() && before.stream().noneMatch(next.directories()::contains)) {
            return WIPED;
        }
        // The logs on a missing disk are lost even after a clean shutdown.
        if (!next.directories().containsAll(before)) {
            return state.has(Feature.SYNCED_REPLICAS_SURVIVE_CRASHES) ? PARTLY_WIPED : UNCLEAN;
        }
        return GenerationRules.hasOlderCopy(state, next) ? PARTLY_WIPED : ofProcess(state, former, next);
    }

    /// Classifies the shutdown for logs whose directory is as the previous run left it.
    static PreviousShutdown ofProcess(MetadataState state, BrokerImage former, RegisterBroker next) {
        boolean stoppedCleanly =
                next.cleanlyStopped().filter(former.epoch()::equals).isPresent();
        boolean onlyKilled = state.has(Feature.BOOT_IDS)
                && former.bootId().isPresent()
                && former.bootId().equals(next.bootId());
        return stoppedCleanly || onlyKilled ? CLEAN : UNCLEAN;
    }
}
