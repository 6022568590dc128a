import { randomInt } from 'node:crypto';
import { PREFIX_BYTES_MAX } from './batch';
import type { InitProducerResponse, TopicLeaders } from './contract';
import { amended, failure } from './errors';
import { fail, Lane, type Pending, type Sending, type Target } from './lane';
import { isTransient } from './problems';

/** Returns the source of one producer id and its epochs. Lanes that ask at the same time share a request. */
function identities({ cluster, signal }: Sending): Target['identity'] {
  let newest: InitProducerResponse | undefined;
  let asking: Promise<InitProducerResponse> | undefined;
  return async (spent, deadline) => {
    if (newest && newest !== spent) return newest;
    return (asking ??= cluster.call('ProducerService/InitProducer', { ...newest }, { deadline, signal })
      .then((next) => (newest = next))
      .finally(() => (asking = undefined)));
  };
}

/** Chooses the partitions for a producer's records of one topic, in the order in which they were sent. */
export class TopicWriter {
  #lanes: Lane[] = [];
  #known?: Pick<Target, 'topicId' | 'identity'>;
  #valid = false;
  #refreshAt = 0;
  #refreshing = false;
  /** Records that wait for the topic's metadata, or behind such a record. */
  #waiting: Pending[] = [];
  #sticky = { partition: randomInt(2 ** 30), batches: 0, bytes: 0 };

  constructor(private readonly sending: Sending, private readonly topic: string) {}

  /** Returns whether the writer holds no records and its metadata have expired. */
  get isIdle(): boolean {
    return !this.#refreshing && performance.now() > this.#refreshAt && !this.#lanes.some((lane) => lane.busy);
  }

  add(record: Pending, now: number): void {
    const waits = !this.#valid || this.#waiting.length > 0 || (record.partition ?? 0) >= this.#lanes.length;
    if (waits) this.#waiting.push(record);
    else this.#route(record);
    if ((waits || now > this.#refreshAt) && !this.#refreshing) void this.#refresh(record.deadline);
  }

  hurry(): void {
    for (const lane of this.#lanes) lane.hurry();
  }

  async #refresh(deadline: number): Promise<void> {
    const { cluster, signal } = this.sending;
    this.#refreshing = true;
    try {
      this.#learn(await cluster.leaders(this.topic, { deadline, signal }));
      for (const record of this.#waiting.splice(0)) this.#route(record);
    } catch (thrown) {
      const error = amended(thrown, { outcome: 'NOT_APPENDED' });
      // Records that were sent over a second later keep their own deadlines.
      const until = isTransient(error) ? Math.max(deadline, performance.now()) + 1000 : Infinity;
      const expired = this.#waiting.findLastIndex((record) => record.deadline <= until) + 1;
      fail(this.sending, this.#waiting.splice(0, expired), error);
    }
    this.#refreshing = false;
    if (this.#waiting.length > 0) void this.#refresh(this.#waiting[0].deadline);
  }

  #learn({ topicId, partitions }: TopicLeaders): void {
    // Another topic id may mean another cluster, in which the producer id belongs to somebody else.
    if (!this.#known?.topicId.equals(topicId)) {
      this.#known = { topicId, identity: identities(this.sending) };
      this.#lanes = [];
    }
    const invalidate = () => (this.#valid = false);
    for (const { partition, leader } of partitions) {
      this.#lanes[partition] ??= new Lane(this.sending, { ...this.#known, topic: this.topic, partition, invalidate });
      this.#lanes[partition].leader = leader?.address;
    }
    this.#valid = true;
    this.#refreshAt = performance.now() + this.sending.cluster.metadataMaxAgeMs;
  }

  #route(record: Pending): void {
    const count = this.#lanes.length;
    const partition = record.partition ?? (record.keyHash === undefined ? this.#stick(record) : record.keyHash % count);
    if (partition < count) return this.#lanes[partition].add(record);
    const message = `topic ${this.topic} has the partitions 0 to ${count - 1}, not ${partition}`;
    fail(this.sending, [record], failure('UNKNOWN_PARTITION', message));
  }

  /** Records without a key fill one batch, and then move on to the next partition that has a leader. */
  #stick({ body }: Pending): number {
    const lanes = this.#lanes;
    const bytes = body.length + PREFIX_BYTES_MAX;
    let { partition } = this.#sticky;
    this.#sticky.bytes += bytes;
    if (lanes[partition]?.batches !== this.#sticky.batches || this.#sticky.bytes > this.sending.batchBytes) {
      for (let tried = 0; tried < lanes.length; tried++) {
        partition = (partition + 1) % lanes.length;
        if (lanes[partition].leader) break;
      }
      this.#sticky = { partition, batches: lanes[partition].batches, bytes };
    }
    return partition;
  }
}
