import type { TopicPartition } from './records';

export interface Acknowledgement extends TopicPartition {
  readonly offset: number;
}

/** Returns the result of a batch's record, or throws its error. */
type ResultOf = (index: number) => Acknowledgement | Promise<Acknowledgement>;

/**
 * Gives each record of a batch its promise. All of them derive from one, and share a callback, which runs for them in
 * their order. A resolver and a closure for each record would keep the garbage collector busy.
 */
export class Results {
  readonly #all = Promise.withResolvers<ResultOf>();
  readonly #next = (resultOf: ResultOf) => resultOf(this.#index++);
  #index = 0;

  /** Returns the promise of the batch's next record. */
  add(): Promise<Acknowledgement> {
    return this.#all.promise.then(this.#next);
  }

  settle(resultOf: ResultOf): void {
    this.#all.resolve(resultOf);
  }
}
