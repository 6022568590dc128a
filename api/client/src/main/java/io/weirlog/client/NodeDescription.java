package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.Optional;

/// The roles and version of a node.
///
/// @param broker whether it keeps partitions
/// @param controller whether it keeps the metadata
/// @param version such as `0.2.0`; empty if the node did not answer
/// @param featureLevelMin the lowest feature level that it supports
/// @param featureLevelMax the highest feature level that it supports
public record NodeDescription(
        BrokerId node,
        boolean broker,
        boolean controller,
        Optional<String> version,
        int featureLevelMin,
        int featureLevelMax) {}
