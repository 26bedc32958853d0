import type { Webhook } from "../../ports/webhook.ts";

const WAIT_MS = 10_000;

/** Posts JSON. Returns null on success, or an error message that omits the possibly secret URL. */
export const postEvent: Webhook = async (url, body, mediaType) => {
  try {
    const { ok, status } = await fetch(url, {
      method: "POST",
      headers: { "content-type": `${mediaType}; charset=utf-8`, "user-agent": "rollcall" },
      body: JSON.stringify(body),
      redirect: "manual",
      signal: AbortSignal.timeout(WAIT_MS),
    });
    return ok ? null : `it answered with status ${status}`;
  } catch (error) {
    const { name, cause } = error as Error & { cause?: { code?: string } };
    return name === "TimeoutError"
      ? `no answer within ${WAIT_MS / 1000} s`
      : (cause?.code ?? "its address is not valid");
  }
};
