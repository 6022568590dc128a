package io.weirlog.metadata.inspect;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.PreviousVoterState;
import io.weirlog.metadata.codec.CommandCodec;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.metadata.ratis.RaftLogFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/// Lets a controller go on alone when the majority is lost for good. By an entry at the end of its log it is the
/// only one that votes, and all that it holds is committed. What the others had committed without it is lost; and
/// none of them may come back with its old metadata, for with a majority of the old voters they would go on as
/// well. From feature level 4 on, a second entry opens a recovery.
public final class SoleVoter {
    private SoleVoter() {}

    /// @param voter who votes alone
    /// @param former all who voted before
    /// @param index of the last entry that it holds
    /// @param recovers whether the cluster starts with an open recovery
    public record Result(BrokerId voter, List<BrokerId> former, long index, boolean recovers) {}

    /// @param dryRun whether only to tell what would come of it
    /// @throws MetadataFilesException if it cannot go on alone; nothing was changed
    public static Result make(Path folder, boolean dryRun) throws IOException, MetadataFilesException {
        return StoppedNode.change(folder, metadata -> make(metadata, MetadataFiles.open(metadata), dryRun));
    }

    private static Result make(Path metadata, MetadataFiles files, boolean dryRun)
            throws IOException, MetadataFilesException {
        var voter = MetadataQuorum.formerVoter(metadata)
                .orElseThrow(() -> new MetadataFilesException(metadata + " does not name its node"));
        if (MetadataQuorum.formerState(metadata) == PreviousVoterState.REMOVED) {
            throw new MetadataFilesException(
                    "node " + voter + " was removed from the controllers: its metadata is stale");
        }
        var voters = files.voters().orElseThrow(() -> new MetadataFilesException("this node knows no controllers"));
        var address = Optional.ofNullable(voters.addresses().get(voter))
                .orElseThrow(() -> new MetadataFilesException(
                        "node " + voter + " does not vote; the controllers are " + voters.voters()));
        long index = -1;
        long term = 0;
        Optional<RaftLogFile> last = Optional.empty();
        for (var path : files.logFiles()) {
            var file = RaftLogFile.read(path);
            if (file.damage().isPresent()) {
                throw new MetadataFilesException(
                        path + " is damaged: " + file.damage().get().problem());
            }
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
        // While a change is under way, those who leave are still needed for a majority.
        boolean alone = voters.voters().size() == 1 && voters.leaving().isEmpty();
        var image = files.replay(OptionalLong.of(index)).image();
        var opening = opening(image);
        if (!dryRun && (!alone || opening.isPresent())) {
            var sole = new RaftLogFile.Entry.Voters(index + 1, term, List.of(voter), List.of(), Map.of(voter, address));
            RaftLogFile.appendSoleVoter(files.current(), last, sole, opening);
        }
        return new Result(voter, voters.voters(), index, Feature.HISTORY.isIn(image.featureLevel()));
    }

    /// A repetition opens the recovery again, because the directory may be a copy that has been started before.
    private static Optional<byte[]> opening(MetadataImage image) {
        var open = new HistoryRequest.Open(Optional.empty(), System.currentTimeMillis());
        return Feature.HISTORY.isIn(image.featureLevel())
                ? Optional.of(
                        CommandCodec.encode(new MetadataCommand.AlterHistory(new RequestId(UUID.randomUUID()), open)))
                : Optional.empty();
    }
}
