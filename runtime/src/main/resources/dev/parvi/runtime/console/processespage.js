/** The processes of one type and status, the oldest first. */
import { useState } from "preact/hooks";
import { html } from "./html.js";
import { Limits } from "./limits.js";
import { entityPath, send, timelineLink, usePolled } from "./node.js";
import { Problem, Table } from "./parts.js";
import { ago, moment } from "./text.js";

const POLL_INTERVAL = 5_000;
const STATUSES = ["running", "completed", "rejected", "cancelled"];

export function ProcessesPage({ path, settings }) {
  return path.length > 1 ? html`<${Process} name=${path.join("/")} />` : html`<${Types} settings=${settings} />`;
}

function Process({ name }) {
  const { data, failure } = usePolled(`/process/${entityPath(name)}`, POLL_INTERVAL);
  const rows = data?.lines.map(({ time, text }, key) => ({ key, cells: [moment(time), text] }));
  return html`
    <h1>${name}</h1>
    <${Problem} failure=${failure} />
    ${data && html`<p class=${data.held ? "unwell" : ""}>It ${data.detail}.</p>`}
    ${data?.customStatus && html`<p>Its status is <code>${data.customStatus}</code></p>`}
    ${data?.advice && html`<p class="help">${data.advice}</p>`}
    ${data && html`<${Table} caption="Timeline" heads=${["time", "what"]} rows=${rows} />`}
    <p class="help"><a href=${timelineLink(name, 1)}>Causes and effects of its start</a></p>
  `;
}

function Types({ settings }) {
  const { data, failure } = usePolled("/processes", 0);
  return html`
    <h1>Processes</h1>
    <${Problem} failure=${failure} />
    ${data?.types.length === 0 && html`<p>This service has no process.</p>`}
    ${data?.types.length > 0 && html`<${Processes} types=${data.types} isAllowed=${settings.commands} />`}
    <${Limits} isAllowed=${settings.commands} />
  `;
}

function Processes({ types, isAllowed }) {
  const [shown, setShown] = useState({ type: types[0], status: STATUSES[0], cursor: "" });
  const path = `/processes/${shown.type}?status=${shown.status}&cursor=${encodeURIComponent(shown.cursor)}`;
  const { data, failure } = usePolled(path, POLL_INTERVAL);
  const choice = (label, key, values) => html`
    <label>
      ${label}${" "}
      <select value=${shown[key]} onChange=${(event) => setShown({ ...shown, [key]: event.target.value, cursor: "" })}>
        ${values.map((value) => html`<option key=${value}>${value}</option>`)}
      </select>
    </label>
  `;
  const rowOf = ({ entity, startedAt, detail, held, customStatus }) => ({
    key: entity,
    cells: [
      html`<a href="#/processes/${entityPath(entity)}">${entity}</a>`,
      startedAt ? ago(startedAt) : "",
      html`<span class=${held ? "unwell" : ""}>${detail}</span> ${customStatus && html`<code>${customStatus}</code>`}`,
      shown.status === STATUSES[0] && html`<${Cancellation} entity=${entity} isAllowed=${isAllowed} />`,
    ],
  });
  const heads = ["process", "started", "state", "cancel"];
  return html`
    <p>${choice("Type", "type", types)}${" "}${choice("Status", "status", STATUSES)}</p>
    <${Problem} failure=${failure} />
    ${data && html`<${Table} caption="Processes" heads=${heads} empty="None." rows=${data.processes.map(rowOf)} />`}
    ${data?.next &&
    html`<button type="button" onClick=${() => setShown({ ...shown, cursor: data.next })}>Later ones</button>`}
  `;
}

/** Cancels a process after a confirmation. */
function Cancellation({ entity, isAllowed }) {
  const [isAsking, setAsking] = useState(false);
  const [failure, setFailure] = useState(null);
  const cancel = () =>
    send(`/cancel/${entityPath(entity)}`, { method: "POST" }).then(() => setAsking(false), setFailure);
  if (!isAsking) {
    const ask = () => setAsking(true);
    return html`<button type="button" class="quiet" disabled=${!isAllowed} onClick=${ask}>Cancel</button>`;
  }
  return html`
    <div role="group" aria-label="Confirmation">
      Stop this process, and run its compensations?
      <${Problem} failure=${failure} />
      <span class="choices">
        <button type="button" onClick=${cancel}>Cancel the process</button>
        <button type="button" class="quiet" onClick=${() => setAsking(false)}>Let it run</button>
      </span>
    </div>
  `;
}
