// Compares two texts by their lines, with Myers' algorithm ("An O(ND) Difference Algorithm and Its Variations", 1986).

/** @typedef {{change: ' ' | '-' | '+', text: string}} Line */

/** Time and memory grow with the square of the changes. Beyond this number, all lines count as replaced. */
const CHANGES_MAX = 2000;

/** @type {(line: string) => string} A JSON line has not changed just because another one now follows it. */
const bare = line => line.endsWith(',') ? line.slice(0, -1) : line;

/**
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Int32Array[] | undefined} for each number of changes d, and each number of removals among them, how many
 *   lines of `before` the furthest path has passed
 */
function paths(before, after) {
  /** @type {Int32Array[]} */
  const rounds = [];
  for (let d = 0; d <= CHANGES_MAX; d++) {
    const round = new Int32Array(d + 1);
    rounds.push(round);
    for (let removed = 0; removed <= d; removed++) {
      const last = rounds[d - 1];
      let x = d === 0 ? 0 : adds(last, removed) ? last[removed] : last[removed - 1] + 1;
      let y = x + d - 2 * removed;
      while (x < before.length && y < after.length && before[x] === after[y]) {
        x++;
        y++;
      }
      round[removed] = x;
      if (x >= before.length && y >= after.length) {
        return rounds;
      }
    }
  }
  return undefined;
}

/** @type {(last: Int32Array, removed: number) => boolean} Whether the path's newest change adds a line. */
const adds = (last, removed) => removed === 0 || (removed < last.length && last[removed - 1] < last[removed]);

/**
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Line[]}
 */
export function diff(before, after) {
  /** @type {(change: Line['change'], lines: string[]) => Line[]} */
  const marked = (change, lines) => lines.map(text => ({change, text}));
  const rounds = paths(before.map(bare), after.map(bare));
  if (!rounds) {
    return [...marked('-', before), ...marked('+', after)];
  }
  const parts = [];
  let removed = (rounds.length - 1 + before.length - after.length) / 2;
  let end = after.length;
  for (let d = rounds.length - 1; d > 0; d--) {
    const added = adds(rounds[d - 1], removed);
    removed -= added ? 0 : 1;
    const x = rounds[d - 1][removed];
    const y = x + d - 1 - 2 * removed;
    parts.push(marked(' ', after.slice(added ? y + 1 : y, end)), added ? marked('+', [after[y]]) : marked('-', [before[x]]));
    end = y;
  }
  return [...marked(' ', after.slice(0, end)), ...parts.reverse().flat()];
}
