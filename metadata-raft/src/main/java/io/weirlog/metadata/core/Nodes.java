package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Invariant;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.ControllerImage;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.ReplicaDirectories;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TrashTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.pcollections.TreePMap;

/// The parts of [MetadataState] that concern the nodes and the cluster as a whole.
record Nodes(
        TreePMap<BrokerId, BrokerImage> brokers,
        TreePMap<BrokerId, ControllerImage> controllers,
        int featureLevel,
        TreePMap<BrokerId, Map<UUID, Long>> generations,
        TreePMap<BrokerId, ReplicaDirectories> directories,
        List<SettingImage> settings,
        Optional<RebalanceImage> rebalance,
        ArchiveTable archives,
        MetadataLineage history,
        TrashTable trash,
        TreePMap<BrokerId, NodeRoom> rooms,
        SiteImage site) {
    static final Nodes NONE = new Nodes(
            TreePMap.empty(),
            TreePMap.empty(),
            FeatureRange.FIRST_LEVEL,
            TreePMap.empty(),
            TreePMap.empty(),
            List.of(),
            Optional.empty(),
            ArchiveTable.EMPTY,
            MetadataLineage.NONE,
            TrashTable.EMPTY,
            TreePMap.empty(),
            SiteImage.NONE);

    Nodes withGenerations(BrokerId broker, Map<UUID, Long> changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                changed.isEmpty() ? generations.minus(broker) : generations.plus(broker, changed),
                directories,
                settings,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withDirectories(TreePMap<BrokerId, ReplicaDirectories> changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                changed,
                settings,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withSettings(List<SettingImage> changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                changed,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withBrokers(TreePMap<BrokerId, BrokerImage> changed) {
        return new Nodes(
                changed,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withControllers(TreePMap<BrokerId, ControllerImage> changed) {
        return new Nodes(
                brokers,
                changed,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withRebalance(RebalanceImage changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                Optional.of(changed),
                archives,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withArchives(ArchiveTable changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                changed,
                history,
                trash,
                rooms,
                site);
    }

    Nodes withHistory(MetadataLineage changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                changed,
                trash,
                rooms,
                site);
    }

    Nodes withTrash(TrashTable changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                history,
                changed,
                rooms,
                site);
    }

    Nodes withRooms(TreePMap<BrokerId, NodeRoom> changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                history,
                trash,
                changed,
                site);
    }

    Nodes withSite(SiteImage changed) {
        return new Nodes(
                brokers,
                controllers,
                featureLevel,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                changed);
    }

    Nodes withFeatureLevel(int level) {
        Invariant.check(level > featureLevel, "feature level %s after %s", level, featureLevel);
        return new Nodes(
                brokers,
                controllers,
                level,
                generations,
                directories,
                settings,
                rebalance,
                archives,
                history,
                trash,
                rooms,
                site);
    }
}
