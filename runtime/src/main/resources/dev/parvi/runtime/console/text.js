/** Formats numbers and times for all pages. */

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const FINE = new Intl.NumberFormat("en", { maximumSignificantDigits: 2 });

/** A count: "12,345". 64-bit numbers are passed as text. */
export const count = (number) => WHOLE.format(typeof number === "string" ? BigInt(number) : number);

export const counted = (number, one, many = one + "s") => `${count(number)} ${number === 1 ? one : many}`;

/** A number per second. */
export const rate = (perSecond) => (perSecond >= 10 || perSecond === 0 ? WHOLE : FINE).format(perSecond);

/** Converts a duration of the node, such as "0.000250s", to milliseconds. */
export const millisOf = (duration) => (duration ? Number.parseFloat(duration) * 1000 : 0);

/** "0.25 ms", "1.4 s". */
export function millis(number) {
  if (number >= 1000) return `${FINE.format(number / 1000)} s`;
  return `${number >= 100 ? WHOLE.format(number) : FINE.format(number)} ms`;
}

/** Like millis, up to "3 days". */
export function lasting(number) {
  if (number < 90_000) return millis(Math.max(0, number));
  if (number < 5_400_000) return `${Math.round(number / 60_000)} min`;
  return number < 129_600_000 ? `${Math.round(number / 3_600_000)} h` : `${Math.round(number / 86_400_000)} days`;
}

/** Describes the values of an event or a state that JSON cannot express. Usually empty. */
export const unreadable = ({ unreadable: faults = [] }) =>
  faults.length ? ` (unreadable: ${faults.map(({ field, reason }) => `${field} ${reason}`).join("; ")})` : "";

/** "12:03:04.250", with the date if it is not today. */
export function moment(iso) {
  if (!iso) return "";
  const time = new Date(iso);
  const fine = `${clock(time)}.${String(time.getMilliseconds()).padStart(3, "0")}`;
  return time.toDateString() === new Date().toDateString() ? fine : `${day(time)} ${fine}`;
}

/** Replaces the times in a sentence of the node, which are in UTC, with local ones. */
export const localized = (text) => text.replaceAll(/(?<=[ (])\d{4}-\d\d-\d\dT[\d:.]+Z/g, moment);

/** "12:03:04". */
export const clock = (time) => new Date(time).toTimeString().slice(0, 8);

function day(time) {
  return `${time.getFullYear()}-${String(time.getMonth() + 1).padStart(2, "0")}-${String(time.getDate()).padStart(2, "0")}`;
}

/** "3 min ago". */
export function ago(iso) {
  const seconds = Math.max(0, (Date.now() - new Date(iso)) / 1000);
  return `${seconds < 90 ? `${Math.round(seconds)} s` : lasting(seconds * 1000)} ago`;
}

export function bytes(number) {
  if (number < 1024) return `${number} B`;
  if (number < 1 << 20) return `${FINE.format(number / 1024)} KiB`;
  return `${FINE.format(number / (1 << 20))} MiB`;
}
