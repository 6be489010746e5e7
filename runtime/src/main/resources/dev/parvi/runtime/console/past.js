/** The state of an entity at any revision, the changes since another one, and the events. */
import { useState } from "preact/hooks";
import { html } from "./html.js";
import { Problem, Table } from "./parts.js";
import { entityPath, timelineLink, useAnswer } from "./node.js";
import { count, moment, unreadable } from "./text.js";

const SLIDING_PAUSE = 100;
const PAGE = 50;
const EVENTS_MAX = 1_000;

/** A restore adds a multiple of a billion to later revisions. Returns the number of events up to a revision. */
const eventsUpTo = (revision) => (revision < 1e14 ? revision : revision % 1e9);

/** Names the n-th event in a request. */
const nth = (n, revision) => (revision < 1e14 ? n : `%23${n}`);

/** chosen: a number of events, or null for all. */
export function Past({ name, head: revision, chosen, onChoose }) {
  const head = eventsUpTo(revision);
  const at = Math.min(chosen ?? head, head);
  const [against, setAgainst] = useState("");
  const before = Math.max(0, at - 1);
  const since = against === "" ? nth(before, revision) : Math.min(Number(against), revision);
  const { data: state, failure } = useAnswer(`/state/${entityPath(name)}?at=${nth(at, revision)}&since=${since}`, { pauseMillis: SLIDING_PAUSE });
  const shown = head === revision ? at : (state?.revision ?? revision);
  const choose = (event) => onChoose(Number(event.target.value) >= head ? null : Number(event.target.value));
  return html`
    <h2>State</h2>
    <div class="slider">
      <input type="range" min="0" max=${head} value=${at} onInput=${choose} aria-label="Revision" aria-valuetext="revision ${shown} of ${revision}" />
      <output>revision ${count(shown)} of ${count(revision)}${chosen === null ? ", now" : ""}</output>
      <label>compare with <input type="number" min="0" max=${revision} value=${against} placeholder=${head === revision ? before : state?.sinceRevision} onInput=${(event) => setAgainst(event.target.value)} /></label>
      <button type="button" class="quiet" aria-disabled=${chosen === null} onClick=${() => onChoose(null)}>Now</button>
    </div>
    <${Problem} failure=${failure} />
    ${state &&
    html`
      <p class="cause">
        ${state.revision === 0 ? "The entity had no events yet." : html`By <strong>${state.method || "an event without a command"}</strong>${state.time && html` at <time>${moment(state.time)}</time>`}${state.principal && ` for ${state.principal}`}.`}
        ${state.deleted && " The entity was deleted."}
      </p>
      <pre tabindex="0" aria-label="State as JSON">${JSON.stringify(state.state, null, 2)}${unreadable(state)}</pre>
      <${Changes} state=${state} />
    `}
  `;
}

function Changes({ state }) {
  return html`<${Table}
    caption="Changed since revision ${state.sinceRevision}"
    heads=${[`changed since ${state.sinceRevision}`, "before", "after"]}
    rows=${state.changes.map(({ path, before, after }) => ({ key: path, cells: [path, html`<del>${before}</del>`, html`<ins>${after}</ins>`] }))}
    empty="No visible field has changed."
  />`;
}

/** The events, newest first. A click on an event shows the state after it. */
export function EventList({ name, head, chosen, onChoose }) {
  const [shown, setShown] = useState(PAGE);
  const from = Math.max(1, eventsUpTo(head) - shown + 1);
  const { data, failure } = useAnswer(`/history/${entityPath(name)}?from=${nth(from, head)}&max=${shown}`, { version: head });
  return html`
    <${Problem} failure=${failure} />
    <${Table}
      caption="Events"
      heads=${["revision", "time", "command", ["for", "rare"], "event", "causes, effects"]}
      empty="The entity has no events yet."
      rows=${(data?.events ?? []).toReversed().map((event) => ({
        key: event.revision,
        class: eventsUpTo(event.revision) === chosen ? "chosen" : "",
        cells: [
          html`<button type="button" class="link" onClick=${() => onChoose(eventsUpTo(event.revision))} aria-label="Show the state at revision ${event.revision}">${event.revision}</button>`,
          moment(event.time),
          event.method,
          event.principal,
          html`<code>${JSON.stringify(event.event)}</code>${unreadable(event)}`,
          html`<a href=${timelineLink(name, event.revision)} aria-label="Timeline of revision ${event.revision}">timeline</a>`,
        ],
      }))}
    />
    ${(from > 1 || shown > PAGE) &&
    html`<button type="button" onClick=${() => setShown(Math.min(EVENTS_MAX, shown * 2))} aria-disabled=${from === 1 || shown === EVENTS_MAX}>Older</button>`}
    ${from > 1 && shown === EVENTS_MAX && html`<p class="help">This page shows the last ${count(EVENTS_MAX)} events. <code>parvi history</code> lists all.</p>`}
  `;
}
