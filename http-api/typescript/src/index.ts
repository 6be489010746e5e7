import createClient, { type Client } from "openapi-fetch";
import { send } from "./calls.js";
import { Live } from "./live.js";
import { Nodes, type Options } from "./nodes.js";

export { OutcomeUnknownError, newKey } from "./calls.js";
export type { Live, Update } from "./live.js";
export type { Options, Problem } from "./nodes.js";

/** Each attempt replaces it with the URL of a node. */
const BASE = "http://parvi.invalid";

/** Returns a client for the `paths` that openapi-typescript has generated from the document of a service. */
export function connect<Paths extends object>(options: Options): Client<Paths> & { live: Live } {
  const nodes = new Nodes(options);
  const fetch = (request: Request) => send(nodes, request.url.slice(BASE.length), request);
  return { ...createClient<Paths>({ baseUrl: BASE, fetch }), live: new Live(nodes) };
}
