/** The consumers: the progress of each, and the failed events, which can be retried or skipped. */
import { useState } from "preact/hooks";
import { Actions } from "./actions.js";
import { html } from "./html.js";
import { EntityLink, Problem, Table, waitingOf } from "./parts.js";
import { entityPath, send, timelineLink, usePolled } from "./node.js";
import { count, counted, moment } from "./text.js";

const POLL_INTERVAL = 3_000;

export function ConsumersPage({ settings }) {
  const { data, failure } = usePolled("/consumers", POLL_INTERVAL);
  const consumers = data?.consumers ?? [];
  const failed = consumers.flatMap((consumer) => consumer.held.map((held) => ({ ...held, consumer: consumer.name })));
  return html`
    <h1>Consumers</h1>
    <${Problem} failure=${failure} />
    ${data &&
    html`
      <${Table}
        caption="Consumers"
        heads=${["consumer", "events of", "oldest waiting event", ["entities held back", "number"]]}
        empty="No entity type has a consumer."
        rows=${consumers.map((each) => ({
          key: each.name,
          cells: [each.name, html`<a href="#/entities/${each.entityType}">${each.entityType}</a>`, waitingOf(each), count(each.held.length)],
        }))}
      />
      ${consumers
        .filter(({ stopped }) => stopped)
        .map(({ name, stopped }) => html`<p key=${name} role="alert">The consumer ${name} is stopped: ${stopped}. Continue with <code>parvi consumers ${name} --reset first|end</code>.</p>`)}
      <h2>Events that failed</h2>
      <p class="help">Later events of the same entity wait. Each event is repeated with growing pauses for a day.</p>
      <${Failed} failed=${failed} isAllowed=${settings.commands} />
      ${failed.length > 0 && !settings.commands && html`<p class="help">This console is read-only. Use <code>parvi consumers</code>, or start the node with <code>--set parvi.console.commands=on</code>.</p>`}
    `}
  `;
}

const keyOf = (held) => `${held.consumer} ${held.entity} ${held.revision}`;

const resolve = (kind, held) =>
  send(`/consumers/${kind}/${encodeURIComponent(held.consumer)}/${entityPath(held.entity)}${kind === "skip" ? `?revision=${held.revision}` : ""}`, { method: "POST" });

function Failed({ failed, isAllowed }) {
  const [keys, setKeys] = useState(new Set());
  const selected = failed.filter((held) => keys.has(keyOf(held)));
  const select = (some, isOn) => setKeys(new Set((isOn ? [...selected, ...some] : selected.filter((held) => !some.includes(held))).map(keyOf)));
  const box = (label, some, isOn) => html`<input type="checkbox" aria-label=${label} checked=${isOn} disabled=${!isAllowed || some.length === 0} onChange=${() => select(some, !isOn)} />`;
  return html`
    <${Table}
      caption="Events that failed"
      heads=${[[box("Select all", failed, failed.length > 0 && selected.length === failed.length)], "consumer", "entity", ["revision", "number"], "reason", ["attempts", "number"], "next attempt", "repeat or skip"]}
      empty="None."
      rows=${failed.map((held) => ({
        key: keyOf(held),
        cells: [
          box(`Select ${held.entity} of ${held.consumer}`, [held], keys.has(keyOf(held))),
          held.consumer,
          html`<${EntityLink} name=${held.entity} />`,
          html`<a href=${timelineLink(held.entity, held.revision)} title="Causes and effects">${count(held.revision)}</a>`,
          held.failure,
          count(held.attempts),
          held.nextAttempt ? moment(held.nextAttempt) : "when you repeat it",
          html`<${Actions} actions=${decisionsOn(held)} isAllowed=${isAllowed} />`,
        ],
      }))}
    />
    <${RepeatAll} selected=${selected} onDone=${() => setKeys(new Set())} />
  `;
}

/** Repeats the events one after the other, because each request changes the position of a worker. */
function RepeatAll({ selected, onDone }) {
  const [progress, setProgress] = useState({ done: 0, of: 0, failure: null });
  const isRunning = progress.done < progress.of && !progress.failure;
  const canRepeat = !isRunning && selected.length > 0;
  async function repeat() {
    const of = selected.length;
    setProgress({ done: 0, of, failure: null });
    for (const [done, held] of selected.entries()) {
      try {
        await resolve("retry", held);
      } catch (failure) {
        // An event that is no longer held has succeeded meanwhile.
        if (failure.code !== "not-held") return setProgress({ done, of, failure });
      }
      setProgress({ done: done + 1, of, failure: null });
    }
    return onDone();
  }
  return html`
    <p class="slider">
      ${(selected.length > 0 || progress.of > 0) &&
      html`<button type="button" aria-disabled=${!canRepeat} onClick=${() => canRepeat && repeat()}>Repeat ${counted(selected.length, "selected event")}</button>`}
      <span role="status">${progress.of > 0 && `Repeated ${count(progress.done)} of ${count(progress.of)}.`}</span>
    </p>
    <${Problem} failure=${progress.failure} />
  `;
}

const decisionsOn = (held) => [
  { label: "Repeat", question: "Deliver this event again now?", run: () => resolve("retry", held) },
  { label: "Skip", question: "Never deliver this event to the consumer? Its effects will be missing.", run: () => resolve("skip", held) },
];
