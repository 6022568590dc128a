import type { ConsumeResponse } from './contract';

/** Consecutive messages of one partition, which share a place in the queue. */
interface Run {
  assignment: number;
  messages: ConsumeResponse[];
}

export const assignmentOf = ({ batch, endOfPartition, problem }: ConsumeResponse) =>
  (batch ?? endOfPartition ?? problem)!.assignment;

/** Queues the batches, ends and problems of one stream. The stream's credit bounds its bytes. */
export class Inbox {
  readonly #runs: Run[] = [];
  /** Each partition's last run, while that is unread and has only empty batches and ends. */
  readonly #openRuns = new Map<number, Run>();

  /** Empty batches and ends take next to no credit, so a run of them keeps only the latest of each kind. */
  push(message: ConsumeResponse): void {
    const { batch, problem } = message;
    const assignment = assignmentOf(message);
    const mergeable = !problem && !batch?.recordCount;
    const open = this.#openRuns.get(assignment);
    if (mergeable && open) {
      open.messages = [...open.messages.filter((earlier) => (batch ? earlier.endOfPartition : earlier.batch)), message];
      return;
    }
    const run = { assignment, messages: [message] };
    this.#runs.push(run);
    if (mergeable) this.#openRuns.set(assignment, run);
    else this.#openRuns.delete(assignment);
  }

  shift(): ConsumeResponse | undefined {
    const run = this.#runs.at(0);
    if (!run) return undefined;
    if (this.#openRuns.get(run.assignment) === run) this.#openRuns.delete(run.assignment);
    if (run.messages.length === 1) this.#runs.shift();
    return run.messages.shift();
  }
}
