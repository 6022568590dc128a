// Encodes and decodes the messages of the contract.
import { type INamespace, Root, type Type, Writer } from 'protobufjs/light';
import { descriptor, type Duration, type Methods } from './contract';

/** A message to send: any field may be left out. */
export type Draft<T> = T extends Buffer ? T : T extends object ? { [K in keyof T]?: Draft<T[K]> } : T;
export type Method = keyof Methods;
export type Request<M extends Method> = Draft<Methods[M][0]>;
export type Response<M extends Method> = Methods[M][1];

const root = Root.fromJSON(JSON.parse(descriptor) as INamespace).resolveAll();

function read(type: Type, bytes: Buffer) {
  // A producer id may exceed the 53 bits of a number.
  const longs = type.name === 'InitProducerResponse' ? String : Number;
  return type.toObject(type.decode(bytes), { longs, enums: String, defaults: true });
}

export const decode = <T>(type: string, bytes: Buffer) => read(root.lookupType(type), bytes) as T;

/** The space for an append's other fields. A topic's name has at most 249 characters. */
export const HEADROOM_BYTES = 384;
const APPEND = root.lookupType('weirlog.v1.ProduceAppend');
/** `ProduceRequest.append` and `ProduceAppend.batch`, which are length-delimited. */
const APPEND_TAG = (2 << 3) | 2;
const BATCH_TAG = (15 << 3) | 2;
const withHeadroom = new WeakSet<Buffer>();

/** Returns the batch that follows the buffer's headroom. An append encodes itself there instead of copying the batch. */
export function afterHeadroom(buffer: Buffer, end: number): Buffer {
  const batch = buffer.subarray(HEADROOM_BYTES, end);
  withHeadroom.add(batch);
  return batch;
}

const encode = (type: Type, message: object) => type.encode(type.fromObject(message));

function write(type: Type, message: Request<'ProducerService/Produce'>): Buffer {
  const batch = message.append?.batch;
  if (batch && withHeadroom.has(batch)) {
    const fields = encode(APPEND, { ...message.append, batch: undefined }).uint32(BATCH_TAG).uint32(batch.length).finish();
    const prefix = Writer.create().uint32(APPEND_TAG).uint32(fields.length + batch.length).finish();
    const headBytes = prefix.length + fields.length;
    if (headBytes > HEADROOM_BYTES) return Buffer.concat([prefix, fields, batch]);
    const whole = Buffer.from(batch.buffer, batch.byteOffset - headBytes, headBytes + batch.length);
    whole.set(prefix);
    whole.set(fields, prefix.length);
    return whole;
  }
  return encode(type, message).finish() as Buffer;
}

/** Returns the path, serializer and deserializer that gRPC needs for a method. */
export function codec<M extends Method>(method: M) {
  const [service, name] = method.split('/');
  const { resolvedRequestType: request, resolvedResponseType: response } =
    root.lookupService(`weirlog.v1.${service}`).methods[name];
  return [
    `/weirlog.v1.${method}`,
    (message: Request<M>) => write(request!, message as object),
    (bytes: Buffer) => read(response!, bytes) as Response<M>,
  ] as const;
}

/** Converts milliseconds to a duration or a timestamp. */
export function fromMillis(ms: number | undefined): Duration | undefined {
  if (ms === undefined) return undefined;
  const seconds = Math.floor(ms / 1000);
  return { seconds, nanos: Math.floor(ms - seconds * 1000) * 1e6 };
}

export const toMillis = (time: Duration | null) => (time ? time.seconds * 1000 + Math.floor(time.nanos / 1e6) : 0);

export const isolation = (committedOnly = true) =>
  (committedOnly ? 'ISOLATION_READ_COMMITTED' : 'ISOLATION_READ_UNCOMMITTED');
