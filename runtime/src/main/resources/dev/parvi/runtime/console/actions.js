/** Buttons whose actions need a confirmation. */
import { useEffect, useRef, useState } from "preact/hooks";
import { html } from "./html.js";
import { Problem } from "./parts.js";

/**
 * actions: each has a label, a question and a function run, which returns a promise. The optional texts yes and no are those of the
 * confirmation. The focus follows the buttons that replace each other.
 */
export function Actions({ actions, isAllowed }) {
  const [{ chosen, last, failure }, setState] = useState({ chosen: null, last: null, failure: null });
  const isSending = useRef(false);
  const box = useRef(null);
  useEffect(() => {
    if (chosen || last) box.current.querySelector("[data-focus=true]")?.focus();
  }, [chosen, last]);
  const confirm = async () => {
    if (isSending.current) return;
    isSending.current = true;
    try {
      await chosen.run();
      // The buttons often disappear when their action has succeeded.
      box.current?.closest("[tabindex]").focus({ preventScroll: true });
      setState({ chosen: null, last: null, failure: null });
    } catch (failure) {
      setState({ chosen, last: null, failure });
    }
    isSending.current = false;
  };
  const trigger = (action) => html`
    <button key=${action.label} type="button" class="quiet" data-focus=${action.label === last} disabled=${!isAllowed} onClick=${() => setState({ chosen: action, last: null, failure: null })}>
      ${action.label}
    </button>
  `;
  return html`
    <div ref=${box}>
      ${chosen
        ? html`<div role="group" aria-label="Confirmation">
            ${chosen.question}
            <${Problem} failure=${failure} />
            <span class="choices">
              <button type="button" onClick=${confirm}>${chosen.yes ?? chosen.label}</button>
              <button type="button" class="quiet" data-focus="true" onClick=${() => setState({ chosen: null, last: chosen.label, failure: null })}>${chosen.no ?? "Cancel"}</button>
            </span>
          </div>`
        : html`<span class="choices">${actions.map(trigger)}</span>`}
    </div>
  `;
}
