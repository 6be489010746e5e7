import { ATTEMPT_SECONDS, type Answer, type Problem, TRAVEL_MILLIS, timeLimit, whole } from "./nodes.js";

export interface AnyOutcome {
  index: number;
  rpc: string;
  status: number;
  revision?: string;
  key?: string;
  problem?: Problem;
  query?: boolean;
  replayed?: boolean;
  possiblyOutdated?: boolean;
  processEnded?: boolean;
  retryAfter?: number;
  unreadableFields?: string;
  cacheControl?: string;
  challenge?: string;
}

/** A node writes the reply or problem last. A string cannot contain this, because its quotes are escaped. */
const BODY = /,"(?:reply|problem)":/;

/**
 * Sends calls in one request, and passes on each outcome as it arrives, with its reply or problem as text. Rejects if an outcome is missing.
 *
 * @param calls each as JSON
 * @returns the response if it refuses the whole batch
 */
export async function postBatch(
  url: string,
  headers: Headers,
  calls: string[],
  signal: AbortSignal,
  onOutcome: (outcome: AnyOutcome, body: string, response: Response) => void,
): Promise<Answer | undefined> {
  headers.set("Content-Type", "application/json");
  const slow = timeLimit(1_000 * (Number(headers.get("Request-Timeout")) || ATTEMPT_SECONDS) + TRAVEL_MILLIS, signal);
  try {
    const response = await fetch(`${url}/_batch`, { method: "POST", headers, body: `{"calls":[${calls.join()}]}`, signal: slow.signal });
    if (!response.ok) return await whole(response);
    const missing = new Set(calls.keys());
    const reader = response.body?.getReader();
    const decoder = new TextDecoder();
    let isFromNode = false;
    let rest = "";
    for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) {
      // Each outcome has a line of its own.
      const lines = (rest + decoder.decode(chunk.value, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) {
        isFromNode ||= line === '{"outcomes":[';
        if (!line.startsWith('{"index"')) continue;
        const end = line.lastIndexOf("}");
        const body = BODY.exec(line);
        const outcome = JSON.parse(`${line.slice(0, body?.index ?? end)}}`) as AnyOutcome;
        if (missing.delete(outcome.index)) onOutcome(outcome, body ? line.slice(body.index + body[0].length, end) : "", response);
      }
    }
    if (!isFromNode || missing.size > 0) throw new Error("the response has ended without this outcome");
    return undefined;
  } finally {
    slow.release();
  }
}
