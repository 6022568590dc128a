// What the list of records and its download share: the positions of a search, and its transient errors.

/** @typedef {{message: string, status?: number, reason?: string}} Failure */
/**
 * @typedef {{records: import('./record.js').Found[], next: string, at_end: boolean, scanned_records: number,
 *     deleted_offsets?: number, decode_error?: string, errors?: Record<string, Failure>}} Answer
 */

const PAUSE_MILLIS = 1000;

/** @type {(cursor: string) => Map<string, number>} The offset in each partition. */
export const positions = cursor =>
  new Map(cursor.split(',').filter(Boolean).map(one => one.split(':')).map(([partition, offset]) => [partition, Number(offset)]));

/** @type {(error: Failure) => boolean} Whether an error is transient, as during a broker restart or a leader change. */
export const mayPass = ({status = 0, reason}) => status < 400 || status >= 500 || status === 429 || reason === 'NOT_LEADER';

/** Waits between two attempts or polls. */
export const pause = () => new Promise(over => { setTimeout(over, PAUSE_MILLIS); });
