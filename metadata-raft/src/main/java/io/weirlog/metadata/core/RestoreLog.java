package io.weirlog.metadata.core;

import io.weirlog.metadata.command.RestoreStep;
import io.weirlog.metadata.image.ClusterRestore;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.TreePSet;

/// The restores of whole backups, oldest first. Immutable.
public record RestoreLog(List<ClusterRestore> all) {
    static final RestoreLog EMPTY = new RestoreLog(List.of());

    public RestoreLog {
        all = List.copyOf(all);
    }

    public Optional<ClusterRestore> of(String backup) {
        return all.stream().filter(one -> one.backup().equals(backup)).findFirst();
    }

    RestoreLog after(RestoreStep.Begun step) {
        var begun = ClusterRestore.begun(step.backup(), step.checkpoint());
        if (of(step.backup()).isEmpty()) {
            return new RestoreLog(Stream.concat(all.stream(), Stream.of(begun))
                    .skip(all.size() < MetadataLimits.RESTORES_MAX ? 0 : 1)
                    .toList());
        }
        return changed(
                step.backup(),
                one -> one.checkpoint().equals(step.checkpoint())
                        ? one
                        : new ClusterRestore(
                                one.backup(), step.checkpoint(), one.entries(), one.hasAllEntries(), TreePSet.empty()));
    }

    RestoreLog after(RestoreStep.Entries step) {
        return changed(
                step.backup(),
                one -> new ClusterRestore(
                        one.backup(),
                        one.checkpoint(),
                        step.last() ? TreePSet.<Long>empty() : one.entries().plusAll(step.fingerprints()),
                        step.last(),
                        one.deletedTopics()));
    }

    /// Records a restored topic's deletion. An unfinished topic is not recorded, so that it can be restored anew.
    RestoreLog afterDeletion(TopicImage topic) {
        return topic.archive()
                .origin()
                .filter(origin -> origin.finished() && origin.sourceName().equals(topic.name()))
                .map(origin -> changed(
                        origin.backup(),
                        one -> one.deletedTopics().size() >= MetadataLimits.RESTORE_ITEMS_MAX
                                ? one
                                : new ClusterRestore(
                                        one.backup(),
                                        one.checkpoint(),
                                        one.entries(),
                                        one.hasAllEntries(),
                                        one.deletedTopics().plus(origin.source().value()))))
                .orElse(this);
    }

    private RestoreLog changed(String backup, UnaryOperator<ClusterRestore> change) {
        return new RestoreLog(all.stream()
                .map(one -> one.backup().equals(backup) ? change.apply(one) : one)
                .toList());
    }
}
