import { defaults } from "@actions/github/lib/utils";
import { retry } from "@octokit/plugin-retry";
import { throttling } from "@octokit/plugin-throttling";
import { Octokit, type RestEndpointMethodTypes } from "@octokit/rest";

const Toolkit = Octokit.plugin(retry, throttling);
export type GitHubApiClient = InstanceType<typeof Toolkit>;
type Options = NonNullable<ConstructorParameters<typeof Toolkit>[0]>;

export interface ClientOptions {
  /** The API base URL: `https://api.github.com` or that of a GitHub Enterprise server. */
  readonly apiUrl: string;
  /** Returns the current token. It is called again after a 401, because a token can expire during a long run. */
  readonly token: () => Promise<string | undefined>;
  /** The timeout for one request, in milliseconds. */
  readonly timeoutMs?: number;
  /** Overrides the delays of the retry and throttling plugins, so that tests run faster. */
  readonly waits?: { readonly retry: Options["retry"]; readonly throttle: object };
}

/** The response type of a GitHub REST method, such as `Data<"issues", "create">`. */
export type GitHubResponseData<
  Area extends keyof RestEndpointMethodTypes,
  Method extends keyof RestEndpointMethodTypes[Area],
> = RestEndpointMethodTypes[Area][Method] extends { response: { data: infer Answer } } ? Answer : never;

/** The longest wait in seconds for a GitHub rate limit to reset. A request waits at most twice. */
const MAX_RATE_LIMIT_WAIT_SECONDS = 120;

/** The next version removes `merge_commit_sha`, by which a merge run finds a pull request that GitHub has not indexed yet. */
const API_VERSION = "2022-11-28";

/** Creates an Octokit client that retries errors, waits for rate limits and uses the runner's proxy. */
export function gitHubClient({ apiUrl, token, timeoutMs = 30_000, waits }: ClientOptions): GitHubApiClient {
  const isNear = (seconds: number, _options: object, _client: object, waited: number) =>
    seconds <= MAX_RATE_LIMIT_WAIT_SECONDS && waited < 2;
  return new Toolkit({
    baseUrl: apiUrl,
    userAgent: "rollcall",
    log: SILENT,
    request: { ...defaults.request, log: SILENT },
    authStrategy: () => ({ hook: authenticatedRequestHook(token, timeoutMs) }),
    // The retry plugin skips status 429 because the throttling plugin handles it.
    retry: { doNotRetry: [400, 401, 403, 404, 405, 409, 410, 413, 422, 429, 451], ...waits?.retry },
    throttle: { onRateLimit: isNear, onSecondaryRateLimit: isNear, ...waits?.throttle },
  });
}

type Sent = { readonly method?: string; readonly headers: object; request: Record<string, unknown> };
type Send = (options: Sent) => Promise<{ readonly status: number; readonly data: unknown }>;

/** Returns the hook that authenticates and sends each request. After a 401 it retries once with a fresh token. */
function authenticatedRequestHook(source: ClientOptions["token"], timeoutMs: number) {
  let token: string | undefined;
  return async (send: Send, options: Sent) => {
    // POST requests are not retried, because the first one may have succeeded. The caller checks for that.
    options.request = { ...(options.method === "POST" && { retries: 0 }), ...options.request };
    const once = async () => {
      const headers = { ...options.headers, authorization: `Bearer ${token}`, "x-github-api-version": API_VERSION };
      const request = { ...options.request, signal: AbortSignal.timeout(timeoutMs) };
      const response = await send({ ...options, headers, request });
      // Octokit returns a truncated JSON response as a string instead of failing.
      if (response.status === 204 || typeof response.data !== "string") return response;
      throw Object.assign(new Error("the answer was cut off"), { status: 500, request: options });
    };

    token ??= await source();
    try {
      return await once();
    } catch (error) {
      const refused = token;
      if ((error as { status?: number }).status === 401) token = await source();
      if (token === refused) throw error;
      return once();
    }
  };
}

/** Discards Octokit's deprecation warnings, which would otherwise appear in a command's output. */
const silent = (): void => undefined;
const SILENT = { debug: silent, info: silent, warn: silent, error: silent };
