/** The state of an entity at any revision, the changes since another one, and the events. */
import { useEffect, useState } from "preact/hooks";
import { html } from "./html.js";
import { Problem, Table } from "./parts.js";
import { afterPause, ask, entityPath, timelineLink } from "./node.js";
import { count, moment, unreadable } from "./text.js";

const SLIDING_PAUSE = 100;
const PAGE = 50;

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
  const { state, failure } = useMoment(name, nth(at, revision), since);
  const shown = head === revision ? at : (state?.revision ?? revision);
  const choose = (event) => onChoose(Number(event.target.value) >= head ? null : Number(event.target.value));
  return html`
    <h2>State</h2>
    <div class="slider">
      <input type="range" min="0" max=${head} value=${at} onInput=${choose} aria-label="Revision" aria-valuetext="revision ${shown} of ${revision}" />
      <output>revision ${count(shown)} of ${count(revision)}${chosen === null ? ", now" : ""}</output>
      <label>compare with <input type="number" min="0" max=${revision} value=${against} placeholder=${head === revision ? before : state?.sinceRevision} onInput=${(event) => setAgainst(event.target.value)} /></label>
      <button type="button" class="quiet" disabled=${chosen === null} onClick=${() => onChoose(null)}>Now</button>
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

/** Returns the state at a revision and the changes since another one. Keeps the last result while the next one loads. */
function useMoment(name, at, since) {
  const [known, setKnown] = useState({ state: null, failure: null });
  useEffect(
    () =>
      afterPause(SLIDING_PAUSE, (signal) =>
        ask(`/state/${entityPath(name)}?at=${at}&since=${since}`, signal).then(
          (state) => setKnown({ state, failure: null }),
          (failure) => signal.aborted || setKnown({ state: null, failure }),
        ),
      ),
    [name, at, since],
  );
  return known;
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
  const [known, setKnown] = useState({ events: [], failure: null });
  const from = Math.max(1, eventsUpTo(head) - shown + 1);
  useEffect(() => {
    const controller = new AbortController();
    if (head > 0)
      ask(`/history/${entityPath(name)}?from=${nth(from, head)}&max=${shown}`, controller.signal).then(
        ({ events }) => setKnown({ events: events.reverse(), failure: null }),
        (failure) => controller.signal.aborted || setKnown((before) => ({ ...before, failure })),
      );
    return () => controller.abort();
  }, [name, head, shown]);
  return html`
    <${Problem} failure=${known.failure} />
    <${Table}
      caption="Events"
      heads=${["revision", "time", "command", ["for", "rare"], "event", "causes, effects"]}
      empty="The entity has no events yet."
      rows=${known.events.map((event) => ({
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
    ${from > 1 && html`<button type="button" onClick=${() => setShown(Math.min(1000, shown * 2))} disabled=${shown >= 1000}>Older</button>`}
  `;
}
