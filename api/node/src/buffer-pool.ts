const KEPT_BYTES_MAX = 8 << 20;
const BYTES_MIN = 1024;

/**
 * Recycles a producer's batch buffers, whose sizes are powers of two. Fresh memory costs a page fault for each page,
 * and makes V8 collect its whole heap.
 */
export class BufferPool {
  readonly #free: Buffer[][] = [];
  readonly #keptBytesMax: number;
  #keptBytes = 0;

  constructor(bufferBytes: number) {
    this.#keptBytesMax = Math.min(KEPT_BYTES_MAX, bufferBytes);
  }

  /** Returns at least this many bytes, with any contents. */
  take(bytes: number): Buffer {
    const exponent = Math.ceil(Math.log2(Math.max(BYTES_MIN, bytes)));
    const kept = this.#free[exponent]?.pop();
    this.#keptBytes -= kept?.length ?? 0;
    return kept ?? Buffer.allocUnsafeSlow(2 ** exponent);
  }

  give(buffer: Buffer): void {
    if (buffer.length > this.#keptBytesMax) return;
    if (this.#keptBytes + buffer.length > this.#keptBytesMax) {
      // Sizes that are no longer asked for must not fill the pool for good.
      this.#free.length = 0;
      this.#keptBytes = 0;
    }
    this.#keptBytes += buffer.length;
    (this.#free[Math.log2(buffer.length)] ??= []).push(buffer);
  }
}
