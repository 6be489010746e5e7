// Calls to the standard paths of an entity. They bypass openapi-fetch, whose Request and Response with bodies cost more than all else in a combined call.
import { type HeadersOptions, mergeHeaders } from "openapi-fetch";
import type { Call } from "./calls.js";
import { type Answer, textOf } from "./nodes.js";

export interface CallOptions {
  params?: { path?: { id?: unknown }; query?: object; header?: HeadersOptions };
  body?: unknown;
  headers?: HeadersOptions;
  signal?: AbortSignal | null;
}

const OPTIONS = ["params", "body", "headers", "signal"];
/** A custom path may look the same. The node then refuses the call in a batch. */
const STANDARD_PATH = /^\/[\w-]+\/\{id\}(?:\/(?!events$)[\w-]+)?$/;
/** With these ids, the path leads elsewhere. */
const SPECIAL_IDS = ["", ".", "..", "events"];
const BODY_LENGTH_MAX = 16 * 1024;

/** The headers that a call keeps in a batch, with the values that mean the same there. */
const HEADERS = new Map([
  ["authorization", /./],
  ["content-type", /^application\/json$/],
  ["idempotency-key", /^[ !#-~]+$/],
  ["if-match", /^"\d{1,18}"$/],
  ["min-revision", /^(?:\d{1,18}|"\d{1,18}")$/],
  ["request-timeout", /^(?=.*[1-9])\d{1,2}(?:\.\d{1,3})?$/],
  ["traceparent", /./],
]);

/** Returns the call if a batch can express it exactly. */
export function standardCall(method: string, template: string, options: CallOptions | undefined): Call | undefined {
  const { params, body: given, signal } = options ?? {};
  const id = params?.path?.id;
  if (!STANDARD_PATH.test(template) || typeof id !== "string" || SPECIAL_IDS.includes(id)) return undefined;
  if (given instanceof FormData) return undefined;
  if (method !== "POST" && (given !== undefined || (method !== "GET" && method !== "DELETE"))) return undefined;
  if (Object.keys(options ?? {}).some((name) => !OPTIONS.includes(name)) || Object.keys(params?.query ?? {}).length > 0) return undefined;

  const headers = mergeHeaders(given === undefined ? {} : { "Content-Type": "application/json" }, options?.headers, params?.header);
  for (const [name, value] of headers) if (!HEADERS.get(name)?.test(value)) return undefined;
  const body = given === undefined ? null : (JSON.stringify(given) as string | undefined);
  if (body !== null && (!body?.startsWith("{") || body.length > BODY_LENGTH_MAX || !headers.has("Content-Type"))) return undefined;

  const path = template.replace("{id}", encodeURIComponent(id));
  return { method, path, headers, body, signal, combinable: { rpc: `${method} ${template}`, id, body } };
}

/** Returns what openapi-fetch would return. */
export function resultOf(answer: Answer): object {
  const { response } = answer;
  const text = textOf(answer);
  if (response.ok) return { data: text ? (JSON.parse(text) as unknown) : undefined, response };
  try {
    return { error: JSON.parse(text) as unknown, response };
  } catch {
    return { error: response.headers.get("Content-Length") === "0" ? undefined : text, response };
  }
}
