import createClient, { type Client } from "openapi-fetch";
import { type Batch, sendBatch } from "./batch.js";
import { send } from "./calls.js";
import { Live } from "./live.js";
import { Nodes, type Options } from "./nodes.js";

export type { Batch, BatchCall, BatchOutcome } from "./batch.js";
export { OutcomeUnknownError, newKey } from "./calls.js";
export type { Live, Update } from "./live.js";
export type { Options, Problem } from "./nodes.js";

/** Each attempt replaces it with the URL of a node. */
const BASE = "http://parvi.invalid";

/** Returns a client for the `paths` that openapi-typescript has generated from the document of a service. */
export function connect<Paths extends object>(options: Options): Client<Paths> & { live: Live; batch: Batch<Paths> } {
  const nodes = new Nodes(options);
  const fetch = (request: Request) => send(nodes, request.url.slice(BASE.length), request);
  const client = createClient<Paths>({ baseUrl: BASE, fetch });
  client.use({ onRequest: ({ request, schemaPath }) => withPath(request, schemaPath) });
  return { ...client, live: new Live(nodes), batch: sendBatch.bind(null, nodes) as unknown as Batch<Paths> };
}

/**
 * An id may equal a fixed segment of another path, which leads to other entities. The header prevents that. It makes a browser ask for permission first, so
 * it is left out where no other path can fit: that path would need a second variable for its own id, unless it is the feed.
 */
function withPath(request: Request, template: string): Request {
  const anyPath = template.replace(/\{[^}]*\}/g, "*");
  const isLikeFeed = /^\/[^/]+\/events$/.test(new URL(request.url).pathname);
  if (isLikeFeed || anyPath.split("*").length > 2) request.headers.set("Parvi-Path", anyPath);
  return request;
}
