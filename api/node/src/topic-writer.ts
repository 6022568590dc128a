import { randomInt } from 'node:crypto';
import { type Body, encodeBody } from './batch';
import type { InitProducerResponse, TopicLeaders } from './contract';
import { amended, asFailure, failure } from './errors';
import { fail, type Ids, Lane, type Pending, type Sending } from './lane';
import { isTransient } from './problems';
import type { CheckedRecord } from './records';
import type { Acknowledgement } from './results';
import { within } from './waiting';

/** Records share the failure of a request if their deadlines are at most this much later. */
const DEADLINE_SPAN_MS = 1000;

/** Returns the source of one producer id and its epochs. Lanes that ask at the same time share a request. */
function identities({ cluster, signal }: Sending, site: number): Ids['identity'] {
  let newest: InitProducerResponse | undefined;
  let asking: { answer: Promise<InitProducerResponse>; deadline: number } | undefined;
  const ask = (deadline: number) => cluster.call('ProducerService/InitProducer', { ...newest }, { deadline, signal, site })
    .then((next) => (newest = next))
    .finally(() => (asking = undefined));
  return async (spent, deadline) => {
    while (!newest || newest === spent) {
      const shared = (asking ??= { answer: ask(deadline), deadline });
      // The request may have another lane's deadline, which must neither prolong this wait nor cut it short.
      if (deadline < shared.deadline) return within(shared.answer, deadline - performance.now(), 'getting a producer id');
      await shared.answer.catch((error) => {
        if (!isTransient(asFailure(error)) || deadline <= shared.deadline + DEADLINE_SPAN_MS) throw error;
      });
    }
    return newest;
  };
}

/** Returns the source of a topic's ids, which begin anew in each site. */
function idsBySite(sending: Sending): () => Ids {
  let ids: Ids | undefined;
  return () => {
    const { site } = sending.cluster.sites;
    if (ids?.site !== site) ids = { site, identity: identities(sending, site) };
    return ids;
  };
}

/** Chooses the partitions for a producer's records of one topic, in the order in which they were sent. */
export class TopicWriter {
  #lanes: Lane[] = [];
  #ids?: () => Ids;
  #valid = false;
  #clusterGeneration = 0;
  #refreshAt = 0;
  #refreshing = false;
  /** Records that wait for the topic's metadata, or behind such a record. */
  #waiting: { record: Pending; body: Buffer; follow: (result: Promise<Acknowledgement>) => void }[] = [];
  #sticky = randomInt(2 ** 30);

  constructor(private readonly sending: Sending, private readonly topic: string) {}

  /** Returns whether the writer holds no records and its metadata have expired. */
  get isIdle(): boolean {
    return !this.#refreshing && performance.now() > this.#refreshAt && !this.#lanes.some((lane) => lane.busy);
  }

  add(record: Pending, body: CheckedRecord, now: number): Promise<Acknowledgement> {
    this.#valid &&= this.#clusterGeneration === this.sending.cluster.generation;
    const waits = !this.#valid || this.#waiting.length > 0 || (record.partition ?? 0) >= this.#lanes.length;
    const result = waits ? this.#wait(record, encodeBody(body)) : this.#route(record, body);
    if ((waits || now > this.#refreshAt) && !this.#refreshing) void this.#refresh(record.deadline);
    return result;
  }

  hurry(): void {
    for (const lane of this.#lanes) lane.hurry();
  }

  #wait(record: Pending, body: Buffer): Promise<Acknowledgement> {
    return new Promise((follow) => this.#waiting.push({ record, body, follow }));
  }

  async #refresh(deadline: number): Promise<void> {
    const { cluster, signal } = this.sending;
    this.#refreshing = true;
    try {
      this.#learn(await cluster.leaders(this.topic, { deadline, signal }));
      const waited = this.#waiting.splice(0);
      for (const { record, body, follow } of waited) follow(this.#route(record, body));
      // Their promises take longer to settle, so those of later records in the same batch would overtake them.
      if (waited.length > 0) for (const lane of this.#lanes) lane.endBatch();
    } catch (thrown) {
      const error = amended(thrown, { outcome: 'NOT_APPENDED' });
      const goesOn = isTransient(error) && !cluster.interrupted;
      const until = goesOn ? Math.max(deadline, performance.now()) + DEADLINE_SPAN_MS : Infinity;
      const expired = this.#waiting.findLastIndex(({ record }) => record.deadline <= until) + 1;
      for (const { record, follow } of this.#waiting.splice(0, expired)) follow(fail(this.sending, record, error));
    }
    this.#refreshing = false;
    if (this.#waiting.length > 0) void this.#refresh(this.#waiting[0].record.deadline);
  }

  #learn({ topicId, partitions }: TopicLeaders): void {
    // Another topic id may mean another cluster, in which the producer id belongs to somebody else.
    // After a move the lanes stay, so that no record overtakes those that wait in them.
    if (!this.#ids || this.#ids().topicId?.equals(topicId) === false) {
      this.#ids = idsBySite(this.sending);
      this.#lanes = [];
    }
    this.#ids().topicId = topicId;
    const invalidate = () => (this.#valid = false);
    for (const { partition, leader } of partitions) {
      this.#lanes[partition] ??= new Lane(this.sending, { ids: this.#ids, topic: this.topic, partition, invalidate });
      this.#lanes[partition].leader = leader?.address;
    }
    this.#valid = true;
    this.#clusterGeneration = this.sending.cluster.generation;
    this.#refreshAt = performance.now() + this.sending.cluster.metadataMaxAgeMs;
  }

  #route(record: Pending, body: Body): Promise<Acknowledgement> {
    const count = this.#lanes.length;
    const partition = record.partition ?? (record.keyHash === undefined ? this.#stick(record) : record.keyHash % count);
    if (partition < count) return this.#lanes[partition].add(record, body);
    const message = `topic ${this.topic} has the partitions 0 to ${count - 1}, not ${partition}`;
    return fail(this.sending, record, failure('UNKNOWN_PARTITION', message));
  }

  /** Records without a key fill one batch, and then move on to the next partition that has a leader. */
  #stick(record: Pending): number {
    const lanes = this.#lanes;
    if (lanes[this.#sticky]?.joins(record)) return this.#sticky;
    lanes[this.#sticky]?.hurry();
    for (let tried = 0; tried < lanes.length; tried++) {
      this.#sticky = (this.#sticky + 1) % lanes.length;
      if (lanes[this.#sticky].leader) break;
    }
    return this.#sticky;
  }
}
