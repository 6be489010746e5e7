/** What a process was asked, what it has done and when, and how it has ended. */
import { Actions } from "./actions.js";
import { CommandForm } from "./commandform.js";
import { html } from "./html.js";
import { entityPath, send, useAnswer } from "./node.js";
import { Problem, Table } from "./parts.js";
import { lasting, localized, moment } from "./text.js";

/** Each request is a query of the process, and would count as its load. So the page asks again only when the version changes. */
export function Process({ name, version, settings }) {
  const { data, failure } = useAnswer(`/process/${entityPath(name)}`, { version });
  const [type, ...id] = name.split("/");
  if (!data) return html`<${Problem} failure=${failure} />`;
  return html`
    <${Problem} failure=${failure} />
    <div class="slider">
      <p class=${data.held ? "unwell" : ""}>It ${localized(data.detail)}.</p>
      <${Actions} actions=${actionsOf(data)} isAllowed=${settings.commands} />
    </div>
    ${data.unsettled.length > 0 &&
    html`
      <h2>Unsettled effects</h2>
      <ul aria-label="Unsettled effects">
        ${data.unsettled.map((effect, key) => html`<li key=${key}>${localized(effect)}</li>`)}
      </ul>
    `}
    <h2>Timeline</h2>
    <${Timeline} process=${data} />
    <div class="columns">
      <${Message} title="Request" text=${data.request} />
      <${Message} title="Status" text=${data.customStatus} />
      <${Message} title="Result" text=${data.result || data.rejection} />
    </div>
    <section aria-label="Command">
      <${CommandForm} type=${type} id=${id.join("/")} preferred=${data.awaitedSignals[0] ?? "Get"} settings=${settings} />
    </section>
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
    const what = html`${localized(line.text)}${line.failure && html`<br /><code class="unwell">${line.failure}</code>`}`;
    return { key, cells: [moment(line.begunAt ?? line.time), what, line.begunAt ? lasting(end - begin) : "", bar] };
  };
  const heads = ["time", "what", ["took", "number"], [`0 to ${lasting(last - first)}`, "axis"]];
  return html`<${Table} caption="Timeline" heads=${heads} rows=${all.map(rowOf)} />`;
}

const action = (route, entity, texts, query = "") => ({ ...texts, run: () => send(`/${route}/${entityPath(entity)}${query}`, { method: "POST" }) });

export const cancellationOf = (entity) =>
  action("cancel", entity, { label: "Cancel", question: "Stop this process, and run its compensations?", yes: "Cancel the process", no: "Let it run" });

function actionsOf({ entity, running, held, unsettledTotal }) {
  const abandonment = "Give up the call, wait or compensation at which it stands, and run the remaining compensations? What is left out may have taken effect.";
  return [
    held && action("retry", entity, { label: "Retry", question: "Try again now?", no: "Not now" }),
    running && cancellationOf(entity),
    running && action("abandon", entity, { label: "Abandon", question: abandonment, no: "Let it run" }),
    unsettledTotal > 0 &&
      action("settle", entity, { label: "Mark as settled", question: "Have you dealt with each of the unsettled effects?", no: "Not yet" }, `?count=${unsettledTotal}`),
  ].filter(Boolean);
}
