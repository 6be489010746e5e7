/** Components that several pages share. */
import { useRef } from "preact/hooks";
import { html } from "./html.js";
import { entityLink } from "./node.js";
import { ago, millis, millisOf, rate } from "./text.js";

/** The number and colour that identify a node on every page. */
export const Badge = ({ node }) => html`<span class="badge fill-${node.seat % 8}" aria-hidden="true">${node.seat + 1}</span>`;

export const EntityLink = ({ name }) => html`<a class="id" href=${entityLink(name)}>${name}</a>`;

export const Problem = ({ failure }) => failure && html`<p class="problem" role="alert">${failure.message}</p>`;

/** Describes the oldest event that waits for a consumer. */
export function waitingOf({ absent, stopped, waitingSince, held }) {
  if (absent) return "no node runs it";
  if (stopped) return "stopped";
  return [waitingSince && ago(waitingSince), held.length > 0 && "failed ones wait"].filter(Boolean).join("; ") || "none";
}

/**
 * A table whose rows are arrays of cells. heads: texts, [text, "number"] for numbers, or [text, "rare"] for columns that are hidden if all
 * cells are empty.
 */
export function Table({ caption, heads, rows, empty }) {
  const columns = heads
    .map((head, at) => ({ at, text: [head].flat()[0], kind: [head].flat()[1] ?? "" }))
    .filter(({ at, kind }) => kind !== "rare" || rows.some(({ cells }) => cells[at] !== ""));
  return html`
    <div class="scrolls" tabindex="0" role="region" aria-label=${caption}>
      <table>
        <caption class="unseen">${caption}</caption>
        <thead>
          <tr>${columns.map(({ at, text, kind }) => html`<th key=${at} scope="col" class=${kind}>${text}</th>`)}</tr>
        </thead>
        <tbody>
          ${rows.map(({ key, cells, ...rest }) => html`<tr key=${key} ...${rest}>${columns.map(({ at, kind }) => html`<td key=${at} class=${kind}>${cells[at]}</td>`)}</tr>`)}
        </tbody>
      </table>
      ${rows.length === 0 && html`<p class="none">${empty}</p>`}
    </div>
  `;
}

/** Entities or types with the stages of their commands, the busiest first. */
export function Busiest({ caption, rows, first, empty }) {
  return html`<${Table}
    caption=${caption}
    heads=${[caption, ["commands/s", "number"], ["waits", "number"], ["code", "number"], ["store", "number"]]}
    empty=${empty}
    rows=${rows.map((row) => ({
      key: row.name,
      cells: [
        first(row),
        rate(row.commandsPerSecond),
        ...[row.mailbox, row.code, row.store].map((duration) => millis(millisOf(duration))),
      ],
    }))}
  />`;
}

/** The buttons stay while a page loads and are never disabled, because either would take the focus from them. */
export function Paging({ cursor, next, onChange }) {
  const isShown = useRef(false);
  isShown.current ||= Boolean(cursor || next);
  if (!isShown.current) return null;
  const button = (label, to, isPossible) => html`<button type="button" class="quiet" aria-disabled=${!isPossible} onClick=${() => isPossible && onChange(to)}>${label}</button>`;
  return html`<p class="choices">${button("First page", "", Boolean(cursor))}${button("Next page", next, Boolean(next))}</p>`;
}

/** Names and values. Entries without a value are left out. */
export function Facts({ facts }) {
  return html`
    <dl class="facts">
      ${facts.filter(([, value]) => value !== "" && value != null && value !== false).map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}
    </dl>
  `;
}
