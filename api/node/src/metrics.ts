/** The figures of a client at one moment. Counts run from its creation. */
export interface Metrics {
  /** The part of its producers' `bufferBytes` that is in use. */
  readonly bufferedBytes: number;
  /** The acknowledged records of `send`, `write`, `put` and `append`. */
  readonly recordsSent: number;
  /** The records and jobs that were handed to the program. */
  readonly recordsReceived: number;
  /** The requests that were repeated, and the streams that were reopened. */
  readonly retries: number;
  /** The records whose writing failed, and the errors that consumers and workers threw. */
  readonly failures: number;
  /** The records between its consumers' positions and the last known ends of their partitions. */
  readonly lag: number;
}

export class Counters {
  bufferedBytes = 0;
  recordsSent = 0;
  recordsReceived = 0;
  retries = 0;
  failures = 0;
  /** Each open consumer has a function here. */
  readonly lags = new Set<() => number>();

  /** Counts the records of one call as sent or failed. */
  async writing<T>(records: number, call: Promise<T>): Promise<T> {
    try {
      const result = await call;
      this.recordsSent += records;
      return result;
    } catch (error) {
      this.failures += records;
      throw error;
    }
  }

  snapshot(): Metrics {
    const { bufferedBytes, recordsSent, recordsReceived, retries, failures } = this;
    const lag = [...this.lags].reduce((sum, lagOf) => sum + lagOf(), 0);
    return { bufferedBytes, recordsSent, recordsReceived, retries, failures, lag };
  }
}
