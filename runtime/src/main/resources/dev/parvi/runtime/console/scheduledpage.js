/** The scheduled commands of all consumers, the earliest first. */
import { useState } from "preact/hooks";
import { html } from "./html.js";
import { usePolled } from "./node.js";
import { EntityLink, Problem, Table } from "./parts.js";
import { ago, count, moment } from "./text.js";

const POLL_INTERVAL = 5_000;
const PAGE = 100;
const SHOWN_MAX = 1_000;
const LATE_AFTER = 10_000;

export function ScheduledPage() {
  const [consumer, setConsumer] = useState("");
  const [max, setMax] = useState(PAGE);
  const { data: known } = usePolled("/consumers", 0);
  // A long list is not read again, because each command costs Cassandra a request.
  const { data, failure } = usePolled(`/scheduled?max=${max}&consumer=${encodeURIComponent(consumer)}`, max === PAGE ? POLL_INTERVAL : 0);
  return html`
    <h1>Scheduled</h1>
    <p>
      <label>
        Commands of${" "}
        <select value=${consumer} onChange=${(event) => setConsumer(event.target.value)}>
          <option value="">all consumers</option>
          ${known?.consumers.filter(({ absent }) => !absent).map(({ name }) => html`<option key=${name}>${name}</option>`)}
        </select>
      </label>
    </p>
    <${Problem} failure=${failure} />
    ${data &&
    html`<${Table}
      caption="Scheduled commands"
      heads=${["time", "command", "to", ["every", "rare"], "because of", "by"]}
      empty=${data?.more ? "Only cancelled commands were found so far." : "No command is scheduled."}
      rows=${data.commands.map((command, n) => ({
        key: n,
        cells: [
          html`${moment(command.time)}${Date.now() - new Date(command.time) > LATE_AFTER && html` <span class="unwell">due ${ago(command.time)}</span>`}`,
          command.method,
          html`<${EntityLink} name=${command.entity} />`,
          command.recurrence ?? "",
          html`<${EntityLink} name=${command.source} />`,
          command.consumer,
        ],
      }))}
    />`}
    ${data?.more &&
    (max < SHOWN_MAX ? html`<button type="button" onClick=${() => setMax(SHOWN_MAX)}>Later ones</button>` : html`<p class="help">These are the first ${count(SHOWN_MAX)}.</p>`)}
  `;
}
