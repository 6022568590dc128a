package io.weirlog.mirror.core;

public sealed interface Event permits LaneEvent {}
