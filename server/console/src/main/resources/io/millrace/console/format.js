// Formats numbers, sizes and times.

export const number = new Intl.NumberFormat();
const digits = (most) => new Intl.NumberFormat(undefined, { notation: 'compact', maximumSignificantDigits: most });
const [two, three] = [digits(2), digits(3)];

/** Formats a rate or a count in a few characters. */
export const compact = (value) => (value < 1 ? two : three).format(value);

export const count = (amount, one, many = `${one}s`) => `${number.format(amount)} ${amount === 1 ? one : many}`;

export function size(bytes) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];
  // 999.6 kB would be rounded to 1000.
  const unit = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, bytes / 0.9995)) / 3));
  return `${(bytes / 1000 ** unit).toFixed(unit && bytes / 1000 ** unit < 10 ? 1 : 0)} ${units[unit]}`;
}

/** A unit takes over at the first number, and has the milliseconds of the second. */
const TIME_UNITS = [[172_800_000, 86_400_000, 'days'], [7_200_000, 3_600_000, 'h'], [120_000, 60_000, 'min'], [1000, 1000, 's'], [0, 1, 'ms']];

/** Formats a time such as `5.4 s`. An axis passes its largest value, so that its labels share a unit. */
export function duration(ms, largest) {
  const [, factor, unit] = TIME_UNITS.find(([from]) => Math.abs(largest ?? ms) >= from);
  const amount = ms / factor;
  // The steps of an axis are round already.
  const rounded = largest ? amount : amount >= 10 ? Math.round(amount) : Number(amount.toPrecision(2));
  return `${number.format(rounded)} ${unit}`;
}

export const ago = (ms) => (Date.now() - ms < 2000 ? 'just now' : `${duration(Math.round((Date.now() - ms) / 1000) * 1000)} ago`);

export function utc(ms) {
  const date = new Date(ms);
  return ms < 0 || Number.isNaN(date.getTime()) ? String(ms) : date.toISOString().replace('T', ' ').replace('Z', '');
}
