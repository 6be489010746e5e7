/** Finds an entity by the start of its name. */
import { useEffect, useState } from "preact/hooks";
import { html } from "./html.js";
import { afterPause, ask, clientPath, entityLink, useAnswer } from "./node.js";
import { EntityLink, Problem } from "./parts.js";

const SUGGESTIONS = 8;
const TYPING_PAUSE = 200;
const BOX = "search";

export const focusSearch = () => document.getElementById(BOX)?.focus();

/** A search field for names such as "account/alice", with suggestions. */
export function Search({ types }) {
  const [text, setText] = useState("");
  const [known, setKnown] = useState([]);
  useEffect(
    () => afterPause(TYPING_PAUSE, (signal) => suggestions(text, types, signal).then(setKnown, () => {})),
    [text, types.join()],
  );
  const open = (event) => {
    event.preventDefault();
    const name = text.trim();
    if (!name) return;
    location.hash = name.includes("/") ? entityLink(name) : (types.includes(name) ? "#/entities/" : "#/found/") + encodeURIComponent(name);
    setText("");
    document.activeElement?.blur();
  };
  return html`
    <form role="search" onSubmit=${open}>
      <input
        id=${BOX}
        type="search"
        list="found"
        autocomplete="off"
        placeholder="account/alice"
        aria-label="Open an entity by its type and id"
        value=${text}
        onInput=${(event) => setText(event.target.value)}
      />
      <datalist id="found">${known.map((name) => html`<option key=${name} value=${name} />`)}</datalist>
    </form>
  `;
}

const idsPath = (type, prefix) => clientPath(`/${type}?limit=${SUGGESTIONS}&prefix=${encodeURIComponent(prefix)}`);

/** The entities of all types whose ids begin with a text. */
export const FoundPage = ({ path: [prefix = ""], cluster }) => html`
  <h1>Ids that start with <span class="id">${prefix}</span></h1>
  <dl class="facts">${cluster.overview.types.map((type) => html`<${Found} key=${type} type=${type} prefix=${prefix} />`)}</dl>
`;

function Found({ type, prefix }) {
  const { data, failure } = useAnswer(idsPath(type, prefix));
  return html`
    <div>
      <dt>${type}</dt>
      <dd class="links">
        <${Problem} failure=${failure} />
        ${data?.entities.map(({ id }) => html`<${EntityLink} key=${id} name="${type}/${id}" />`)}
        ${data?.next ? html`<a href="#/entities/${type}?${new URLSearchParams({ prefix })}">More</a>` : data?.entities.length === 0 && "none"}
      </dd>
    </div>
  `;
}

async function suggestions(text, types, signal) {
  const slash = text.indexOf("/");
  if (slash < 0) return types.filter((type) => type.startsWith(text)).map((type) => type + "/");
  const [type, prefix] = [text.slice(0, slash), text.slice(slash + 1)];
  if (!types.includes(type)) return [];
  const page = await ask(idsPath(type, prefix), signal);
  return page.entities.map((entity) => `${type}/${entity.id}`);
}
