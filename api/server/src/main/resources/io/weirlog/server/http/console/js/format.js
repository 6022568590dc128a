// Formats numbers and times. 64-bit numbers arrive as strings.
// @ts-nocheck

export const number = given => Number(given ?? 0);

const grouped = new Intl.NumberFormat('en');
export const count = given => grouped.format(number(given));

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytes(given) {
  let size = number(given);
  let unit = 0;
  while (size >= 1024 && unit < UNITS.length - 1) {
    size /= 1024;
    unit++;
  }
  return (unit === 0 || size >= 100 ? Math.round(size) : size.toFixed(1)) + ' ' + UNITS[unit];
}

export const bytesRate = given => number(given) === 0 ? '–' : bytes(given) + '/s';

export function rate(given) {
  const perSecond = number(given);
  return perSecond === 0 ? '–' : (perSecond >= 10 ? count(Math.round(perSecond)) : perSecond.toFixed(1)) + '/s';
}

/** Formats a count with its noun: plural(1, 'broker') is '1 broker'. */
export const plural = (given, word, several = word + 's') =>
  `${count(given)} ${number(given) === 1 ? word : several}`;

const STEPS = [[86400, 'd'], [3600, 'h'], [60, 'min'], [1, 's']];

/** The two largest units: "3 h 12 min". */
export function duration(seconds) {
  if (seconds < 1) {
    return seconds <= 0 ? '0 s' : Math.max(1, Math.round(seconds * 1000)) + ' ms';
  }
  const parts = [];
  let rest = Math.round(seconds);
  for (const [size, unit] of STEPS) {
    const whole = Math.floor(rest / size);
    if (whole > 0 || parts.length > 0) {
      if (whole > 0) {
        parts.push(`${grouped.format(whole)} ${unit}`);
      }
      if (parts.length === 2 || parts[0] !== `${whole} ${unit}`) {
        break;
      }
    }
    rest -= whole * size;
  }
  return parts.join(' ');
}

/**
 * Returns a config's value with a unit, or '' if it needs none.
 *
 * @param {{key: string, value?: string}} config
 */
export function inUnits({key, value}) {
  const amount = number(value);
  // Kafka's configs use the largest 64-bit number for "no limit".
  if (amount >= 2 ** 63) {
    return 'no limit';
  }
  return key.endsWith('.ms') && amount > 0 ? duration(amount / 1000) : key.endsWith('.bytes') && amount >= 1024 ? bytes(amount) : '';
}

/** Parses a protobuf JSON duration, such as "1.5s". */
export const seconds = given => given === undefined ? undefined : parseFloat(given);

export const age = instant => duration(Math.max(1, (Date.now() - Date.parse(instant)) / 1000));

export const ago = instant => age(instant) + ' ago';

const pad = (value, digits = 2) => String(value).padStart(digits, '0');

/** Formats a time in the browser's time zone, with the year first. */
export function time(instant) {
  const at = new Date(instant);
  if (isNaN(at)) {
    return String(instant);
  }
  return `${at.getFullYear()}-${pad(at.getMonth() + 1)}-${pad(at.getDate())} `
    + `${pad(at.getHours())}:${pad(at.getMinutes())}:${pad(at.getSeconds())}.${pad(at.getMilliseconds(), 3)}`;
}

/** Turns a broker's remark into a sentence. It may begin with a config's key, which keeps its case. */
export const sentence = text => text.replace(/^[a-z](?![a-z]*\.[a-z])/, first => first.toUpperCase()).replace(/\.?$/, '.');

const RANGES_MAX = 8;

/** Formats numbers as ranges, such as "0–2, 5". */
export function ranges(numbers = []) {
  const runs = [];
  for (const one of [...numbers].sort((a, b) => a - b)) {
    const last = runs.at(-1);
    if (last && last[1] === one - 1) {
      last[1] = one;
    } else {
      runs.push([one, one]);
    }
  }
  return runs.slice(0, RANGES_MAX).map(([from, to]) => from === to ? from : `${from}–${to}`).join(', ')
    + (runs.length > RANGES_MAX ? ' …' : '');
}

/** GROUP_STATE_STABLE, with the prefix GROUP_STATE_, is "stable". */
export const word = (given, prefix) => (given ?? '').replace(prefix, '').toLowerCase().replaceAll('_', ' ');
