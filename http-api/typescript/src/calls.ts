import type { Combinable, Combiner } from "./combiner.js";
import { ATTEMPT_SECONDS, type Answer, type Nodes, type Problem, TIMEOUT_MILLIS, TRAVEL_MILLIS, pause, problemOf, timeLimit, whole } from "./nodes.js";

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
  const time = Date.now().toString(16).padStart(12, "0");
  // randomUUID is several times faster, but pages on plain HTTP lack it.
  const random = crypto.randomUUID?.().slice(15) ?? "xxx-yxxx-xxxxxxxxxxxx".replace(/[xy]/g, randomDigit);
  return `${time.slice(0, 8)}-${time.slice(8)}-7${random}`;
}

function randomDigit(kind: string): string {
  const [byte = 0] = crypto.getRandomValues(new Uint8Array(1));
  return (kind === "x" ? byte & 0xf : 0x8 | (byte & 0x3)).toString(16);
}

/** A request without its node and token. */
export interface Call {
  method: string;
  path: string;
  /** They belong to the call, which adds its key. */
  headers: Headers;
  body: string | ArrayBuffer | null;
  signal?: AbortSignal | null;
  credentials?: RequestCredentials;
  /** Present if a batch can express the call. */
  combinable?: Combinable;
}

/** Sends a request until its outcome is known or its time is over. All attempts have the same key. */
export async function send(nodes: Nodes, combiner: Combiner, call: Call): Promise<Answer> {
  const { method, headers, body, credentials } = call;
  const isRead = method === "GET" || method === "HEAD";
  const key = isRead ? "" : (headers.get("Idempotency-Key") ?? newKey());
  if (!isRead) headers.set("Idempotency-Key", key);
  const attemptMillis = 1_000 * (Number(headers.get("Request-Timeout")) || ATTEMPT_SECONDS) + TRAVEL_MILLIS;
  const { signal: over, release } = timeLimit(nodes.options.timeoutMillis ?? TIMEOUT_MILLIS, call.signal);

  const attempt = (url: string, signed: Headers, combinable?: Combinable) => {
    const { signal, release } = timeLimit(attemptMillis, over);
    const alone = () => fetch(url + call.path, { method, credentials, headers: signed, body, signal }).then(whole);
    return (combinable ? combiner.send(url, combinable, signed, signal, alone) : alone()).finally(release);
  };
  let mayBeStored = nodes.unsettled.delete(key);
  let last: Answer | undefined;
  let running: Answer | undefined;
  let problem: Problem | undefined;
  let failure: unknown;
  const unknown = (cause: unknown) => {
    nodes.unsettled.add(key);
    return new OutcomeUnknownError(key, problem, cause);
  };
  try {
    for (let attempts = 0; !over.aborted; attempts++) {
      const url = nodes.url;
      const signed = await nodes.signed(headers).catch((cause: unknown) => {
        throw mayBeStored && !isRead ? unknown(cause) : cause;
      });
      try {
        last = await attempt(url, signed, attempts === 0 ? call.combinable : undefined);
        const { status } = last.response;
        if (status === 202 && !/respond-async|wait/i.test(headers.get("Prefer") ?? "")) {
          // A process runs. The same request waits for it again.
          running = last;
          mayBeStored = true;
          await pause(0, over, last.response);
          attempts = 0;
          continue;
        }
        if (status < 400 || last.response.headers.has("Process-Ended")) return last;
        problem = problemOf(last);
        mayBeStored ||= status >= 500 && !problem?.retryable;
        mayBeStored ||= problem?.code === "outcome-unknown" || problem?.code === "key-expired";
        if (!(problem?.retryable ?? (status >= 500 || status === 408 || status === 429))) break;
      } catch (cause) {
        failure = cause;
        last = undefined;
        mayBeStored = true;
      }
      nodes.avoid(url);
      await pause(attempts, over, last?.response);
    }
  } finally {
    release();
  }
  if (running && over.aborted && !call.signal?.aborted) return running;
  // A rejection says nothing about an earlier attempt, unless the key belongs to another command.
  if (mayBeStored && !isRead && problem?.code !== "key-reused") throw unknown(failure);
  if (last) return last;
  throw call.signal?.aborted ? call.signal.reason : (failure ?? over.reason);
}
