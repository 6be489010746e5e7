/** Shows how shards move while nodes are drained, restarted or killed. */
import { Line, Ribbon } from "./charts.js";
import { seated } from "./cluster.js";
import { html } from "./html.js";
import { Badge } from "./parts.js";
import { clock, rate } from "./text.js";

export function MovesPage({ cluster }) {
  const { overview, samples } = cluster;
  return html`
    <h1>Moves</h1>
    <p>Shards by node over the last three minutes, the newest at the right. Kill, drain or restart nodes to see their shards move.</p>
    <${Ribbon} samples=${samples} />
    <p class="legend">
      ${seated(overview).map((node) => html`<span key=${node.address}><${Badge} node=${node} /> ${node.name}: ${node.shards}</span>`)}
    </p>
    <h2>Commands per second: ${rate(overview.rate)}</h2>
    <${Line} label="Commands per second" samples=${samples} valueOf=${(each) => each.rate} unit=${rate} />
    <h2>Changes</h2>
    <div class="log" role="log" aria-label="Changes" tabindex="0">
      ${cluster.changes.map(({ time, node, text }) => html`<p key=${time + text}><time>${clock(time)}</time> <${Badge} node=${node} /> ${text}</p>`)}
    </div>
    ${cluster.changes.length === 0 && html`<p class="none">Nothing has changed since this page was opened.</p>`}
  `;
}
