/** What waits and runs under each limit of steps. Shows nothing if there is no limit. */
import { useState } from "preact/hooks";
import { html } from "./html.js";
import { send, usePolled } from "./node.js";
import { Problem, Table } from "./parts.js";
import { count, millis } from "./text.js";

const POLL_INTERVAL = 2_000;

export function Limits({ isAllowed }) {
  const { data, failure } = usePolled("/limits", POLL_INTERVAL);
  const [refusal, setRefusal] = useState(null);
  const toggle = ({ name, paused }) =>
    send(`/${paused ? "resume" : "pause"}/${name}`, { method: "POST" }).then(() => setRefusal(null), setRefusal);
  const rowOf = (limit) => ({
    key: limit.name,
    cells: [
      limit.name,
      limit.rule.atOnce ? count(limit.rule.atOnce) : "any",
      limit.rule.starts ? `${count(limit.rule.starts)} in ${millis(Number(limit.rule.periodMillis))}` : "any",
      count(limit.running),
      count(limit.waiting),
      limit.waiting ? millis(Number(limit.oldestWaitMillis)) : "",
      html`<span class="unwell">${pauseOf(limit)}</span>`,
      html`<button type="button" class="quiet" disabled=${!isAllowed} onClick=${() => toggle(limit)}>
        ${limit.paused ? "Resume" : "Pause"}
      </button>`,
    ],
  });
  const heads = ["limit", "at once", "rate", "running", "waiting", "oldest wait", "paused", "change"];
  return html`
    <${Problem} failure=${failure ?? refusal} />
    ${data?.limits.length > 0 &&
    html`<${Table} caption="Limits of steps" heads=${heads} rows=${data.limits.map(rowOf)} />`}
  `;
}

function pauseOf({ rule, paused, retryAfterMillis }) {
  if (rule.paused) return "by a setting";
  if (paused) return "by an operator, until all nodes have stopped";
  return Number(retryAfterMillis) > 0 ? `for ${millis(Number(retryAfterMillis))}, as a step has asked` : "";
}
