/** The process of an event: its causes and effects in all entities. */
import { html } from "./html.js";
import { entityPath, timelineLink, usePolled } from "./node.js";
import { EntityLink, Problem, Table } from "./parts.js";
import { moment } from "./text.js";

const POLL_INTERVAL = 5_000;

const WHAT = {
  UNCHANGED: ({ name }) => `${name}: no change`,
  REJECTED: ({ name, detail }) => `${name}: rejected with ${detail}`,
  UNANSWERED: () => "a command without an outcome",
  REMOVED: entry => `${entry.name || "a command"} whose outcome was removed`,
  SCHEDULED: ({ name, detail }) => `${name}: scheduled${detail && `, every ${detail}`}`,
  WITHDRAWN: ({ name }) => `${name}: cancelled, replaced, or sent with its own key`,
  PURGED: ({ name }) => `${name}: accepted, and purged with the entity`,
  STEP_DONE: ({ name }) => `step ${name}: done`,
  STEP_FAILED: ({ name, detail }) => `step ${name}: failed with ${detail}`,
  STEP_OPEN: ({ name }) => `step ${name}: no result yet`,
  SKIPPED: ({ detail }) => `skipped by an operator, after: ${detail}`,
  HELD: ({ detail }) => `the consumer has failed: ${detail}`,
};
const FAILURES = ["REJECTED", "STEP_FAILED", "SKIPPED", "HELD"];

export function TimelinePage({ path: [revision, ...parts] }) {
  const name = parts.join("/");
  const { data, failure } = usePolled(`/timeline/${entityPath(name)}?revision=${encodeURIComponent(revision)}`, POLL_INTERVAL);
  const entries = data?.entries ?? [];
  const traces = [...new Set(entries.map(({ traceId }) => traceId).filter(Boolean))];
  return html`
    <h1>Timeline</h1>
    <p class="help">What has led to revision ${revision} of <${EntityLink} name=${name} />, and what has followed.</p>
    <${Problem} failure=${failure} />
    ${data &&
    html`<${Table}
      caption="Timeline"
      heads=${["time", "entity", ["revision", "number"], "what", "because of", ["by", "rare"]]}
      rows=${entries.map((entry, n) => ({
        key: n,
        class: entry.entity === name && entry.revision === revision ? "chosen" : "",
        cells: [
          moment(entry.time),
          entry.entity && html`<${EntityLink} name=${entry.entity} />`,
          entry.kind === "EVENT" ? html`<a href=${timelineLink(entry.entity, entry.revision)}>${entry.revision}</a>` : "",
          html`<span class=${FAILURES.includes(entry.kind) ? "unwell" : ""}>${WHAT[entry.kind]?.(entry) ?? entry.name}</span>`,
          html`<${Cause} entry=${entry} />`,
          entry.consumer,
        ],
      }))}
    />`}
    ${data?.more && html`<p class="help">The process has more causes or effects than are shown.</p>`}
    ${traces.length > 0 && html`<p class="help">Trace: <span class="id">${traces.join(", ")}</span></p>`}
  `;
}

function Cause({ entry: { causeEntity, causeRevision, causeRecord } }) {
  if (causeEntity) return html`<a class="id" href=${timelineLink(causeEntity, causeRevision)}>${causeEntity} #${causeRevision}</a>`;
  return html`<span class="id">${causeRecord}</span>`;
}
