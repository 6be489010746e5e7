/** The conditions for a list of entities: the start of the id, or the fields of an index. */
import { html } from "./html.js";
import { resolve } from "./operations.js";

/** Returns the indexes of a type, each with the names and schemas of its fields. */
export function indexesOf(contract, type) {
  const list = contract.paths[`/${type}`]?.get;
  const parameters = new Map(list?.parameters.map((each) => [each.name, each]));
  const fieldOf = (name) => ({ name, schema: resolve(contract, parameters.get(name).schema.items), hasRange: parameters.has(`${name}.from`) });
  return (list?.["x-parvi-indexes"] ?? []).map((name) => ({ name, fields: name.split(", ").map(fieldOf) }));
}

/** An index answers values for its first fields, and a range and an order for the next one. */
function partsOf(index, values) {
  const given = index.fields.findIndex(({ name }) => !values[name]);
  return given < 0 ? { shown: index.fields } : { shown: index.fields.slice(0, given + 1), open: index.fields[given] };
}

/** A field for a time has the local time without a zone. */
const textOf = (field, value) => (field.schema.format === "date-time" ? (new Date(value).toJSON() ?? value) : value);

/** A filter has the values of fields by their names. Its other keys begin with a character that no field has. */
const INDEX = "~index";
const DESCENDING = "~descending";

/** Returns the parameters of the list. */
export function queryOf(indexes, values) {
  const index = indexes.find(({ name }) => name === values[INDEX]);
  if (!index) return `prefix=${encodeURIComponent(values.prefix ?? "")}`;
  const { shown, open } = partsOf(index, values);
  const query = new URLSearchParams();
  for (const field of shown)
    for (const name of field === open ? [`${field.name}.from`, `${field.name}.before`] : [field.name]) if (values[name]) query.set(name, textOf(field, values[name]));
  if (open?.hasRange) query.set("orderBy", (values[DESCENDING] ? "-" : "") + open.name);
  return query.toString().replaceAll("+", "%20");
}

export function Filters({ indexes, filter: values, onChange }) {
  const chosen = values[INDEX] ?? "";
  const index = indexes.find(({ name }) => name === chosen);
  const set = (name, value) => onChange({ ...values, [name]: value });
  const input = (label, name, schema) => html`<${Value} key=${name} label=${label} schema=${schema} value=${values[name] ?? ""} onInput=${(value) => set(name, value)} />`;
  const { shown, open } = index ? partsOf(index, values) : { shown: [] };
  return html`
    <p class="slider">
      ${indexes.length > 0 &&
      html`<label>
        By${" "}
        <select aria-label="Index" value=${chosen} onChange=${(event) => onChange({ [INDEX]: event.target.value })}>
          <option value="">id</option>
          ${indexes.map(({ name }) => html`<option key=${name}>${name}</option>`)}
        </select>
      </label>`}
      ${!index && input("Ids that start with", "prefix", {})} ${shown.map(({ name, schema }) => input(`${name} is`, name, schema))}
      ${open?.hasRange &&
      html`
        ${input("or from", `${open.name}.from`, open.schema)} ${input("and before", `${open.name}.before`, open.schema)}
        <label><input type="checkbox" checked=${Boolean(values[DESCENDING])} onChange=${(event) => set(DESCENDING, event.target.checked)} /> descending</label>
      `}
    </p>
  `;
}

function Value({ label, schema, value, onInput }) {
  const choices = schema.enum ?? (schema.type === "boolean" ? ["false", "true"] : null);
  const change = (event) => onInput(event.target.value);
  return html`
    <label>
      ${label + " "}
      ${choices
        ? html`<select aria-label=${label} value=${value} onChange=${change}>
            <option value="">any</option>
            ${choices.map((each) => html`<option key=${each}>${each}</option>`)}
          </select>`
        : html`<input type=${schema.format === "date-time" ? "datetime-local" : "text"} value=${value} onInput=${change} />`}
    </label>
  `;
}
