package io.weirlog.client;

/// A snapshot of a client's counters, summed over its producers, consumers and workers.
///
/// @param bufferedBytes the memory of records that are neither acknowledged nor failed
/// @param recordsSent the records that brokers have acknowledged
/// @param retries the calls and batches that were sent again, and the streams that were opened again
/// @param failures the records, calls and polls that have failed
/// @param recordsReceived the records and jobs that were handed to the program
/// @param lag the offsets between the open consumers' positions and the high watermarks, as of their last polls
public record ClientMetrics(
        long bufferedBytes, long recordsSent, long retries, long failures, long recordsReceived, long lag) {}
