/// Generates load with Kafka's clients for the training run that prepares a build for fast starts.
@NullMarked
package io.weirlog.kafka.training;

import org.jspecify.annotations.NullMarked;
