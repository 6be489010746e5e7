/** Reads the commands and queries of a type from the node's OpenAPI document. */

/** Operations that every type has, and that are not rpcs of its service. */
const NO_RPCS = ["", "_events", "_all_events", "_commands_key", "_list_ids"];
const READING = "get";

/** Returns the operations of an entity with their fields: commands first, then queries, then the deletion. */
export function operationsOf(contract, type) {
  const own = NO_RPCS.map((suffix) => type + suffix);
  const found = [];
  for (const [path, methods] of Object.entries(contract.paths)) {
    for (const [method, operation] of Object.entries(methods)) {
      if (!operation.tags?.includes(type) || own.includes(operation.operationId)) continue;
      // A query with a GET route needs no POST route.
      const isSecondWay = method === "post" && methods[READING];
      const made = isSecondWay ? null : toOperation(contract, path, method, operation, type);
      if (made) found.push(made);
    }
  }
  return found.sort((one, other) => rank(one) - rank(other));
}

const rank = (operation) => (operation.isDeletion ? 2 : operation.isQuery ? 1 : 0);

function toOperation(contract, path, method, operation, type) {
  const parameters = (operation.parameters ?? []).map((parameter) => resolve(contract, parameter));
  const id = parameters.find((parameter) => parameter["x-parvi-id"]);
  if (!id) return null;
  const body = resolve(contract, operation.requestBody?.content?.["application/json"]?.schema ?? {});
  const inUrl = parameters
    .filter((parameter) => parameter.in !== "header" && parameter !== id)
    .map(({ name, schema, description, in: place }) => ({ name, schema, help: description, place }));
  const inBody = Object.entries(body.properties ?? {}).map(([name, schema]) => ({ name, schema, help: schema.description, place: "body" }));
  return {
    name: operation.operationId,
    label: operation.operationId.slice(type.length + 1).replace("delete_entity", "delete"),
    summary: [operation.summary, operation.description].filter(Boolean).join(". "),
    isQuery: method === READING,
    isNote: Boolean(operation["x-note"]),
    isDeletion: operation.operationId === type + "_delete_entity",
    hasBody: Boolean(operation.requestBody),
    path,
    method,
    idName: id.name,
    fields: [...inUrl, ...inBody],
  };
}

/** Resolves references inside the document. */
export function resolve(contract, schema) {
  let found = schema;
  while (found?.$ref) found = found.$ref.slice(2).split("/").reduce((part, name) => part[name.replaceAll("~1", "/").replaceAll("~0", "~")], contract);
  return found ?? {};
}

/** A value entered as JSON. It is sent unchanged, because parsing it here would lose the precision of 64-bit numbers. */
export class Written {
  constructor(text) {
    this.text = text;
  }
}

/** Returns the request for the values of the fields. */
export function requestOf(operation, id, values, key) {
  const ofPlace = (place) => operation.fields.filter((field) => field.place === place && values[field.name] !== undefined);
  let path = operation.path.replace(`{${operation.idName}}`, encodeURIComponent(id));
  for (const { name } of ofPlace("path")) path = path.replace(`{${name}}`, encodeURIComponent(values[name]));
  const query = new URLSearchParams();
  for (const { name } of ofPlace("query")) for (const value of [values[name]].flat()) if (value !== undefined) query.append(name, value);
  const body = Object.fromEntries(ofPlace("body").map(({ name }) => [name, values[name]]));
  return {
    path: path + (query.size > 0 ? "?" + query : ""),
    method: operation.method.toUpperCase(),
    headers: {
      ...(operation.hasBody && { "Content-Type": "application/json" }),
      ...(!operation.isQuery && { "Idempotency-Key": key }),
    },
    body: operation.hasBody ? toJson(body) : undefined,
  };
}

function toJson(value) {
  if (value instanceof Written) return value.text;
  if (Array.isArray(value)) return `[${value.filter((each) => each !== undefined).map(toJson)}]`;
  if (typeof value !== "object") return JSON.stringify(value);
  return `{${Object.entries(value).map(([name, part]) => `${JSON.stringify(name)}:${toJson(part)}`)}}`;
}
