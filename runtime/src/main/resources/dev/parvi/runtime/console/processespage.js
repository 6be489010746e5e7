/** The processes of one type and status, the oldest first. */
import { Actions } from "./actions.js";
import { html } from "./html.js";
import { Limits } from "./limits.js";
import { useAnswer, usePolled } from "./node.js";
import { EntityLink, Paging, Problem, Table } from "./parts.js";
import { usePlace } from "./place.js";
import { cancellationOf } from "./process.js";
import { ago, localized } from "./text.js";

const POLL_INTERVAL = 5_000;
const STATUSES = ["running", "completed", "rejected", "cancelled", "unsettled"];

export function ProcessesPage({ settings }) {
  const { data, failure } = useAnswer("/processes");
  return html`
    <h1>Processes</h1>
    <${Problem} failure=${failure} />
    ${data?.types.length === 0 && html`<p>This service has no process.</p>`}
    ${data?.types.length > 0 && html`<${Processes} types=${data.types} isAllowed=${settings.commands} />`}
    <${Limits} isAllowed=${settings.commands} />
  `;
}

function Processes({ types, isAllowed }) {
  const [place, go] = usePlace();
  const among = (values, value) => (values.includes(value) ? value : values[0]);
  const shown = { type: among(types, place.type), status: among(STATUSES, place.status), cursor: place.cursor ?? "" };
  const setShown = (next) => go(next, { isStep: true });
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
      html`<span class=${held ? "unwell" : ""}>${localized(detail)}</span> ${customStatus && html`<code>${customStatus}</code>`}`,
      running ? html`<${Actions} actions=${[cancellationOf(entity)]} isAllowed=${isAllowed} />` : "",
    ],
  });
  const heads = ["process", "started", "state", ["cancel", "rare"]];
  return html`
    <p>${choice("Type", "type", types)}${" "}${choice("Status", "status", STATUSES)}</p>
    <${Problem} failure=${failure} />
    ${data && html`<${Table} caption="Processes" heads=${heads} empty="None." rows=${data.processes.map(rowOf)} />`}
    <${Paging} cursor=${shown.cursor} next=${data?.next} onChange=${(cursor) => setShown({ ...shown, cursor })} />
  `;
}
