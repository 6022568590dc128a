// Creates spans by OpenTelemetry's conventions for messaging. No exported type names its optional package.
import type * as otel from '@opentelemetry/api';
import { failure, WeirlogError } from './errors';
import type { ConsumedRecord } from './records';

/** OpenTelemetry's default limit for the links of a span. */
const LINKS_MAX = 128;

export interface Outgoing {
  headers?: ({ key?: string; value?: Buffer } | undefined)[];
}

type Place = Pick<ConsumedRecord, 'partition' | 'offset'>;

export type EndSpan = (error?: unknown, place?: Place) => void;

const HEADERS: otel.TextMapGetter<ConsumedRecord> = {
  keys: ({ headers }) => headers.map(([name]) => name),
  get: (record, name) => record.header(name)?.toString(),
};

const placeOf = ({ partition, offset }: Place) =>
  ({ 'messaging.destination.partition.id': String(partition), 'messaging.weirlog.offset': offset });

function loadApi(): typeof otel {
  try {
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- Only a client that traces needs the package.
    return require('@opentelemetry/api') as typeof otel;
  } catch (cause) {
    throw failure('INVALID_REQUEST', 'the option tracing needs a package: npm install @opentelemetry/api', { cause });
  }
}

/** Uses the program's global tracer provider and propagator. */
export class Tracing {
  readonly #api = loadApi();
  readonly #tracer = this.#api.trace.getTracer('weirlog');
  /** The records whose own `process` span is open. */
  readonly #processing = new WeakMap<ConsumedRecord, otel.Context>();

  constructor(private readonly clientId: string, private readonly withBaggage: boolean) {}

  /** Starts a `send` span, puts its context into the records' headers, and returns the function that ends it. */
  send(topic: string, records: Outgoing[]): EndSpan {
    const { context, propagation, trace, SpanKind } = this.#api;
    const attributes = this.#attributes('send', topic, records.length);
    const span = this.#tracer.startSpan(`send ${topic}`, { kind: SpanKind.PRODUCER, attributes });
    const fields: Record<string, string> = {};
    const caller = this.withBaggage ? context.active() : propagation.deleteBaggage(context.active());
    propagation.inject(trace.setSpan(caller, span), fields);
    const added = Object.entries(fields).map(([key, text]) => ({ key, value: Buffer.from(text) }));
    // A forwarded record's tracestate belongs to the traceparent that is replaced.
    const isReplaced = (key = '') => Object.hasOwn(fields, key === 'tracestate' ? 'traceparent' : key);
    for (const record of records) {
      record.headers = [...(record.headers ?? []).filter((header) => !isReplaced(header?.key)), ...added];
    }
    return (error, place) => this.#end(place ? span.setAttributes(placeOf(place)) : span, error);
  }

  /** Makes a call within one `send` span for each topic. */
  async sending<T>(runs: { topic: string; records: Outgoing[] }[], call: () => Promise<T>): Promise<T> {
    const ends = [...new Set(runs.map(({ topic }) => topic))]
      .map((topic) => this.send(topic, runs.flatMap((run) => (run.topic === topic ? run.records : []))));
    return spanned(call, (error) => ends.forEach((end) => end(error)));
  }

  /**
   * Starts a `process` span, and returns the function that ends it. The span links to the senders of its records, and
   * is the child of a single record's sender.
   */
  process(records: readonly ConsumedRecord[], group?: string): (error?: unknown) => void {
    const { context, propagation, trace, SpanKind, ROOT_CONTEXT } = this.#api;
    const [first] = records;
    const single = records.length === 1;
    const links = records.slice(0, LINKS_MAX)
      .flatMap((record) => trace.getSpanContext(propagation.extract(ROOT_CONTEXT, record, HEADERS)) ?? [])
      .map((sender) => ({ context: sender }));
    const parent = single ? propagation.extract(context.active(), first, HEADERS) : context.active();
    const attributes = {
      ...this.#attributes('process', first.topic, records.length),
      ...(single && placeOf(first)),
      ...(group && { 'messaging.consumer.group.name': group }),
    };
    const span = this.#tracer.startSpan(`process ${first.topic}`, { kind: SpanKind.CONSUMER, attributes, links }, parent);
    if (single) this.#processing.set(first, trace.setSpan(parent, span));
    return (error) => {
      if (single) this.#processing.delete(first);
      this.#end(span, error);
    };
  }

  /** Runs an action with the record's `process` span active. It starts that span unless a loop has done so. */
  handle<T>(record: ConsumedRecord, group: string | undefined, action: () => T): Promise<Awaited<T>> {
    const { context, trace } = this.#api;
    const end = this.#processing.has(record) ? undefined : this.process([record], group);
    const active = this.#processing.get(record)!;
    return spanned(() => context.with(active, action), end ?? ((error) => this.#note(trace.getSpan(active)!, error)));
  }

  #attributes(operation: string, topic: string, count: number): otel.Attributes {
    return {
      'messaging.system': 'weirlog',
      'messaging.operation.name': operation,
      'messaging.operation.type': operation,
      'messaging.destination.name': topic,
      'messaging.client.id': this.clientId,
      ...(count !== 1 && { 'messaging.batch.message_count': count }),
    };
  }

  #note(span: otel.Span, error: unknown): void {
    if (error === undefined) return;
    const known = error instanceof Error ? error : undefined;
    span.setAttribute('error.type', error instanceof WeirlogError ? error.reason : known?.constructor.name ?? '_OTHER');
    span.setStatus({ code: this.#api.SpanStatusCode.ERROR, message: known?.message });
    if (known) span.recordException(known);
  }

  #end(span: otel.Span, error: unknown): void {
    this.#note(span, error);
    span.end();
  }
}

async function spanned<T>(action: () => T, end: (error?: unknown) => void): Promise<Awaited<T>> {
  let thrown;
  try {
    return await action();
  } catch (error) {
    thrown = error ?? null; // A program may throw undefined, which here means success.
    throw error;
  } finally {
    end(thrown);
  }
}
