import { setTimeout } from "node:timers/promises";
import type { Webhook } from "../../ports/webhook.ts";
import { findFailureCode, sendRequest } from "./send-request.ts";

const WAIT_MS = 10_000;
const MAX_RETRIES = 2;

/**
 * Posts JSON, and tries again if the server is busy or fails. Returns null on success, or an error message that omits
 * the possibly secret URL.
 */
export const postEvent: Webhook = async (url, body, mediaType) => {
  try {
    for (let retries = 0; ; retries++) {
      const { ok, status, headers } = await sendRequest(url, {
        method: "POST",
        headers: { "content-type": `${mediaType}; charset=utf-8`, "user-agent": "rollcall" },
        body: JSON.stringify(body),
        redirect: "manual",
        signal: AbortSignal.timeout(WAIT_MS),
      });
      if (ok) return null;

      // Slack takes one message a second, and names the pause after a burst.
      const pauseMs = 1000 * Number(/^\d+$/.exec(headers.get("retry-after") ?? "")?.[0] ?? 1);
      const canRetry = (status === 429 || status >= 500) && retries < MAX_RETRIES && pauseMs <= WAIT_MS;
      if (!canRetry) return `it answered with status ${status}`;
      await setTimeout(pauseMs);
    }
  } catch (error) {
    return (error as Error).name === "TimeoutError"
      ? `no answer within ${WAIT_MS / 1000} s`
      : (findFailureCode(error) ?? "its address is not valid");
  }
};
