import { keyOf, type Reading } from './reading';
import type { TopicPartition } from './records';

/** The partitions that a consumer reads, and which of them the program has paused. It does no I/O. */
export class Assignment {
  readonly #readings = new Map<string, Reading>();
  #allPaused = false;
  /** The partitions that differ from `#allPaused`. They are names, so that a pause outlasts a lost connection. */
  readonly #exceptions = new Set<string>();

  get readings(): Reading[] {
    return [...this.#readings.values()];
  }

  get reachedEnd(): boolean {
    for (const { reachedEnd } of this.#readings.values()) {
      if (!reachedEnd) return false;
    }
    return this.#readings.size > 0;
  }

  get(place: TopicPartition): Reading | undefined {
    return this.#readings.get(keyOf(place));
  }

  add(reading: Reading): void {
    this.#readings.set(keyOf(reading.place), reading);
    this.#applyPause(reading);
  }

  /** @param moved the partition goes to another member, which ends its own pause */
  delete({ place }: Reading, moved: boolean): void {
    this.#readings.delete(keyOf(place));
    if (moved) this.#exceptions.delete(keyOf(place));
  }

  /** Without places it applies to all partitions, including later ones. */
  setPaused(paused: boolean, places?: readonly TopicPartition[]): void {
    if (!places) {
      this.#allPaused = paused;
      this.#exceptions.clear();
    }
    for (const place of places ?? []) this.#exceptions[paused === this.#allPaused ? 'delete' : 'add'](keyOf(place));
    for (const reading of this.#readings.values()) this.#applyPause(reading);
  }

  #applyPause(reading: Reading): void {
    reading.paused = this.#allPaused !== this.#exceptions.has(keyOf(reading.place));
  }
}
