import type { Cluster } from './cluster';
import { asFailure } from './errors';
import type { Request, Response } from './wire';

const TICKETS_MAX = 1024;
const FIRST = Buffer.alloc(0);

type Writing = 'QueueService/Put' | 'TransactionService/Write';

/**
 * Keeps the tickets that brokers return from a put or write to one topic. With a ticket, the broker stores the next
 * such call as one numbered append instead of a transaction (ADR 194). A ticket serves only one call.
 */
export class Tickets {
  readonly #unused: { topic: string; ticket: Buffer }[] = [];

  constructor(private readonly cluster: Cluster) {}

  async call<M extends Writing>(method: M, topic: string, request: Request<M>): Promise<Response<M>> {
    const options = { writes: true, deadline: performance.now() + this.cluster.timeoutMs };
    const callWith = (ticket: Buffer, inDoubt = false) => this.cluster.retry((broker, limits) =>
      broker.call(method, { ...request, ticket, inDoubt }, limits).catch((error) => {
        inDoubt ||= ticket !== FIRST && asFailure(error).outcome === 'UNKNOWN';
        throw error;
      }), options);
    const index = this.#unused.findLastIndex((one) => one.topic === topic);
    let answer = await callWith(index < 0 ? FIRST : this.#unused.splice(index, 1)[0].ticket);
    if (answer.ticketRefused) answer = await callWith(FIRST);
    if (answer.ticket.length > 0 && this.#unused.push({ topic, ticket: answer.ticket }) > TICKETS_MAX) this.#unused.shift();
    return answer;
  }
}
