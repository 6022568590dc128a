package io.weirlog.server.config;

/// The least severe events that a logger writes, from the most verbose level on.
public enum LogLevel {
    TRACE,
    DEBUG,
    INFO,
    WARN,
    ERROR,
    OFF
}
