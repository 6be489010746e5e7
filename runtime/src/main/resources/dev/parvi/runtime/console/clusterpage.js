/** The cluster: its nodes, the owners of shards, and the busiest entities. */
import { useState } from "preact/hooks";
import { Line } from "./charts.js";
import { ownersOf, seated } from "./cluster.js";
import { ConditionList, FoldedConditions } from "./conditions.js";
import { html } from "./html.js";
import { usePolled } from "./node.js";
import { Badge, Busiest, EntityLink, Problem, Table } from "./parts.js";
import { count, counted, rate } from "./text.js";

const HOTTEST = 10;
const CONDITIONS_INTERVAL = 5_000;

export function ClusterPage({ cluster }) {
  const { overview, samples } = cluster;
  return html`
    <h1>Cluster</h1>
    <p class="help"><span class="id">${overview.name}</span> on <span class="id">${overview.store}</span></p>
    <${Conditions} />
    <section class="tiles" aria-label="Figures">
      <${Tile} name="nodes" value=${count(overview.nodes.size)} />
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

/** An old answer says nothing about the present, so the page is green only while the node responds. */
function Conditions() {
  const { data, failure } = usePolled("/conditions", CONDITIONS_INTERVAL);
  const withSeverity = (...severities) => data?.conditions.filter(({ severity }) => severities.includes(severity)) ?? [];
  return html`
    ${!failure?.silent && html`<${Problem} failure=${failure} />`}
    ${data?.healthy && !failure && html`<p class="well">No problems found.</p>`}
    <${ConditionList} label="Conditions" conditions=${withSeverity("CRITICAL", "WARNING", "NOTICE")} />
    <${FoldedConditions} label="Risks" noun=${["risk"]} conditions=${withSeverity("RISK")} />
  `;
}

function State({ node }) {
  const description = [node.state, !node.isReachable && "unreachable", node.isReachable && node.isSilent && "silent", node.isOldest && "coordinator"];
  return description.filter(Boolean).join(", ");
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
