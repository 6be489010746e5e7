import { type Nodes, type Problem, pause, problemOf } from "./nodes.js";

export const TIMEOUT_MILLIS = 30_000;
/** A node responds within ten seconds, unless the request names another time. */
export const ATTEMPT_SECONDS = 10;
export const TRAVEL_MILLIS = 2_000;

/** The command may have been executed. Send it again with this key to find out. */
export class OutcomeUnknownError extends Error {
  override name = "OutcomeUnknownError";

  constructor(
    readonly key: string,
    /** The last problem that a node has sent, if any. */
    readonly problem: Problem | undefined,
    cause: unknown,
  ) {
    super(`the command with the key ${key} may have been executed${problem ? `: ${problem.detail}` : ""}`, { cause });
  }
}

/** Returns a UUID of version 7. Its time lets an entity refuse a retry whose outcome it has removed. */
export function newKey(): string {
  const random = Array.from(crypto.getRandomValues(new Uint8Array(10)), (byte, at) =>
    (at === 0 ? 0x70 | (byte & 0x0f) : at === 2 ? 0x80 | (byte & 0x3f) : byte).toString(16).padStart(2, "0"),
  );
  const digits = Date.now().toString(16).padStart(12, "0") + random.join("");
  return digits.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

/** Sends a request until its outcome is known or its time is over. All attempts have the same key. */
export async function send(nodes: Nodes, path: string, request: Request): Promise<Response> {
  const isRead = request.method === "GET" || request.method === "HEAD";
  const headers = new Headers(request.headers);
  const key = headers.get("Idempotency-Key") ?? newKey();
  if (!isRead) headers.set("Idempotency-Key", key);
  const body = isRead ? null : await request.arrayBuffer();
  const attemptMillis = 1_000 * (Number(headers.get("Request-Timeout")) || ATTEMPT_SECONDS) + TRAVEL_MILLIS;
  const limit = AbortSignal.timeout(nodes.options.timeoutMillis ?? TIMEOUT_MILLIS);
  const over = AbortSignal.any([request.signal, limit]);

  let mayBeStored = nodes.unsettled.delete(key);
  let last: Response | undefined;
  let running: Response | undefined;
  let problem: Problem | undefined;
  let failure: unknown;
  const unknown = (cause: unknown) => {
    nodes.unsettled.add(key);
    return new OutcomeUnknownError(key, problem, cause);
  };
  for (let attempts = 0; !over.aborted; attempts++) {
    const url = nodes.url;
    const signed = await nodes.signed(headers).catch((cause: unknown) => {
      throw mayBeStored && !isRead ? unknown(cause) : cause;
    });
    const slow = AbortSignal.timeout(attemptMillis);
    try {
      const init = { method: request.method, credentials: request.credentials, headers: signed, body };
      last = await whole(await fetch(url + path, { ...init, signal: AbortSignal.any([over, slow]) }));
      if (last.status === 202 && !/respond-async|wait/i.test(headers.get("Prefer") ?? "")) {
        // A process runs. The same request waits for it again.
        running = last;
        mayBeStored = true;
        await pause(0, over, last);
        attempts = 0;
        continue;
      }
      if (last.status < 400 || last.headers.has("Process-Ended")) return last;
      problem = await problemOf(last);
      mayBeStored ||= last.status >= 500 && !problem?.retryable;
      mayBeStored ||= problem?.code === "outcome-unknown" || problem?.code === "key-expired";
      if (!(problem?.retryable ?? (last.status >= 500 || last.status === 408 || last.status === 429))) break;
    } catch (cause) {
      // Reading the signal keeps it from being collected before its time.
      failure = slow.aborted ? slow.reason : cause;
      last = undefined;
      mayBeStored = true;
    }
    nodes.avoid(url);
    await pause(attempts, over, last);
  }
  if (running && over.aborted && !request.signal.aborted) return running;
  // A rejection says nothing about an earlier attempt, unless the key belongs to another command.
  if (mayBeStored && !isRead && problem?.code !== "key-reused") throw unknown(failure);
  if (last) return last;
  throw request.signal.aborted ? request.signal.reason : (failure ?? limit.reason);
}

/** A connection may also break within the body. */
async function whole(response: Response): Promise<Response> {
  const body = await response.arrayBuffer();
  return new Response(body.byteLength > 0 ? body : null, response);
}
