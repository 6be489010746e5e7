/** The processes of one type and status, the oldest first. */
import { useState } from "preact/hooks";
import { html } from "./html.js";
import { Limits } from "./limits.js";
import { usePolled } from "./node.js";
import { EntityLink, Problem, Table } from "./parts.js";
import { Cancellation } from "./process.js";
import { ago } from "./text.js";

const POLL_INTERVAL = 5_000;
const STATUSES = ["running", "completed", "rejected", "cancelled", "unsettled"];

export function ProcessesPage({ settings }) {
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
  const rowOf = ({ entity, startedAt, detail, held, running, customStatus }) => ({
    key: entity,
    cells: [
      html`<${EntityLink} name=${entity} />`,
      startedAt ? ago(startedAt) : "",
      html`<span class=${held ? "unwell" : ""}>${detail}</span> ${customStatus && html`<code>${customStatus}</code>`}`,
      running ? html`<${Cancellation} entity=${entity} isAllowed=${isAllowed} />` : "",
    ],
  });
  const heads = ["process", "started", "state", ["cancel", "rare"]];
  return html`
    <p>${choice("Type", "type", types)}${" "}${choice("Status", "status", STATUSES)}</p>
    <${Problem} failure=${failure} />
    ${data && html`<${Table} caption="Processes" heads=${heads} empty="None." rows=${data.processes.map(rowOf)} />`}
    ${data?.next &&
    html`<button type="button" onClick=${() => setShown({ ...shown, cursor: data.next })}>Later ones</button>`}
  `;
}
