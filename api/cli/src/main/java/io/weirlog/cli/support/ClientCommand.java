package io.weirlog.cli.support;

import picocli.CommandLine.Mixin;

/// A command that connects to a cluster and prints its result as text or as JSON.
public abstract class ClientCommand extends OutputCommand {
    @Mixin
    protected final BootstrapOption bootstrap = new BootstrapOption();
}
