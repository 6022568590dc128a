import type { Connection } from './connection';
import type { Assigned, Batch, ConsumeResponse } from './contract';
import { assignmentOf, Inbox } from './inbox';
import type { Reading } from './reading';
import { toStart } from './records';
import type { Stream } from './stream';

/** Only bytes limit a stream. A broker decodes a batch twice if the record credit ends within it. */
const RECORD_CREDIT = 2 ** 31;

export type ConsumeCall = Stream<'ConsumerService/Consume', Connection>;

/** A partition's next message, or none if its last batch still has records. */
export interface Arrival {
  reading: Reading;
  message?: ConsumeResponse;
}

/** One stay of a partition on a stream. Messages of earlier stays have another number or seek id. */
interface Stay {
  reading: Reading;
  seekId: number;
  assignment?: number;
}

export const toRequest = ({ place, topicId, position, epoch, epochReadFrom }: Reading) =>
  ({ ...place, topicId, start: toStart(position ?? 'earliest'), lastLeaderEpoch: epoch, epochReadFrom });

/**
 * Reads a changing set of partitions on one `Consume` stream, each from its position, and returns the stream's credit.
 *
 * A group's stream seeks and pauses its partitions. Any other assigns and unassigns them, and drops those of its first
 * request, which only serve to open it.
 */
export class ConsumeStream {
  readonly #inbox = new Inbox();
  readonly #stays = new Map<Reading, Stay>();
  readonly #numbered = new Map<number, Stay>();
  /** The requests that wait for their `assigned`, oldest first. */
  readonly #assigning: Stay[][] = [[]];
  #current?: Reading;
  #lastSeekId = 0;
  #windowBytes = 0;
  /** The credit that the broker has, or has used for unread messages. */
  readonly #granted = { records: 0, bytes: 0 };
  #ready: boolean;

  constructor(readonly call: ConsumeCall, private readonly ofGroup: boolean) {
    this.#ready = ofGroup;
  }

  /** Partitions can be added. */
  get isReady(): boolean {
    return this.#ready;
  }

  readingOf(assignment: number): Reading | undefined {
    return this.#numbered.get(assignment)?.reading;
  }

  receive(message: ConsumeResponse): void {
    const { assigned, batch, endOfPartition, problem } = message;
    if (assigned && !this.ofGroup) this.#assigned(assigned);
    if (batch || endOfPartition || problem) this.#inbox.push(message);
    if (!batch) return;
    if (batch.recordCount === 0) this.#release(batch);
    const reading = this.readingOf(batch.assignment);
    if (reading) {
      reading.highWatermark = batch.highWatermark;
      reading.gapOffsets = Math.max(reading.gapOffsets, batch.gapOffsets);
    }
  }

  /** Takes a partition that a group's stream is reading already. */
  adopt(reading: Reading, seekId = 0): void {
    const stay = { reading, seekId, assignment: reading.assignment };
    this.#stays.set(reading, stay);
    this.#numbered.set(stay.assignment, stay);
  }

  add(readings: Reading[]): void {
    if (readings.length === 0) return;
    if (this.ofGroup) return this.#resume(readings);
    const stays = readings.map((reading) => ({ reading, seekId: 0 }));
    for (const stay of stays) this.#stays.set(stay.reading, stay);
    this.#assigning.push(stays);
    this.call.send({ assign: { partitions: readings.map(toRequest) } });
  }

  remove(reading: Reading): void {
    const assignment = this.#stays.get(reading)?.assignment;
    this.#stays.delete(reading);
    reading.discard();
    if (this.#current === reading) this.#current = undefined;
    if (assignment === undefined) return;
    this.#numbered.delete(assignment);
    this.call.send({ [this.ofGroup ? 'pause' : 'unassign']: { assignments: [assignment] } });
  }

  /** Sets how far the broker may send ahead. Credit cannot be withdrawn, so a smaller window takes effect gradually. */
  resize(windowBytes: number): void {
    this.#windowBytes = windowBytes;
    this.#grant();
  }

  /** A stream whose partitions are all paused keeps its messages, because they hold up nothing else. */
  next(): Arrival | undefined {
    if (this.#isPaused) return undefined;
    if (this.#current?.hasRecords) return { reading: this.#current };
    for (let message; (message = this.#inbox.shift());) {
      const { batch, endOfPartition } = message;
      if (batch?.recordCount) this.#release(batch);
      const stay = this.#numbered.get(assignmentOf(message));
      if (!stay || ((batch ?? endOfPartition)?.seekId ?? stay.seekId) !== stay.seekId) continue;
      this.#current = stay.reading;
      return { reading: stay.reading, message };
    }
    return undefined;
  }

  get #isPaused(): boolean {
    for (const { paused } of this.#stays.keys()) {
      if (!paused) return false;
    }
    return this.#stays.size > 0;
  }

  #resume(readings: Reading[]): void {
    for (const reading of readings) {
      const { assignment, position: offset, epoch: lastLeaderEpoch, epochReadFrom } = reading;
      // A partition without a position has had only problems, so the broker is still at its start.
      const seekId = offset === undefined ? 0 : ++this.#lastSeekId;
      if (seekId > 0) this.call.send({ seek: { assignment, seekId, position: { offset }, lastLeaderEpoch, epochReadFrom } });
      this.adopt(reading, seekId);
    }
    this.call.send({ resume: { assignments: readings.map(({ assignment }) => assignment) } });
  }

  #assigned({ partitions }: Assigned): void {
    const stays = this.#assigning.shift();
    const unwanted = [];
    for (const [index, { assignment }] of partitions.entries()) {
      const stay = stays?.[index];
      if (stay && this.#stays.get(stay.reading) === stay) this.#numbered.set((stay.assignment = assignment), stay);
      else unwanted.push(assignment);
    }
    if (unwanted.length > 0) this.call.send({ unassign: { assignments: unwanted } });
    this.#ready = true;
  }

  #release({ recordCount, creditBytes, records }: Batch): void {
    this.#granted.records -= recordCount;
    this.#granted.bytes -= creditBytes ?? records?.length ?? 0;
    this.#grant();
  }

  #grant(): void {
    const bytes = this.#windowBytes - this.#granted.bytes;
    if (!this.#ready || bytes <= this.#windowBytes / 4) return;
    this.call.send({ credit: { records: RECORD_CREDIT - this.#granted.records, bytes } });
    this.#granted.records = RECORD_CREDIT;
    this.#granted.bytes = this.#windowBytes;
  }
}
