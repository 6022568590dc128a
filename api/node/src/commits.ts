import type { ConsumeCall } from './consume-stream';
import type { Committed } from './contract';
import type { WeirlogError } from './errors';
import { fromProblem } from './problems';
import type { Reading } from './reading';
import { within } from './waiting';

/** Sends the commits of a group's stream, and matches them with their answers. */
export class Commits {
  readonly #waiting = new Map<number, (error?: WeirlogError) => void>();
  #lastId = 0;

  constructor(private readonly call: ConsumeCall) {
    void call.ended.then((error) => this.#waiting.forEach((answer) => answer(error)));
  }

  /** Commits the processed offsets that have changed. */
  async send(readings: Reading[], timeoutMs: number): Promise<void> {
    const due = readings.filter(({ processed, committed }) => processed !== undefined && processed !== committed);
    if (due.length === 0) return;
    if (this.call.error) throw this.call.error;
    const positions = due.map(({ assignment, processed, processedEpoch, processedEpochReadFrom }) =>
      ({ assignment, nextOffset: processed!, lastLeaderEpoch: processedEpoch, epochReadFrom: processedEpochReadFrom }));
    const commitId = ++this.#lastId;
    const answer = new Promise<WeirlogError | undefined>((resolve) => this.#waiting.set(commitId, resolve));
    for (const reading of due) reading.committed = undefined;
    this.call.send({ commit: { commitId, positions } });
    const error = await within(answer, timeoutMs, 'the commit').finally(() => this.#waiting.delete(commitId));
    if (error) throw error;
    due.forEach((reading, at) => {
      const { nextOffset } = positions[at];
      if (commitId === this.#lastId) reading.committed = nextOffset;
      if (nextOffset >= (reading.uncommittedEnd ?? 0)) reading.uncommittedEnd = undefined;
    });
  }

  answered({ commitId, problem }: Committed): void {
    this.#waiting.get(commitId)?.(problem ? fromProblem(problem) : undefined);
  }
}
