package org.apache.ratis.metrics.impl;

import io.weirlog.metadata.ratis.RatisMeters;

/// Ratis loads its metrics implementation by this class name. This class replaces the default one, which would bring in
/// JMX and a second metrics library.
public final class MetricRegistriesImpl extends RatisMeters {}
