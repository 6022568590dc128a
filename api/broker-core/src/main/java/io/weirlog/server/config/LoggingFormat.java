package io.weirlog.server.config;

/// The format of a node's log lines.
public enum LoggingFormat {
    TEXT,
    JSON
}
