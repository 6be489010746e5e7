/** The consumers: the progress of each, and the failed events, which can be retried or skipped. */
import { useEffect, useState } from "preact/hooks";
import { html } from "./html.js";
import { EntityLink, Problem, Table } from "./parts.js";
import { entityPath, send, usePolled } from "./node.js";
import { ago, count, moment } from "./text.js";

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
        rows=${consumers.map(({ name, entityType, waitingSince, held, stopped }) => ({
          key: name,
          cells: [name, html`<a href="#/entities/${entityType}">${entityType}</a>`, stopped ? "stopped" : waitingSince ? ago(waitingSince) : "none", count(held.length)],
        }))}
      />
      ${consumers
        .filter(({ stopped }) => stopped)
        .map(({ name, stopped }) => html`<p key=${name} role="alert">The consumer ${name} is stopped: ${stopped}. Continue with <code>parvi consumers ${name} --reset first|end</code>.</p>`)}
      <h2>Events that failed</h2>
      <p class="help">Later events of the same entity wait. Each event is repeated with growing pauses for a day.</p>
      <${Table}
        caption="Events that failed"
        heads=${["consumer", "entity", ["revision", "number"], "reason", ["attempts", "number"], "next attempt", "repeat or skip"]}
        empty="None."
        rows=${failed.map((held) => ({
          key: `${held.consumer} ${held.entity} ${held.revision}`,
          cells: [
            held.consumer,
            html`<${EntityLink} name=${held.entity} />`,
            count(held.revision),
            held.failure,
            count(held.attempts),
            held.nextAttempt ? moment(held.nextAttempt) : "when you repeat it",
            html`<${Decision} held=${held} isAllowed=${settings.commands} />`,
          ],
        }))}
      />
      ${failed.length > 0 && !settings.commands && html`<p class="help">This console is read-only. Use <code>parvi consumers</code>, or start the node with <code>--set parvi.console.commands=on</code>.</p>`}
    `}
  `;
}

const QUESTIONS = {
  retry: { label: "Repeat", question: "Deliver this event again now?" },
  skip: { label: "Skip", question: "Never deliver this event to the consumer? Its effects will be missing." },
};

/** Repeats or skips an event after a confirmation. */
function Decision({ held, isAllowed }) {
  const [chosen, setChosen] = useState("");
  const [failure, setFailure] = useState(null);
  const [isSent, setSent] = useState(false);
  // Another attempt has failed.
  useEffect(() => setSent(false), [held.attempts, held.nextAttempt]);
  const decide = () => {
    setSent(true);
    setFailure(null);
    const query = chosen === "skip" ? `?revision=${held.revision}` : "";
    send(`/consumers/${chosen}/${encodeURIComponent(held.consumer)}/${entityPath(held.entity)}${query}`, { method: "POST" }).then(
      () => setChosen(""),
      (failure) => (setSent(false), setFailure(failure)),
    );
  };
  if (!chosen)
    return html`<span class="choices">
      ${Object.entries(QUESTIONS).map(([kind, { label }]) => html`<button key=${kind} type="button" class="quiet" disabled=${!isAllowed || isSent} onClick=${() => setChosen(kind)}>${label}</button>`)}
    </span>`;
  return html`
    <div role="group" aria-label="Confirmation">
      ${QUESTIONS[chosen].question}
      <${Problem} failure=${failure} />
      <span class="choices">
        <button type="button" disabled=${isSent} onClick=${decide}>${QUESTIONS[chosen].label}</button>
        <button type="button" class="quiet" onClick=${() => (setChosen(""), setFailure(null))}>Cancel</button>
      </span>
    </div>
  `;
}
