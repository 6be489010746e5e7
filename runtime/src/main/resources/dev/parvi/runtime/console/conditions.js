/** Shows the conditions that the node has computed. */
import { html } from "./html.js";
import { EntityLink } from "./parts.js";
import { ago, counted, localized } from "./text.js";

const processes = (status) => (type) => `#/processes?${new URLSearchParams({ type, status })}`;
const consumers = () => "#/consumers";

/** For a condition's name, the page on which an operator can work on its subject. */
const PAGES = new Map([
  ["held-processes", processes("running")],
  ["failing-steps", processes("running")],
  ["unsettled-effects", processes("unsettled")],
  ["full-limit", () => "#/processes"],
  ...["consumer-failed", "consumer-behind", "stuck-consumer", "stopped-consumer", "waiting-alarms"].map((name) => [name, consumers]),
]);

/** own: the subject of the page, which needs no link. */
export function ConditionList({ label, conditions, own }) {
  if (conditions.length === 0) return null;
  return html`
    <ul class="conditions" aria-label=${label}>
      ${conditions.map((condition, key) => html`<${Condition} key=${key} ...${condition} own=${own} />`)}
    </ul>
  `;
}

function Condition({ name, severity, subject, since, what, remedy, entities, own }) {
  const page = subject === own ? undefined : PAGES.get(name)?.(subject);
  const others = entities.filter((entity) => entity !== own);
  return html`
    <li class=${severity.toLowerCase()}>
      <p class="help"><span class="id">${name}</span>, ${severity.toLowerCase()}${since && `, began ${ago(since)}`}</p>
      <strong>${localized(what)}</strong> ${remedy}
      ${(page || others.length > 0) &&
      html`<p class="links">
        ${others.map((entity) => html`<${EntityLink} key=${entity} name=${entity} />`)} ${page && html`<a href=${page}>All of ${subject}</a>`}
      </p>`}
    </li>
  `;
}

/** Conditions that are listed by name until the operator opens them. */
export function FoldedConditions({ label, noun, conditions }) {
  if (conditions.length === 0) return null;
  return html`
    <details class="more">
      <summary>${counted(conditions.length, ...noun)}: ${[...new Set(conditions.map(({ name }) => name))].join(", ")}</summary>
      <${ConditionList} label=${label} conditions=${conditions} />
    </details>
  `;
}
