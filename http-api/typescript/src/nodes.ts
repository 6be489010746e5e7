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

/** Returns nothing for a response of another server, such as a proxy. Leaves the body readable. */
export async function problemOf(response: Response): Promise<Problem | undefined> {
  if (!response.headers.get("Content-Type")?.startsWith("application/problem+json")) return undefined;
  const problem = (await response.clone().json()) as Problem;
  return typeof problem.retryable === "boolean" ? problem : undefined;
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
