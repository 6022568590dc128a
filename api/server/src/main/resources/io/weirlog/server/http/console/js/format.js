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

// Only the following functions know the browser's time zone. Each time that a page shows or takes goes through them.

/** Names the zone by its distance from UTC at that instant, such as "UTC+5:30". Abbreviations such as IST are ambiguous. */
export function zone(instant = Date.now()) {
  const ahead = -Math.round(new Date(instant).getTimezoneOffset());
  const [hours, minutes] = [Math.floor(Math.abs(ahead) / 60), Math.abs(ahead) % 60];
  return ahead === 0 ? 'UTC' : `UTC${ahead > 0 ? '+' : '-'}${hours}${minutes > 0 ? ':' + String(minutes).padStart(2, '0') : ''}`;
}

/** Returns the local time in the form 2026-01-31T12:00:00.000, or '' for an invalid one. */
function local(instant) {
  const at = new Date(instant);
  return new Date(at - at.getTimezoneOffset() * 60000).toJSON()?.slice(0, -1) ?? '';
}

/** The number of characters that each precision cuts from the end of a local time. */
const CUT = {minutes: 7, seconds: 4, millis: 0};

function cut(instant, precision) {
  const text = local(instant);
  return text.slice(0, text.length - CUT[precision]);
}

/** Formats a time with the year first, and with its zone. The precision is 'minutes', 'seconds' or 'millis'. */
export const time = (instant, precision = 'millis') =>
  local(instant) ? `${cut(instant, precision).replace('T', ' ')} ${zone(instant)}` : String(instant);

/** Formats the time of day for a chart, whose caption names the zone. */
export const clock = (instant, precision) => cut(instant, precision).split('T')[1];

/** Returns the title of a field of the type `datetime-local`. The zone is that of the entered date. */
export const timeTitle = entered => `Time (${zone(fromField(entered) || undefined)})`;

/** Converts the value of such a field to UTC, or to '' if it is empty. */
export const fromField = entered => new Date(entered).toJSON() ?? '';

export const toField = instant => cut(instant, 'seconds');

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
