/** What a process was asked, what it has done and when, and how it has ended. */
import { useState } from "preact/hooks";
import { html } from "./html.js";
import { entityPath, send, usePolled } from "./node.js";
import { Problem, Table } from "./parts.js";
import { lasting, moment } from "./text.js";

const POLL_INTERVAL = 3_000;

export function Process({ name, settings }) {
  const { data, failure } = usePolled(`/process/${entityPath(name)}`, POLL_INTERVAL);
  if (!data) return html`<${Problem} failure=${failure} />`;
  return html`
    <${Problem} failure=${failure} />
    <div class="slider">
      <p class=${data.held ? "unwell" : ""}>It ${data.detail}.</p>
      ${data.running && html`<${Cancellation} entity=${name} isAllowed=${settings.commands} />`}
    </div>
    ${data.unsettled.length > 0 &&
    html`
      <h2>Unsettled effects</h2>
      <ul aria-label="Unsettled effects">
        ${data.unsettled.map((effect, key) => html`<li key=${key}>${effect}</li>`)}
      </ul>
    `}
    <h2>Timeline</h2>
    <${Timeline} process=${data} />
    <div class="columns">
      <${Message} title="Request" text=${data.request} />
      <${Message} title="Status" text=${data.customStatus} />
      <${Message} title="Result" text=${data.result || data.rejection} />
    </div>
  `;
}

function Message({ title, text }) {
  if (!text) return null;
  return html`
    <section>
      <h2>${title}</h2>
      <pre class="wraps" tabindex="0" role="group" aria-label=${title}>${indented(text)}</pre>
    </section>
  `;
}

/** A rejection, and a message with unreadable fields, are no JSON. */
function indented(text) {
  try {
    return JSON.stringify(JSON.parse(text), null, 2);
  } catch {
    return text;
  }
}

function Timeline({ process: { lines, wait, running, endedAt } }) {
  const all = wait ? [...lines, wait] : lines;
  // The lines have only the current run, which may have begun long after the start.
  const first = Date.parse((lines.findLast(({ text }) => /^run \d+,/.test(text)) ?? lines[0]).time);
  const times = all.map((line) => Date.parse(line.endedAt ?? line.time));
  const last = Math.max(first + 1, running ? Date.now() : Date.parse(endedAt), ...times);
  const percent = (millis) => Math.min(99.5, Math.max(0, (100 * (millis - first)) / (last - first)));
  const rowOf = (line, key) => {
    const begin = Date.parse(line.begunAt ?? line.time);
    const end = line.begunAt ? Date.parse(line.endedAt ?? "") || last : begin;
    const bar = html`
      <svg class="span" aria-hidden="true">
        <rect x="${percent(begin)}%" width="${Math.max(0.5, percent(end) - percent(begin))}%" y="25%" height="50%" />
        ${line.failedAt.map(
          (time, n) => html`<rect key=${n} class="failed" x="${percent(Date.parse(time))}%" width="3" height="100%" />`,
        )}
      </svg>
    `;
    const what = html`${line.text}${line.failure && html`<br /><code class="unwell">${line.failure}</code>`}`;
    return { key, cells: [moment(line.begunAt ?? line.time), what, line.begunAt ? lasting(end - begin) : "", bar] };
  };
  const heads = ["time", "what", ["took", "number"], [`0 to ${lasting(last - first)}`, "axis"]];
  return html`<${Table} caption="Timeline" heads=${heads} rows=${all.map(rowOf)} />`;
}

/** Cancels a process after a confirmation. */
export function Cancellation({ entity, isAllowed }) {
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
