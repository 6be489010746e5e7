import createClient, { type Client, type Middleware } from "openapi-fetch";
import { type Batch, sendBatch } from "./batch.js";
import { send } from "./calls.js";
import { Combiner } from "./combiner.js";
import { Live } from "./live.js";
import { Nodes, type Options } from "./nodes.js";
import { type CallOptions, resultOf, standardCall } from "./standard.js";

export type { Batch, BatchCall, BatchOutcome } from "./batch.js";
export { OutcomeUnknownError, newKey } from "./calls.js";
export type { Live, Update } from "./live.js";
export type { Options, Problem } from "./nodes.js";

/** Each attempt replaces it with the URL of a node. */
const BASE = "http://parvi.invalid";

/**
 * Returns a client for the `paths` that openapi-typescript has generated from the document of a service.
 *
 * The client combines concurrent calls with the same token into batches. Calls that start together, as in `Promise.all`, share a request. So do calls
 * that start while two requests to their node are under way. Before its first batch to a node, the client sends an empty one, and waits up to two
 * seconds to see whether the node serves it. These calls are sent alone:
 *
 * - Retries, waits for a process or a condition, streams, and requests above 16 KiB.
 * - All calls for a minute after a node or proxy has refused a batch.
 * - All calls under the OpenTelemetry SDK, which traces each request in the context that sends it.
 * - Calls with a custom path, query parameters, middleware, or options other than `params`, `body`, `headers` and `signal`.
 * - Calls with headers other than `Authorization`, `Idempotency-Key`, `If-Match`, `Min-Revision`, `Request-Timeout` and `traceparent`.
 * - A `GET` whose last reply allowed caching.
 */
export function connect<Paths extends object>(options: Options): Client<Paths> & { live: Live; batch: Batch<Paths> } {
  const nodes = new Nodes(options);
  const combiner = new Combiner();
  const fetch = async (request: Request) => {
    const { method, url, signal, credentials } = request;
    const body = method === "GET" || method === "HEAD" ? null : await request.arrayBuffer();
    const answer = await send(nodes, combiner, { method, path: url.slice(BASE.length), headers: new Headers(request.headers), body, signal, credentials });
    return new Response((answer.body as ArrayBuffer).byteLength > 0 ? answer.body : null, answer.response);
  };
  const general = createClient<Paths>({ baseUrl: BASE, fetch });
  general.use({ onRequest: ({ request, schemaPath }) => withPath(request, schemaPath) });

  const middleware: Middleware[] = [];
  const request = async (method: string, template: string, given?: CallOptions) => {
    const call = middleware.length === 0 && standardCall(method.toUpperCase(), template, given);
    return call ? resultOf(await send(nodes, combiner, call)) : (general.request as (...all: unknown[]) => unknown)(method, template, given);
  };
  const client = {
    ...general,
    request,
    GET: request.bind(null, "GET"),
    POST: request.bind(null, "POST"),
    DELETE: request.bind(null, "DELETE"),
    use(...added: Middleware[]) {
      general.use(...added);
      middleware.push(...added);
    },
    eject(...removed: Middleware[]) {
      for (const each of removed) if (middleware.includes(each)) middleware.splice(middleware.indexOf(each), 1);
      general.eject(...removed);
    },
  } as Client<Paths>;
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
