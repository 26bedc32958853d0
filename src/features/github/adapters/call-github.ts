import {
  FORGE_BODY_LIMIT,
  type ForgeFailure,
  type ForgeFailureCode,
  type ForgeResponse,
} from "../../../model/github/forge.ts";

/** An error thrown by Octokit. `response` is missing if the server did not respond. */
interface RequestFailure {
  readonly status?: number;
  readonly message: string;
  readonly response?: { readonly headers: Readonly<Record<string, string | number | undefined>> };
}

/** Runs a GitHub request and returns its result or its failure as a value instead of throwing. */
export async function callGitHub<T>(ask: () => Promise<T>): ForgeResponse<T> {
  try {
    return { kind: "ok", value: await ask() };
  } catch (error) {
    const { status, message, response } = error as RequestFailure;
    if (status === undefined) return failed("server", `the answer is not what GitHub describes (${message})`);
    if (response === undefined) return failed("network", `no answer: ${message}`);
    const failure = failed(codeOf(status, message, response.headers), `${status} ${message}`);
    return status === 403 && /^Upgrade to GitHub /i.test(message) ? { ...failure, isPlanLimit: true } : failure;
  }
}

/**
 * Like `answered`, but first rejects a body over GitHub's size limit. The check is conservative, because GitHub counts
 * code points.
 */
export async function callGitHubWithBody<T>(body: string | undefined, ask: () => Promise<T>): ForgeResponse<T> {
  const { length } = body ?? "";
  if (length <= FORGE_BODY_LIMIT) return callGitHub(ask);
  return failed("too-large", `the text has ${length} characters; ${FORGE_BODY_LIMIT} are the most`);
}

function failed(code: ForgeFailureCode, message: string): ForgeFailure {
  // The message is reduced to one line because GitHub Actions may interpret a new log line as a command.
  const line = message.replace(/[\p{Cc}\u2028\u2029]+/gu, " ").trim();
  return { kind: "failed", code, message: line.length > 400 ? `${line.slice(0, 400)}…` : line, hint: HINTS[code] };
}

function codeOf(
  status: number,
  message: string,
  headers: NonNullable<RequestFailure["response"]>["headers"],
): ForgeFailureCode {
  // GitHub uses the same status codes for rate limits and for missing permissions.
  if (status === 403 || status === 429) {
    if (/secondary rate/i.test(message)) return "secondary-limit";
    if (String(headers["x-ratelimit-remaining"]) === "0") return "rate-limited";
    return status === 429 || headers["retry-after"] !== undefined ? "secondary-limit" : "forbidden";
  }
  if (status === 422 && /too long|too large/i.test(message)) return "too-large";
  return status >= 500 ? "server" : (CODES[status] ?? "validation");
}

const CODES: Readonly<Record<number, ForgeFailureCode>> = {
  401: "unauthorized",
  404: "not-found",
  410: "gone",
  413: "too-large",
};

const HINTS: Readonly<Record<ForgeFailureCode, string>> = {
  "rate-limited": "The hourly API rate limit is used up; run it again after the time named.",
  "secondary-limit": "Too many writes in a short time; run it again after the time named.",
  unauthorized:
    "The token is missing, wrong or has expired (an app's token lasts one hour, a job's token as long as the job); run it again with a fresh one in GITHUB_TOKEN. With gh, unset that variable, and begin the command with GITHUB_TOKEN=$(gh auth token).",
  forbidden: "The token lacks a permission; check `permissions:` of the job.",
  "not-found": "It is not there, or the token may not see it.",
  gone: "It was deleted, or the feature is disabled in this repository.",
  validation: "GitHub rejected the request; this is a bug in rollcall, please report it.",
  server: "GitHub has a problem; run it again later.",
  network: "Check that GitHub can be reached from here, and run it again.",
  "too-large": "The text is longer than GitHub allows; shorten it.",
};
