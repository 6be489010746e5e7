/** The entities of a type, and the statistics of the type. */
import { Line } from "./charts.js";
import { Filters, indexesOf, queryOf } from "./filters.js";
import { html } from "./html.js";
import { Facts, Paging, Problem, Table, EntityLink } from "./parts.js";
import { clientPath, useAnswer, usePolled } from "./node.js";
import { usePlace } from "./place.js";
import { ago, bytes, count, millis, millisOf, rate } from "./text.js";

const PAGE = 50;
const TYPING_PAUSE = 200;
const SIZE_INTERVAL = 60_000;

export function EntitiesPage({ path, cluster }) {
  const { types, unservedTypes } = cluster.overview;
  if (types.length === 0) return html`<h1>Entities</h1><p class="none">This node has no entity types.</p>`;
  const type = types.includes(path[0]) ? path[0] : types[0];
  return html`
    <h1>Entities</h1>
    <${Unserved} types=${unservedTypes} />
    <nav class="tabs" aria-label="Types">
      ${types.map((each) => html`<a key=${each} href="#/entities/${each}" aria-current=${each === type ? "page" : undefined}>${each}</a>`)}
    </nav>
    <${TypeFigures} type=${type} cluster=${cluster} />
    <h2>In the store</h2>
    <${TypeStorage} key=${"size of " + type} type=${type} />
    <${EntityList} key=${type} type=${type} />
  `;
}

/** A renamed or missing type is often a mistake, because its entities seem to be lost. */
function Unserved({ types }) {
  if (types.length === 0) return null;
  return html`
    <section class="problem" aria-label="Types that are not served">
      The store has entities of types that this node does not serve:
      <ul>
        ${types.map(({ type, nearest }) => html`<li key=${type}><b>${type}</b>, similar to ${nearest}</li>`)}
      </ul>
    </section>
  `;
}

function TypeFigures({ type, cluster }) {
  const { samples } = cluster;
  const now = samples.at(-1)?.types.get(type);
  const perSecond = (sample) => sample.types.get(type)?.commandsPerSecond ?? 0;
  const took = (sample) => {
    const row = sample.types.get(type);
    return row ? millisOf(row.mailbox) + millisOf(row.code) + millisOf(row.store) : 0;
  };
  return html`
    <div class="columns">
      <div class="tile">
        <div class="value">${rate(perSecond(samples.at(-1)))}</div>
        <div class="name">commands per second</div>
        <${Line} label="Commands per second" samples=${samples} valueOf=${perSecond} unit=${rate} />
      </div>
      <div class="tile">
        <div class="value">${millis(took(samples.at(-1)))}</div>
        <div class="name">average time of a command in its entity</div>
        <${Line} label="Time of a command" samples=${samples} valueOf=${took} unit=${millis} />
      </div>
    </div>
    ${now &&
    html`<${Facts}
      facts=${[
        ["waiting in the mailbox", millis(millisOf(now.mailbox))],
        ["in the entity's code", millis(millisOf(now.code))],
        ["storing events", millis(millisOf(now.store))],
      ]}
    />`}
  `;
}

function TypeStorage({ type }) {
  const { data } = usePolled(`/retention/${type}`, SIZE_INTERVAL);
  if (!data) return null;
  return html`<${Facts}
    facts=${[
      ["size", `${data.next ? "at least " : ""}${count(data.entities)} ids, ${count(data.events)} events, about ${bytes(Number(data.bytes))}`],
      ["retention", data.retention],
      ["digests of keys", Number(data.digests) > 0 ? `${count(data.digests)}, about ${bytes(Number(data.digestBytes))}` : ""],
      ["old data removed", data.complete && ago(data.complete)],
      ["old data waits", data.reasons.join("; ")],
    ]}
  />`;
}

function EntityList({ type }) {
  const { data: contract, failure } = useAnswer(clientPath("/openapi.json"));
  return contract ? html`<${FilteredList} type=${type} indexes=${indexesOf(contract, type)} />` : html`<${Problem} failure=${failure} />`;
}

function FilteredList({ type, indexes }) {
  const [{ cursor = "", ...filter }, go] = usePlace();
  const path = clientPath(`/${type}?limit=${PAGE}&cursor=${encodeURIComponent(cursor)}&${queryOf(indexes, filter)}`);
  const { data, failure } = useAnswer(path, { pauseMillis: TYPING_PAUSE });
  return html`
    <${Filters} indexes=${indexes} filter=${filter} onChange=${go} />
    <${Problem} failure=${failure} />
    <${Table}
      caption="Entities of type ${type}"
      heads=${["entity", ["revision", "number"]]}
      rows=${(data?.entities ?? []).map(({ id, revision }) => ({ key: id, cells: [html`<${EntityLink} name="${type}/${id}" />`, revision] }))}
      empty=${data && !data.next ? "There is no such entity." : ""}
    />
    <${Paging} cursor=${cursor} next=${data?.next} onChange=${(to) => go({ ...filter, cursor: to }, { isStep: true })} />
  `;
}
