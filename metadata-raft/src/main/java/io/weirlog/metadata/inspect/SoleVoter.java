package io.weirlog.metadata.inspect;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.PreviousVoterState;
import io.weirlog.metadata.VoterHistory;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.FeatureGate;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.metadata.quorum.VoterMark;
import io.weirlog.metadata.ratis.RaftLogFile;
import io.weirlog.metadata.ratis.VotesFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Lets a controller continue alone after the permanent loss of the majority. It appends an entry that makes it the
/// only voter, which commits its whole log. Changes that only the others had are lost. The term leaps, which shuts the
/// former voters out ([VoterHistory]). From feature level 4 on, a second entry opens a recovery.
public final class SoleVoter {
    private SoleVoter() {}

    /// @param voter the remaining voter
    /// @param former the voters before the change
    /// @param index the index of the last entry that it holds
    /// @param term the term of that entry
    /// @param recovers whether the cluster starts with an open recovery
    public record Result(BrokerId voter, List<BrokerId> former, long index, long term, boolean recovers) {}

    /// @param dryRun whether to only report the result, without changing anything
    /// @throws MetadataFilesException if the voter cannot continue alone; nothing was changed
    public static Result make(Path folder, boolean dryRun) throws IOException, MetadataFilesException {
        return StoppedNode.change(folder, dryRun, metadata -> make(metadata, MetadataFiles.open(metadata), dryRun));
    }

    private static Result make(Path metadata, MetadataFiles files, boolean dryRun)
            throws IOException, MetadataFilesException {
        var voter = voterOf(metadata);
        long nextTerm = VoterHistory.termAfterLeap(files.term(), System.currentTimeMillis());
        var _ = RaftLogRepair.cutTornEnd(metadata, files, true);
        var voters = files.voters().orElseThrow(() -> new MetadataFilesException("this node knows no controllers"));
        var address = Optional.ofNullable(voters.addresses().get(voter))
                .orElseThrow(() -> new MetadataFilesException(
                        "node " + voter + " does not vote; the controllers are " + voters.voters()));
        long index = -1;
        long term = 0;
        Optional<RaftLogFile> last = Optional.empty();
        for (var path : files.logFiles()) {
            var file = RaftLogFile.read(path);
            if (!file.entries().isEmpty()) {
                index = file.entries().getLast().index();
                term = file.entries().getLast().term();
            }
            last = Optional.of(file).filter(RaftLogFile::isOpen);
        }
        var snapshots = files.snapshots();
        if (!snapshots.isEmpty() && snapshots.getLast().index() > index) {
            if (!files.logFiles().isEmpty()) {
                throw new MetadataFilesException(
                        "the log ends before the newest snapshot: start the node once, stop it, and try again");
            }
            index = snapshots.getLast().index();
            term = snapshots.getLast().term();
        }
        var image = files.replay(OptionalLong.of(index)).image();
        var opening = opening(image);
        if (!dryRun && (!voters.isSole() || opening.isPresent() || VoterMark.FORCING.isIn(metadata))) {
            VoterMark.FORCING.set(metadata);
            // Truncate a torn tail here: the repair command refuses a voter with peers, and they cannot restore it.
            var _ = RaftLogRepair.cutTornEnd(metadata, files, false);
            var sole = new RaftLogFile.Entry.Voters(index + 1, term, List.of(voter), List.of(), Map.of(voter, address));
            RaftLogFile.appendSoleVoter(files.current(), last, sole, opening);
            new VotesFile(files.current()).begin(nextTerm);
            VoterMark.FORCING.clear(metadata);
        }
        return new Result(voter, voters.voters(), index, term, opening.isPresent());
    }

    private static BrokerId voterOf(Path metadata) throws IOException, MetadataFilesException {
        var voter = MetadataQuorum.formerVoter(metadata)
                .orElseThrow(() -> new MetadataFilesException(metadata + " does not name its node"));
        if (MetadataQuorum.formerState(metadata) == PreviousVoterState.REMOVED) {
            throw new MetadataFilesException(
                    "node " + voter + " was removed from the controllers: its metadata is stale");
        }
        if (VoterMark.SUPERSEDED.isIn(metadata)) {
            throw new MetadataFilesException("the cluster has continued without this metadata. If all newer metadata"
                    + " is lost, delete " + VoterMark.SUPERSEDED.fileIn(metadata) + " and try again");
        }
        return voter;
    }

    /// Returns the command that opens a recovery. A repeated run needs it too: this copy may have been started before.
    private static Optional<byte[]> opening(MetadataImage image) {
        var open = new HistoryRequest.Open(Optional.empty(), System.currentTimeMillis());
        var command = new MetadataCommand.AlterHistory(new RequestId(UUID.randomUUID()), open);
        return FeatureGate.refusal(image.featureLevel(), command).isEmpty()
                ? Optional.of(CommandCodec.encode(command))
                : Optional.empty();
    }
}
