import type { AppendResult, ProduceAppend, ProduceInitialized, ProduceResponse } from './contract';
import { amended, asFailure, failure, type WeirlogError } from './errors';
import type { Stream } from './stream';
import { onAbort } from './waiting';
import { type Draft, HEADROOM_BYTES, toMillis } from './wire';

/** A larger batch gets a message of its own, from which the broker takes it without a copy. */
const SHARING_BYTES_MAX = 64 << 10;
const MESSAGE_BYTES_MAX = 1_000_000;

export type Append = Draft<ProduceAppend> & { batch: Buffer };

/** Both deadlines are times of `performance.now()`. */
export interface Patience {
  /** The broker's answers to other appends postpone this one, because the stream is served in order. */
  deadline: number;
  lastDeadline: number;
  signal: AbortSignal;
}

interface Waiter {
  append: Append;
  resolve: (result: AppendResult) => void;
  reject: (error: WeirlogError) => void;
}

/**
 * Sends the batches of all partitions on one `Produce` stream. The first one leaves at once, and those that follow in
 * the same turn of the event loop, or while it is written, share the next message. The callers repeat failed appends.
 *
 * Any failure retires the sender: a new stream has the current login, learns the role of the site, and may reach
 * another broker behind a proxy.
 */
export class Sender {
  readonly #unsent = new Map<number, Waiter>();
  readonly #sent = new Map<number, Waiter>();
  #broker?: ProduceInitialized;
  #lastId = 0;
  /** The time of the last answer, or the end of a quota's delay. */
  #progressAt = 0;
  #writing = false;
  #retired = false;

  constructor(private readonly stream: Stream<'ProducerService/Produce', { address: string }>, clientId?: string) {
    stream.send({ initial: { clientId, grouped: true } });
    stream.listen((message) => this.#receive(message));
    void stream.ended.then((error) => [...this.#sent.values(), ...this.#unsent.values()].forEach(({ reject }) => reject(error)));
  }

  get brokerId(): number | undefined {
    return this.#broker?.brokerId;
  }

  get takesMore(): boolean {
    return !this.#retired && !this.stream.error;
  }

  /** Ends the stream after the appends that it has. */
  retire(): void {
    this.#retired = true;
    this.#send();
  }

  async append(append: Append, { deadline, lastDeadline, signal }: Patience): Promise<AppendResult> {
    const id = ++this.#lastId;
    const { promise, resolve, reject } = Promise.withResolvers<AppendResult>();
    const patienceMs = deadline - performance.now();
    const expire = () => {
      const leftMs = Math.min(lastDeadline, this.#progressAt + patienceMs) - performance.now();
      if (leftMs > 0) timer = setTimeout(expire, leftMs);
      else reject(failure('TIMED_OUT', `${this.#address} did not answer in time: check that a healthy broker runs there`));
    };
    let timer = setTimeout(expire, Math.max(0, patienceMs));
    const forget = onAbort(signal, () => reject(asFailure(signal.reason)));
    this.#unsent.set(id, { append: { ...append, correlationId: id }, resolve, reject });
    this.#send();
    try {
      const result = await promise;
      this.#retired ||= !result.appended;
      return result;
    } catch (error) {
      this.#retired = true;
      throw amended(error, { outcome: this.#sent.has(id) ? 'UNKNOWN' : 'NOT_APPENDED' });
    } finally {
      clearTimeout(timer);
      forget();
      this.#unsent.delete(id);
      this.#sent.delete(id);
      this.#send();
    }
  }

  get #address(): string {
    return this.stream.connection.address;
  }

  #receive({ initial, result, results, throttled, draining }: ProduceResponse): void {
    for (const one of results?.results ?? (result ? [result] : [])) this.#sent.get(one.correlationId)?.resolve(one);
    if (result ?? results ?? throttled) {
      this.#progressAt = Math.max(this.#progressAt, performance.now() + toMillis(throttled?.delay ?? null));
    }
    this.#broker ??= initial;
    if (draining) this.#retired = true;
    if (draining) for (const id of this.#unsent.keys()) this.#refuse(id, failure('SHUTTING_DOWN', `${this.#address} is stopping`));
    this.#send();
  }

  /** Writes one message at a time. gRPC would encode a waiting one later, when its batch's buffer may be reused. */
  #send(): void {
    if (this.#retired && this.#sent.size + this.#unsent.size === 0) return void this.stream.finish();
    if (this.#writing || !this.#broker || this.stream.error) return;
    const appends = this.#take(this.#broker);
    if (appends.length === 0) return;
    this.#writing = true;
    this.stream.send(appends.length > 1 ? { appends } : { append: appends[0] }, () => setImmediate(() => {
      this.#writing = false;
      this.#send();
    }));
  }

  /** Returns the appends of the next message. Brokers of 0.6.0 take only one in each. */
  #take({ grouped, maxInFlightAppends, maxRequestBytes }: ProduceInitialized): Append[] {
    const appends = [];
    let freeBytes = Math.min(MESSAGE_BYTES_MAX, maxRequestBytes);
    for (const [id, waiter] of this.#unsent) {
      const bytes = waiter.append.batch.length + HEADROOM_BYTES;
      const shares = grouped && bytes < SHARING_BYTES_MAX;
      if (this.#sent.size >= maxInFlightAppends || (appends.length > 0 && (!shares || bytes > freeBytes))) break;
      if (bytes > maxRequestBytes) {
        // The broker would end the whole stream.
        this.#refuse(id, failure('RECORD_TOO_LARGE', `the request needs ${bytes} bytes, and ${this.#address} takes at most `
          + `${maxRequestBytes}: send less, or raise max.request.bytes of the brokers`));
        continue;
      }
      this.#unsent.delete(id);
      this.#sent.set(id, waiter);
      appends.push(waiter.append);
      freeBytes = shares ? freeBytes - bytes : 0;
    }
    return appends;
  }

  #refuse(id: number, error: WeirlogError): void {
    this.#unsent.get(id)!.reject(error);
    this.#unsent.delete(id);
  }
}
