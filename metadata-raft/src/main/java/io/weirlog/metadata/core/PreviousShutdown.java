package io.weirlog.metadata.core;

import io.weirlog.metadata.command.MetadataCommand.RegisterBroker;
import io.weirlog.metadata.image.BrokerImage;

/// The way a broker's previous run ended. It determines what the broker's replicas may have lost (R10).
public enum PreviousShutdown {
    /// Nothing that was written is gone: everything was flushed, or the machine went on and kept what was not.
    CLEAN,
    /// What had not been synced may be gone.
    UNCLEAN,
    /// Some of the directories it had its logs in are gone, or are older copies. [DirectoryRules] knows which logs
    /// those had.
    PARTLY_WIPED,
    /// None of the directories it had its logs in is there any more.
    WIPED;

    public static PreviousShutdown of(MetadataState state, BrokerImage former, RegisterBroker next) {
        var before = former.directories();
        if (!before.isEmpty() && before.stream().noneMatch(next.directories()::contains)) {
            return WIPED;
        }
        // A disk that is not there any more took what was on it along, however clean the stop was.
        if (!next.directories().containsAll(before)) {
            return state.has(Feature.SYNCED_REPLICAS_SURVIVE_CRASHES) ? PARTLY_WIPED : UNCLEAN;
        }
        return GenerationRules.hasOlderCopy(state, next) ? PARTLY_WIPED : ofProcess(state, former, next);
    }

    /// For the logs in a directory that is as the previous run left it.
    static PreviousShutdown ofProcess(MetadataState state, BrokerImage former, RegisterBroker next) {
        boolean stoppedCleanly =
                next.cleanlyStopped().filter(former.epoch()::equals).isPresent();
        boolean onlyKilled = state.has(Feature.BOOT_IDS)
                && former.bootId().isPresent()
                && former.bootId().equals(next.bootId());
        return stoppedCleanly || onlyKilled ? CLEAN : UNCLEAN;
    }
}
