import type { Settings } from './consumer-options';
import { keyOf } from './reading';
import type { ConsumedRecord, TopicPartition } from './records';

type Action = (record: ConsumedRecord, index: number, records: ConsumedRecord[]) => void;

/**
 * Notes where a `for … of` loop or a `forEach` has left a member's latest list, because the consumer cannot see the
 * `break` or the exception itself. It sees no other way to walk a list.
 */
export class ListLoops {
  /** The program has left a loop because of the signal. Asking for more must then confirm nothing. */
  abandoned = false;
  #records?: ConsumedRecord[];
  /** The record that a loop has taken last. */
  #inHand?: ConsumedRecord;
  /** The unfinished record with the lowest offset. */
  #left?: ConsumedRecord;
  /** A commit has vouched for the records below this offset. */
  #committedEnd = 0;
  #warned = false;

  constructor(private readonly settings: Settings) {}

  watch(records: ConsumedRecord[]): ConsumedRecord[] {
    if (!this.settings.group || !this.settings.repeatUnfinished || records.length === 0) return records;
    this.#records = records;
    this.#committedEnd = 0;
    this.#inHand = this.#left = undefined;
    return Object.defineProperties(records, {
      [Symbol.iterator]: { value: () => this.#iterator(records) },
      forEach: { value: (action: Action, self?: unknown) => this.#forEach(records, action, self), writable: true },
    });
  }

  /** Leaves the list to the program, which has asked for the next one or has chosen its partition's position. */
  forget(place?: TopicPartition): void {
    if (place && this.#records?.[0] && keyOf(place) !== keyOf(this.#records[0])) return;
    this.#records = this.#inHand = this.#left = undefined;
  }

  committed(): void {
    if (this.#inHand) this.#committedEnd = this.#inHand.offset + 1;
  }

  /** Returns the record from which the list must come again, if any. Warns once of a loop that was left. */
  settle(): ConsumedRecord | undefined {
    const left = this.#left;
    this.#left = undefined;
    const first = left && lowest(this.#records?.filter(({ offset }) => offset >= Math.max(left.offset, this.#committedEnd)));
    if (!first) return undefined;
    const { group, alwaysRepeat } = this.settings;
    if (!this.#warned) {
      this.#warned = true;
      const effect = alwaysRepeat
        ? 'so the records from there on come again'
        : 'but the whole list counts as processed: to get the rest again, set alwaysRepeat: true';
      // `onWarning` is for failures, and a program may end on each of them.
      process.emitWarning(`a loop of group ${group} was left at ${keyOf(first)}@${first.offset}, ${effect}`, 'WeirlogWarning');
    }
    return alwaysRepeat ? first : undefined;
  }

  #iterator(records: ConsumedRecord[]): IterableIterator<ConsumedRecord> {
    const values = records.values();
    const next = values.next.bind(values);
    let index = -1;
    return Object.assign(values, {
      next: () => {
        this.#took(records, ++index);
        return next();
      },
      return: () => {
        this.abandoned = this.settings.signal?.aborted ?? false;
        this.#leave(records, index);
        return { done: true, value: undefined } as const;
      },
    });
  }

  #forEach(records: ConsumedRecord[], action: Action, self: unknown): void {
    Array.prototype.forEach.call(records, (record: ConsumedRecord, index) => {
      this.#took(records, index);
      try {
        action.call(self, record, index, records);
      } catch (error) {
        this.#inHand = undefined; // A commit cannot vouch for a record that was seen to fail.
        this.#leave(records, index);
        throw error;
      }
    });
  }

  #took(records: ConsumedRecord[], index: number): void {
    if (records === this.#records) this.#inHand = records[index];
  }

  #leave(records: ConsumedRecord[], index: number): void {
    if (records === this.#records) this.#left = lowest(records.slice(Math.max(0, index)).concat(this.#left ?? []));
  }
}

/** The program may have sorted its list. */
function lowest(records: ConsumedRecord[] = []): ConsumedRecord | undefined {
  return records.reduce<ConsumedRecord | undefined>((low, one) => (low && low.offset < one.offset ? low : one), undefined);
}
