import { asText, type ComposeMap, type ComposeValue, composeList, composeMap, isTrue } from "./compose-value.ts";

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };
const DOCKER_DEFAULT_MS = 30_000;
const DOCKER_RETRIES = 3;

export function hasHealthCheck({ healthcheck }: ComposeMap): boolean {
  const { test, disable } = composeMap(healthcheck);
  const [probe = "NONE"] = composeList(test).map(asText);
  return probe !== "NONE" && !isTrue(disable);
}

/** Returns how long Docker may take to call a service healthy or not. The node computes the same, also for an image's own check. */
export function healthVerdictMs({ healthcheck }: ComposeMap): number {
  const { start_period, interval, timeout, retries, disable } = composeMap(healthcheck);
  if (healthcheck === undefined || isTrue(disable)) return 0;

  const attemptMs = (durationMs(interval) || DOCKER_DEFAULT_MS) + (durationMs(timeout) || DOCKER_DEFAULT_MS);
  const attempts = (Number(retries) > 0 ? Number(retries) : DOCKER_RETRIES) + 1;
  return Math.ceil(durationMs(start_period) + attempts * attemptMs);
}

/** Reads a duration of Go, such as `1m30s` or `0.5h`. */
function durationMs(value: ComposeValue | undefined): number {
  const parts = [...asText(value).matchAll(/(\d{1,9}(?:\.\d{1,9})?)(ms|[smh])/g)];
  return parts.reduce((sum, [, amount, unit = ""]) => sum + Number(amount) * (UNIT_MS[unit] ?? 0), 0);
}
