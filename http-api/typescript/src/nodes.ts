export interface Options {
  /** A node or a load balancer. With several URLs, a request that fails continues on the next one. */
  url: string | readonly string[];
  /** Returns the current access token. It is called for each attempt. */
  token?: () => string | undefined | Promise<string | undefined>;
  /** The time limit of a call with all its attempts. Default: 30 seconds. */
  timeoutMillis?: number;
}

/** The body of a response that is no success. */
export interface Problem {
  status: number;
  code: string;
  detail: string;
  retryable: boolean;
}

export const TIMEOUT_MILLIS = 30_000;
/** A node responds within ten seconds, unless the request names another time. */
export const ATTEMPT_SECONDS = 10;
export const TRAVEL_MILLIS = 2_000;

const TIMER_MAX_MILLIS = 2 ** 31 - 1;
const PAUSE_MIN_MILLIS = 100;
const PAUSE_MAX_MILLIS = 5_000;

/** The nodes of a cluster, of which one is in use. */
export class Nodes {
  private readonly urls: string[];
  private index = 0;
  /** The keys of commands that may have been executed by an earlier call. */
  readonly unsettled = new Set<string>();

  constructor(readonly options: Options) {
    this.urls = [options.url].flat().map((url) => url.replace(/\/+$/, ""));
    if (this.urls.length === 0) throw new TypeError("url must not be empty");
  }

  get url(): string {
    return this.urls[this.index] ?? "";
  }

  /** Several requests may fail on one node, and must not skip the next one. */
  avoid(url: string): void {
    if (url === this.url) this.index = (this.index + 1) % this.urls.length;
  }

  async signed(headers: HeadersInit): Promise<Headers> {
    const all = new Headers(headers);
    const token = await this.options.token?.();
    if (token && !all.has("Authorization")) all.set("Authorization", `Bearer ${token}`);
    return all;
  }
}

/** A response whose body has arrived completely. */
export interface Answer {
  /** Only its status and headers can be read. */
  response: Response;
  body: string | ArrayBuffer;
}

/** A connection may also break within the body. */
export const whole = async (response: Response): Promise<Answer> => ({ response, body: await response.arrayBuffer() });

export const textOf = ({ body }: Answer): string => (typeof body === "string" ? body : new TextDecoder().decode(body));

export const isProblem = (response: Response) => response.headers.get("Content-Type")?.startsWith("application/problem+json");

/** Returns nothing for a response of another server, such as a proxy. */
export function problemOf(answer: Answer): Problem | undefined {
  if (!isProblem(answer.response)) return undefined;
  const problem = JSON.parse(textOf(answer)) as Problem;
  return typeof problem.retryable === "boolean" ? problem : undefined;
}

/**
 * Returns a signal that aborts after a time or with its parent, and the function that releases it. `AbortSignal.timeout` and `AbortSignal.any` cost several
 * times as much, and keep their timer after the call has ended.
 */
export function timeLimit(millis: number, parent?: AbortSignal | null): { signal: AbortSignal; release: () => void } {
  const limit = new AbortController();
  const follow = () => limit.abort(parent?.reason);
  const timer = setTimeout(() => limit.abort(new DOMException("The operation timed out.", "TimeoutError")), Math.min(millis, TIMER_MAX_MILLIS));
  if (parent?.aborted) follow();
  parent?.addEventListener("abort", follow);
  const release = () => {
    clearTimeout(timer);
    parent?.removeEventListener("abort", follow);
  };
  return { signal: limit.signal, release };
}

/** Waits before the next attempt, or until the signal is aborted. */
export function pause(attempts: number, signal: AbortSignal, response?: Response): Promise<void> {
  const doubled = Math.min(PAUSE_MIN_MILLIS * 2 ** attempts, PAUSE_MAX_MILLIS) * (1 - Math.random() / 2);
  const millis = 1_000 * Number(response?.headers.get("Retry-After")) || doubled;
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal.aborted ? 0 : millis);
    signal.addEventListener("abort", end);
  });
}
