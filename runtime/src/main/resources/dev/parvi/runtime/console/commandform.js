/** Sends commands and queries to an entity, with a form that is generated from the node's OpenAPI document. */
import { useEffect, useState } from "preact/hooks";
import { Field } from "./fields.js";
import { html } from "./html.js";
import { Problem } from "./parts.js";
import { Failure, clientPath, send, useAnswer } from "./node.js";
import { operationsOf, requestOf } from "./operations.js";

/** preferred: the rpc that is selected until the operator chooses one. */
export function CommandForm({ type, id, preferred = "", settings }) {
  const { data: contract, failure } = useAnswer(clientPath("/openapi.json"));
  const [chosen, setChosen] = useState("");
  // Keeps the key and the fields of each operation while another one is selected.
  const [drafts, setDrafts] = useState({});
  const operations = contract ? operationsOf(contract, type) : [];
  const operation = operations.find((each) => each.name === chosen) ?? operations.find(({ label }) => label.replaceAll("_", "") === preferred.toLowerCase()) ?? operations[0];
  const draft = drafts[operation?.name] ?? NEW_DRAFT;
  const change = (part) =>
    setDrafts((before) => ({
      ...(part.answer && !operation.isQuery ? withNewKeys(before) : before),
      [operation.name]: { ...(before[operation.name] ?? draft), ...part },
    }));
  useEffect(() => {
    if (operation && draft.key === null) change({ key: newKey() });
  });
  return html`
    <h2>Send</h2>
    <${Problem} failure=${failure} />
    ${operation &&
    html`
      <label>
        Command or query
        <select value=${operation.name} onChange=${(event) => setChosen(event.target.value)}>
          ${operations.map((each) => html`<option key=${each.name} value=${each.name}>${each.label}</option>`)}
        </select>
      </label>
      <p class="help">${operation.summary}</p>
      <${Form} key=${operation.name} contract=${contract} operation=${operation} id=${id} draft=${draft} onChange=${change} onSend=${() => setChosen(operation.name)} isAllowed=${settings.commands || operation.isQuery} />
    `}
  `;
}

/** After another command, sending an answered one again is a new command, and no retry. */
const withNewKeys = (drafts) =>
  Object.fromEntries(Object.entries(drafts).map(([name, draft]) => [name, draft.answer ? { ...draft, key: null, answer: null } : draft]));

/** isUnknown: the outcome is unknown, so the key must not change automatically. */
const NEW_DRAFT = { key: null, values: {}, isSure: false, isSending: false, isUnknown: false, answer: null, failure: null };

function Form({ contract, operation, id, draft, onChange, onSend, isAllowed }) {
  const { key, values, isSure, isSending, isUnknown, answer, failure } = draft;
  // A disabled form would lose the focus, so it only ignores changes while it is being sent.
  const set = (name, value) => onChange(isSending ? {} : { values: { ...values, [name]: value }, ...(answer && !isUnknown && { key: newKey(), answer: null }) });
  const submit = (event) => {
    event.preventDefault();
    if (isSending) return;
    const missing = operation.fields.find(({ name, place }) => place === "path" && values[name] === undefined);
    if (missing) return void onChange({ answer: null, failure: new Failure(`Fill in ${missing.name}.`) });
    onSend();
    onChange({ isSending: true, answer: null, failure: null });
    const { path, ...request } = requestOf(operation, id, values, key);
    send(clientPath(path), request).then(
      (answer) => onChange({ isSending: false, isUnknown: false, answer }),
      (failure) => onChange({ isSending: false, isUnknown: !operation.isQuery && isOpen(failure), failure }),
    );
  };
  return html`
    <form onSubmit=${submit}>
      <fieldset class="command" aria-busy=${isSending}>
      ${operation.fields.map(({ name, schema, help }) => html`<${Field}
        key=${name}
        contract=${contract}
        name=${name}
        schema=${schema}
        help=${help}
        value=${values[name]}
        onChange=${(value) => set(name, value)}
      />`)}
      ${!operation.isQuery &&
      html`
        <label>Idempotency-Key <input class="id" required pattern="[ -~]{1,256}" value=${key ?? ""} onInput=${(event) => onChange({ key: event.target.value })} /></label>
        <p class="help">
          ${operation.isNote ? "A repeated request with this key stores no further events." : "A repeated request with this key has no further effect."}${" "}
          <button type="button" class="link" onClick=${() => onChange({ key: newKey() })}>Create a new key</button> for another command.
        </p>
      `}
      ${operation.isDeletion &&
      html`<label><input type="checkbox" required checked=${isSure} onChange=${() => onChange({ isSure: !isSure })} /> Delete this entity permanently, with its history.</label>`}
      <button type="submit" disabled=${!isAllowed}>${isSending ? "Sending…" : `Send ${operation.label}`}</button>
      ${!isAllowed && html`<p class="help">This console is read-only. Start the node with <code>--set parvi.console.commands=on</code> to send commands.</p>`}
      </fieldset>
    </form>
    <div aria-live="polite">
      ${answer && html`<${Outcome} answer=${answer} />`}
      ${failure && html`<${Refusal} failure=${failure} isUnknown=${isUnknown} />`}
    </div>
  `;
}

const OPEN = ["no-answer", "outcome-unknown", "internal"];
const isOpen = (failure) => failure.silent || OPEN.includes(failure.code);

const newKey = () => "console-" + Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => byte.toString(16).padStart(2, "0")).join("");

function Outcome({ answer }) {
  const revision = answer.headers.get("ETag")?.replaceAll('"', "");
  const isReplay = answer.headers.get("Idempotency-Replayed") === "true";
  return html`
    <p class=${isReplay ? "unwell" : "well"}>Answered${revision && ` at revision ${revision}`}${isReplay && " with the stored answer of an earlier attempt, so nothing was executed now"}.</p>
    ${answer.body && html`<pre tabindex="0" aria-label="Reply">${JSON.stringify(answer.body, null, 2)}</pre>`}
  `;
}

function Refusal({ failure, isUnknown }) {
  const fields = failure.body?.fields ?? [];
  return html`
    <p class="problem">${failure.message}${isUnknown && " The command may have been executed: send it again with the same key."}</p>
    ${fields.length > 1 && html`<ul>${fields.map(({ field, message }) => html`<li><code>${field}</code>: ${message}</li>`)}</ul>`}
  `;
}
