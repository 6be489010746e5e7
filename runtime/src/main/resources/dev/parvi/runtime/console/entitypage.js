/** One entity or process: its diagnosis, state, history and events, and a form for commands. */
import { useRef } from "preact/hooks";
import { CommandForm } from "./commandform.js";
import { ConditionList, FoldedConditions } from "./conditions.js";
import { html } from "./html.js";
import { EventList, Past } from "./past.js";
import { Facts, Problem, Table } from "./parts.js";
import { usePlace } from "./place.js";
import { Process } from "./process.js";
import { entityPath, usePolled } from "./node.js";
import { ago, bytes, count, counted, millis, millisOf, moment, rate } from "./text.js";

const POLL_INTERVAL = 2_000;

export function EntityPage({ path, settings }) {
  const name = path.join("/");
  const { data: known, failure } = usePolled(`/explain/${entityPath(name)}`, POLL_INTERVAL);
  const [place, go] = usePlace();
  const chosen = /^\d+$/.test(place.at) ? Number(place.at) : null;
  const setChosen = (at) => go({ at: at?.toString() });
  // If the store does not respond, the last known revision remains.
  const lastHead = useRef(0);
  if (known?.stored && !known.stored.problem) lastHead.current = Number(known.stored.revision);
  const head = lastHead.current;
  const isProcess = known?.process && head > 0;
  const stored =
    known &&
    html`
      <div class="columns">
        <section aria-label="State">
          <${Past} name=${name} head=${head} chosen=${chosen} onChoose=${setChosen} />
        </section>
        ${!isProcess &&
        html`<section aria-label="Command">
          <${CommandForm} type=${path[0]} id=${path.slice(1).join("/")} settings=${settings} />
        </section>`}
      </div>
      <h2>Events</h2>
      <${EventList} name=${name} head=${head} chosen=${chosen} onChoose=${setChosen} />
      <h2>Location and load</h2>
      <${Where} known=${known} />
      ${known.nodes.map((view) => html`<${Live} key=${view.node.address} view=${view} />`)}
    `;
  return html`
    <h1 class="id">${name}</h1>
    <${Problem} failure=${failure} />
    ${known && html`<${Conditions} name=${name} conditions=${known.conditions} isCurrent=${!failure} />`}
    ${isProcess
      ? html`
          <${Process} name=${name} version=${JSON.stringify([head, known.pending])} settings=${settings} />
          <details class="more" open=${chosen !== null || undefined}><summary>Events and location</summary>${stored}</details>
        `
      : stored}
  `;
}

function Conditions({ name, conditions, isCurrent }) {
  if (conditions.length === 0) return isCurrent && html`<p class="well">No problems found.</p>`;
  return html`
    <${ConditionList} label="Conditions" own=${name} conditions=${conditions.filter(({ subject }) => subject === name)} />
    <${FoldedConditions}
      label="Problems of the cluster"
      noun=${["problem of the cluster", "problems of the cluster"]}
      conditions=${conditions.filter(({ subject }) => subject !== name)}
    />
  `;
}

function Where({ known }) {
  const { stored } = known;
  const snapshot = Number(stored?.snapshotRevision ?? 0);
  return html`<${Facts}
    facts=${[
      ["shard", `${known.shard} of ${known.shards}`],
      ["coordinator", known.coordinator],
      ["revision in the store", stored && !stored.problem && count(stored.revision)],
      ["store", stored?.problem],
      ["retention", stored?.retention],
      ["first stored event", stored?.firstTime && `revision ${count(stored.firstRevision)}, ${ago(stored.firstTime)}`],
      ["expired", stored?.expired && "yes: its id can be used again"],
      ["erasure", stored?.erasing && "forgotten events wait for their removal"],
      ["snapshot", snapshot > 0 && `of revision ${count(snapshot)}, ${bytes(Number(stored.snapshotBytes))}, ${ago(stored.snapshotTime)}`],
      ["in memory", known.nodes.some((view) => view.live) ? "yes" : "no: the next command loads it"],
      ["waits for consumers", known.pending.map(({ consumer }) => consumer).join(", ")],
      ["scheduled commands", known.scheduled.map(({ time, entity, method, recurrence }) => `${moment(time)} ${method} to ${entity}${recurrence ? ` (every ${recurrence})` : ""}`).join("; ")],
      ["silent nodes", known.silent.join(", ")],
      ["unreachable nodes", known.unreachable.join(", ")],
    ]}
  />`;
}

/** The state of the entity on one node. */
function Live({ view }) {
  const { live } = view;
  return html`
    <h3>On ${view.node.name}</h3>
    ${view.quarantined && html`<p class="problem">Quarantined: ${view.quarantined}</p>`}
    ${!live && html`<p>${view.runsShard ? "The shard is on this node, but the entity is not in memory." : "The entity is not on this node."}</p>`}
    ${live &&
    html`
      <${Facts}
        facts=${[
          ["phase", live.phase.toLowerCase()],
          ["in memory", `since ${moment(live.since)}, read in ${millis(millisOf(live.recovery))}`],
          ["revision", count(live.revision)],
          ["state", bytes(Number(live.stateBytes))],
          ["memory", live.memoryBytes && `${bytes(Number(live.memoryBytes))}, not stored`],
          ["waiting commands", count(live.mailbox)],
          ["commands", `${count(live.commands)}, ${rate(live.commandsPerSecond)} per second, ${Math.round(live.share * 100)} % of its node`],
          ["remembered outcomes", `${live.outcomes} of ${live.outcomesMax}${live.oldestOutcome ? `, the oldest ${ago(live.oldestOutcome)}` : ""}`],
        ]}
      />
      <${LastCommands} commands=${live.lastCommands} />
    `}
    ${view.failures.length > 0 &&
    html`
      <h4>${counted(view.failures.length, "failed write")}</h4>
      <ul>${view.failures.map(({ time, what }) => html`<li><time>${moment(time)}</time> ${what}</li>`)}</ul>
    `}
  `;
}

function LastCommands({ commands }) {
  const took = (duration) => (duration ? millis(millisOf(duration)) : "");
  return html`<${Table}
    caption="Latest commands"
    heads=${["time", "command", "outcome", ["waited", "number"], ["key looked up", "number"], ["code", "number"], ["store", "number"], ["trace", "rare"]]}
    empty="No commands since the entity was loaded."
    rows=${commands.map((command, n) => ({
      key: n,
      cells: [
        moment(command.time),
        command.method,
        command.outcome || html`<em>${command.stage.toLowerCase().replace("_", " ")}…</em>`,
        took(command.mailbox),
        took(command.lookUp),
        took(command.code),
        took(command.store),
        command.traceId && html`<span class="id">${command.traceId}</span>`,
      ],
    }))}
  />`;
}
