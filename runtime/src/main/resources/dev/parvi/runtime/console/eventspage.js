/** The live events of one type or of all types, from the same feed that clients can use. */
import { useEffect, useRef, useState } from "preact/hooks";
import { html } from "./html.js";
import { EntityLink, Problem, Table } from "./parts.js";
import { ask, clientPath, timelineLink } from "./node.js";
import { moment, unreadable } from "./text.js";

const POLL_INTERVAL = 1_000;
const PAGE = 200;
/** The node waits until the change feed has all earlier events. */
const FEED_END_MAX = 30_000;
const SHOWN = 200;

export function EventsPage({ cluster }) {
  const { types } = cluster.overview;
  const [wanted, setWanted] = useState("");
  const [isPaused, setPaused] = useState(false);
  const { events, failure } = useFeed(wanted ? [wanted] : types, isPaused);
  return html`
    <h1>Events</h1>
    <p class="slider">
      <label>
        of
        <select value=${wanted} onChange=${(event) => setWanted(event.target.value)}>
          <option value="">all types</option>
          ${types.map((type) => html`<option key=${type}>${type}</option>`)}
        </select>
      </label>
      <button type="button" aria-pressed=${isPaused} onClick=${() => setPaused(!isPaused)}>${isPaused ? "Continue" : "Pause"}</button>
    </p>
    <${Problem} failure=${failure} />
    <${Table}
      caption="Events from now on, the latest first"
      heads=${["time", "entity", "revision", "command", "event"]}
      empty="Nothing has happened since this page was opened."
      rows=${events.map((event) => ({
        key: `${event.name} ${event.revision}`,
        cells: [
          moment(event.time),
          html`<${EntityLink} name=${event.name} />`,
          html`<a href=${timelineLink(event.name, event.revision)} title="Causes and effects">${event.revision}</a>`,
          event.method ?? "",
          html`<code>${event.deleted ? "deleted" : event.expired ? "expired" : event.hidden ? "hidden" : JSON.stringify(event.event)}</code>${unreadable(event)}`,
        ],
      }))}
    />
  `;
}

/** Follows the feed of each type separately. An event that is delivered again is shown once. */
function useFeed(types, isPaused) {
  const [known, setKnown] = useState({ events: [], failure: null });
  const paused = useRef(false);
  paused.current = isPaused;
  useEffect(() => {
    const controller = new AbortController();
    const timers = new Map();
    setKnown({ events: [], failure: null });
    for (const type of types) follow(type, "now");
    async function follow(type, cursor) {
      let next = cursor;
      let isMore = false;
      if (!document.hidden && !paused.current) {
        try {
          const page = await ask(clientPath(`/${type}/events?limit=${PAGE}&cursor=${encodeURIComponent(cursor)}`), controller.signal, cursor === "now" ? FEED_END_MAX : undefined);
          const found = page.events.map((event) => ({ ...event, name: `${type}/${event.id}` }));
          next = page.next;
          isMore = found.length === PAGE;
          setKnown((before) => ({ events: latest([...found, ...before.events]), failure: null }));
        } catch (failure) {
          if (controller.signal.aborted) return;
          // The store no longer has the events after this cursor.
          if (!failure.silent && failure.body?.status === 400) next = "now";
          setKnown((before) => ({ ...before, failure }));
        }
      }
      if (!controller.signal.aborted) timers.set(type, setTimeout(() => follow(type, next), isMore ? 0 : POLL_INTERVAL));
    }
    return () => {
      controller.abort();
      timers.forEach((timer) => clearTimeout(timer));
    };
  }, [types.join()]);
  return known;
}

function latest(events) {
  const once = new Map(events.map((event) => [`${event.name} ${event.revision}`, event]));
  return [...once.values()].sort((one, other) => other.time.localeCompare(one.time) || Number(other.revision) - Number(one.revision)).slice(0, SHOWN);
}
