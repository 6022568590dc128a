package io.weirlog.cli.access;

import picocli.CommandLine.Command;

@Command(
        name = "tls",
        description = "Certificates for development and tests.",
        subcommands = {TlsInitCommand.class})
public final class TlsCommand {}
