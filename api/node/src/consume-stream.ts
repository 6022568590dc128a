import type { Committed, ConsumeResponse } from './contract';
import type { WeirlogError } from './errors';
import { fromProblem } from './problems';
import type { Reading } from './reading';
import type { Stream } from './stream';
import { type Condition, within } from './waiting';

/** Consecutive messages of one partition, which share a place in the queue. */
interface Run {
  assignment: number;
  messages: ConsumeResponse[];
}

/** Sorts the messages of one `Consume` stream, returns its credit, and matches commits with their answers. */
export class ConsumeStream {
  /** Changes of the assignment. They overtake records, so that a slow program does not delay its group. */
  readonly changes: ConsumeResponse[] = [];
  /** The partitions by their numbers in this stream. */
  readonly readings = new Map<number, Reading>();
  readonly #data: Run[] = [];
  /** Each partition's last run, while that is unread and has only empty batches and ends. */
  readonly #openRuns = new Map<number, Run>();
  readonly #commits = new Map<number, (error?: WeirlogError) => void>();
  #lastCommitId = 0;
  #owed = { records: 0, bytes: 0 };

  constructor(readonly call: Stream<'ConsumerService/Consume'>, private readonly bufferBytes: number, changed: Condition) {
    call.listen((message) => {
      if (message.committed) this.#committed(message.committed);
      else if (message.assigned || message.revoking || message.draining) this.changes.push(message);
      else if (message.batch || message.endOfPartition || message.problem) this.#enqueue(message);
      changed.notify();
    });
    void call.ended.then((error) => {
      for (const answer of this.#commits.values()) answer(error);
      changed.notify();
    });
  }

  /** Returns the next batch, end or problem of a partition. */
  nextData(): ConsumeResponse | undefined {
    const run = this.#data.at(0);
    if (!run) return undefined;
    if (this.#openRuns.get(run.assignment) === run) this.#openRuns.delete(run.assignment);
    const message = run.messages.shift();
    if (run.messages.length === 0) this.#data.shift();
    this.#owed.records += message?.batch?.recordCount ?? 0;
    this.#owed.bytes += message?.batch?.records?.length ?? 0;
    if (this.#owed.bytes >= this.bufferBytes / 4) {
      this.call.send({ credit: this.#owed });
      this.#owed = { records: 0, bytes: 0 };
    }
    return message;
  }

  /** Commits the processed offsets that have changed. */
  async commit(timeoutMs: number): Promise<void> {
    const due = [...this.readings.values()].filter(({ processed, committed }) => processed !== committed);
    if (due.length === 0) return;
    if (this.call.error) throw this.call.error;
    const positions = due.map(({ assignment, processed }) => ({ assignment, nextOffset: processed }));
    const commitId = ++this.#lastCommitId;
    const answer = new Promise<WeirlogError | undefined>((resolve) => this.#commits.set(commitId, resolve));
    for (const reading of due) reading.committed = undefined;
    this.call.send({ commit: { commitId, positions } });
    const error = await within(answer, timeoutMs, 'the commit').finally(() => this.#commits.delete(commitId));
    if (error) throw error;
    if (commitId === this.#lastCommitId) due.forEach((reading, at) => (reading.committed = positions[at].nextOffset));
  }

  /** Empty batches and ends take no credit, so a run of them keeps only the latest of each kind. */
  #enqueue(message: ConsumeResponse): void {
    const { batch, endOfPartition, problem } = message;
    const { assignment } = (batch ?? endOfPartition ?? problem)!;
    const mergeable = !problem && !batch?.recordCount;
    const open = this.#openRuns.get(assignment);
    if (mergeable && open) {
      open.messages = [...open.messages.filter((earlier) => (batch ? earlier.endOfPartition : earlier.batch)), message];
      return;
    }
    const run = { assignment, messages: [message] };
    this.#data.push(run);
    if (mergeable) this.#openRuns.set(assignment, run);
    else this.#openRuns.delete(assignment);
  }

  #committed({ commitId, problem }: Committed): void {
    this.#commits.get(commitId)?.(problem ? fromProblem(problem) : undefined);
  }
}
