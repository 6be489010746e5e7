/** Small charts. Each has a text alternative. */
import { html } from "./html.js";
import { counted } from "./text.js";

/** The time span of all charts. */
export const SHOWN_MILLIS = 180_000;

/** Returns the horizontal position of a time, from 0 (left) to 1 (right). */
const place = (time, samples) => 1 - (samples.at(-1).time - time) / SHOWN_MILLIS;

const WIDTH = 360;
const HEIGHT = 60;
const RIBBON_WIDTH = 1000;

/** A line chart of the last minutes, starting at zero, with the newest value at the right. valueOf selects the value of a sample. */
export function Line({ samples, valueOf, label, unit }) {
  const values = samples.map(valueOf);
  const max = Math.max(...values, 1e-9);
  const x = (n) => (WIDTH * place(samples[n].time, samples)).toFixed(1);
  const points = values.map((value, n) => `${x(n)},${(HEIGHT - 2 - (value / max) * (HEIGHT - 6)).toFixed(1)}`);
  const description = `${label}: now ${unit(values.at(-1) ?? 0)}, at most ${unit(Math.max(...values, 0))}`;
  return html`
    <svg class="chart" viewBox="0 0 ${WIDTH} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label=${description}>
      ${points.length > 1 &&
      html`
        <polygon class="area" points="${x(0)},${HEIGHT} ${points.join(" ")} ${WIDTH},${HEIGHT}" />
        <polyline class="line" points=${points.join(" ")} />
      `}
    </svg>
  `;
}

/** The distribution of shards over the nodes. Each sample is a column, with the newest at the right. */
export function Ribbon({ samples }) {
  const most = Math.max(1, ...samples.map((sample) => sample.nodes.reduce((sum, node) => sum + node.shards, 0)));
  const columns = samples.slice(0, -1).map((sample, n) => {
    const [left, right] = [place(sample.time, samples), place(samples[n + 1].time, samples)].map((x) => x * RIBBON_WIDTH);
    let from = 0;
    return [...sample.nodes]
      .sort((one, other) => one.seat - other.seat)
      .map(({ seat, shards }) => {
        const height = (shards / most) * 100;
        const y = from;
        from += height;
        return html`<rect class="fill-${seat % 8}" x=${left} y=${y} width=${right - left} height=${height} />`;
      });
  });
  const last = samples.at(-1)?.nodes ?? [];
  const description = last.map((node) => `${node.name} has ${counted(node.shards, "shard")}`).join(", ");
  return html`
    <svg class="ribbon" viewBox="0 0 ${RIBBON_WIDTH} 100" preserveAspectRatio="none" role="img" aria-label="Shards by node: ${description}">
      ${columns}
    </svg>
  `;
}
