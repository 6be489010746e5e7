/** The cluster: its nodes, the owners of shards, and the busiest entities. */
import { useState } from "preact/hooks";
import { Line } from "./charts.js";
import { ownersOf, seated } from "./cluster.js";
import { html } from "./html.js";
import { usePolled } from "./node.js";
import { Badge, Busiest, EntityLink, FailingTasks, Table } from "./parts.js";
import { count, counted, rate } from "./text.js";

const HOTTEST = 10;
const CONSUMERS_INTERVAL = 5_000;

export function ClusterPage({ cluster }) {
  const { overview, samples } = cluster;
  return html`
    <h1>Cluster</h1>
    <p class="help"><span class="id">${overview.name}</span> on <span class="id">${overview.store}</span></p>
    <${FailingConsumers} />
    <${FailingTasks} tasks=${overview.failingTasks} />
    <${Risks} risks=${overview.risks} />
    <section class="tiles" aria-label="Figures">
      <${Tile} name="nodes" value=${count(overview.nodes.size)}>
        <${Health} nodes=${seated(overview)} findings=${overview.findings} tasks=${overview.failingTasks} />
      <//>
      <${Tile} name="entities in memory" value=${count(overview.live)}>
        <${Line} label="Entities in memory" samples=${samples} valueOf=${(each) => each.live} unit=${count} />
      <//>
      <${Tile} name="commands per second" value=${rate(overview.rate)}>
        <${Line} label="Commands per second" samples=${samples} valueOf=${(each) => each.rate} unit=${rate} />
      <//>
    </section>
    <h2>Nodes</h2>
    <${Nodes} overview=${overview} />
    <${ShardMap} overview=${overview} />
    <h2>Busiest in the last ten seconds</h2>
    <div class="columns">
      <${Busiest}
        caption="Entities"
        rows=${overview.entities.slice(0, HOTTEST)}
        first=${(row) => html`<${EntityLink} name=${row.name} />`}
        empty="No entity has had a command in the last ten seconds."
      />
      <${Busiest}
        caption="Types"
        rows=${overview.rates}
        first=${(row) => html`<a href="#/entities/${row.name}">${row.name}</a>`}
        empty="No type has had a command in the last ten seconds."
      />
    </div>
  `;
}

const Tile = ({ name, value, children }) => html`
  <div class="tile">
    <div class="value">${value}</div>
    <div class="name">${name}</div>
    ${children}
  </div>
`;

function Nodes({ overview }) {
  const rows = seated(overview).map((node) => ({
    key: node.address,
    cells: [
      html`<span class="name"><${Badge} node=${node} /> ${node.management ? html`<a href="${node.management}/console/">${node.name}</a>` : node.name}</span>`,
      html`<${State} node=${node} />`,
      count(node.shards),
      count(node.live),
      rate(node.rate),
      html`<span class="id">${node.address}</span>`,
    ],
  }));
  return html`<${Table}
    caption="Nodes"
    heads=${["node", "state", ["shards", "number"], ["in memory", "number"], ["commands/s", "number"], "address"]}
    rows=${rows}
    empty="No node is a member."
  />`;
}

const isHealthy = (node) => node.state === "up" && node.isReachable && !node.isSilent;

function Health({ nodes, findings, tasks }) {
  const unwell = nodes.filter((node) => !isHealthy(node) || tasks.some((task) => task.node.address === node.address)).map((node) => node.name);
  const problems = [...findings.map(({ what }) => what), ...(unwell.length > 0 ? [`Unhealthy: ${unwell.join(", ")}.`] : [])];
  return problems.length === 0 ? html`<p class="well">All nodes are healthy.</p>` : html`<p class="unwell">${problems.join(" ")}</p>`;
}

function Risks({ risks }) {
  if (risks.length === 0) return null;
  return html`
    <details class="risks">
      <summary class="unwell">${counted(risks.length, "risk", "risks")}: ${[...new Set(risks.map(({ name }) => name))].join(", ")}</summary>
      <ul class="findings" aria-label="Risks">
        ${risks.map(({ name, what, remedy }) => html`<li key=${what}><span class="id">${name}</span> <strong>${what}.</strong> ${remedy}</li>`)}
      </ul>
    </details>
  `;
}

function FailingConsumers() {
  const { data } = usePolled("/consumers", CONSUMERS_INTERVAL);
  const failing = (data?.consumers ?? []).filter(({ name, held, stopped }) => !name.startsWith(".") && (stopped || held.some(({ attempts }) => attempts > 0)));
  return failing.map(
    ({ name, held, stopped }) =>
      html`<p key=${name} class="unwell">The consumer <a href="#/consumers">${name}</a> ${stopped ? "is stopped" : `holds ${counted(held.length, "entity", "entities")}`}.</p>`,
  );
}

/** The state as text, not only as a colour. */
function State({ node }) {
  const description = [node.state, !node.isReachable && "unreachable", node.isReachable && node.isSilent && "silent", node.isOldest && "coordinator"];
  return html`<span class=${isHealthy(node) ? "well" : "unwell"}>${description.filter(Boolean).join(", ")}</span>`;
}

function ShardMap({ overview }) {
  if (overview.types.length === 0) return null;
  return html`<${ShardsOf} overview=${overview} />`;
}

function ShardsOf({ overview }) {
  const [type, setType] = useState(overview.types[0]);
  const owners = ownersOf(overview, type);
  const nodes = seated(overview);
  const owned = (node) => node.owned.get(type)?.size ?? 0;
  const description = nodes.map((node) => `${node.name} has ${owned(node)}`).join(", ");
  return html`
    <h2>
      Shards of
      <select aria-label="Type whose shards are shown" value=${type} onChange=${(event) => setType(event.target.value)}>
        ${overview.types.map((each) => html`<option key=${each}>${each}</option>`)}
      </select>
    </h2>
    <div class="shards" role="img" aria-label="${counted(overview.shards, "shard")}: ${description}">
      ${Array.from({ length: overview.shards }, (_, n) => {
        const owner = owners.get(String(n));
        const entities = owner?.owned.get(type).get(String(n)) ?? 0;
        const title = owner ? `shard ${n}: ${owner.name}, ${counted(entities, "entity", "entities")} in memory` : `shard ${n}: not needed yet`;
        return html`<i key=${n} class=${owner ? `fill-${owner.seat % 8}` : "unowned"} title=${title}>${owner ? owner.seat + 1 : ""}</i>`;
      })}
    </div>
    <p class="legend">
      ${nodes.map((node) => html`<span key=${node.address}><${Badge} node=${node} /> ${node.name}: ${owned(node)}</span>`)}
      <span><i class="unowned"></i> no owner yet: ${overview.shards - owners.size}</span>
    </p>
  `;
}
