const CASTAGNOLI = 0x82f63b78;
const MURMUR_SEED = 0x9747b28c;
const MURMUR_MIX = 0x5bd1e995;

/** Sixteen tables of 256 entries. Table n advances a byte past n further ones ("slicing by 16"). */
const TABLES = new Int32Array(16 * 256);
for (let index = 0; index < TABLES.length; index++) {
  let crc = index < 256 ? index : TABLES[index - 256];
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? CASTAGNOLI : 0);
  TABLES[index] = crc;
}

const advance = (word: number, table: number) => TABLES[table + 0x300 + (word & 255)]
  ^ TABLES[table + 0x200 + ((word >>> 8) & 255)] ^ TABLES[table + 0x100 + ((word >>> 16) & 255)] ^ TABLES[table + (word >>> 24)];

export function crc32c(bytes: Buffer): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = -1;
  let at = 0;
  for (const end = bytes.length - 16; at <= end; at += 16) {
    // The word that depends on the previous round comes last, so the processor overlaps the rounds.
    crc = advance(words.getInt32(at + 12, true), 0) ^ advance(words.getInt32(at + 8, true), 0x400)
      ^ advance(words.getInt32(at + 4, true), 0x800) ^ advance(crc ^ words.getInt32(at, true), 0xc00);
  }
  for (; at < bytes.length; at++) crc = TABLES[(crc ^ bytes[at]) & 255] ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** Returns MurmurHash2 without its sign bit, by which the Java client and Kafka's choose a key's partition. */
export function keyHash(key: Buffer): number {
  const tail = key.length & 3;
  let hash = MURMUR_SEED ^ key.length;
  for (let at = 0; at < key.length - tail; at += 4) {
    const word = Math.imul(key.readInt32LE(at), MURMUR_MIX);
    hash = Math.imul(hash, MURMUR_MIX) ^ Math.imul(word ^ (word >>> 24), MURMUR_MIX);
  }
  if (tail > 0) hash = Math.imul(hash ^ key.readUIntLE(key.length - tail, tail), MURMUR_MIX);
  hash = Math.imul(hash ^ (hash >>> 13), MURMUR_MIX);
  return (hash ^ (hash >>> 15)) & 0x7fffffff;
}
