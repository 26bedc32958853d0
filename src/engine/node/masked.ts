import type { DriftItem } from "../../model/node/drift-item.ts";
import type { Secrets } from "../../ports/secrets.ts";
import type { NodeFailure, Transport } from "../../ports/transport.ts";

type Redact = (text: string) => string;

/** Returns a copy of a value with the run's secrets masked in every string. The structure is unchanged. */
export function redactSecretsDeep<Value>(value: Value, redact: Redact): Value {
  return redacted(value, redact) as Value;
}

function redacted(value: unknown, redact: Redact): unknown {
  if (typeof value === "string") return redact(value);
  if (Array.isArray(value)) return value.map((item) => redacted(item, redact));
  if (typeof value !== "object" || value === null) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const key of Object.keys(copy)) copy[key] = redacted(copy[key], redact);
  return copy;
}

/**
 * Failures that occur before the node sends any output. They are not masked, because the message contains the
 * known_hosts line to add.
 */
const HOST_KEY_FAILURES: ReadonlySet<string> = new Set(["host-key-unknown", "host-key-changed"]);

/** Wraps a transport to mask secrets in failure messages, which may quote the node's output. */
export function withMaskedFailures(transport: Transport, { redact }: Pick<Secrets, "redact">): Transport {
  const masked = <Answer extends { readonly kind: string }>(answer: Answer | NodeFailure): Answer | NodeFailure =>
    "outcome" in answer && !HOST_KEY_FAILURES.has(answer.outcome)
      ? { ...answer, message: redact(answer.message) }
      : answer;
  return {
    observe: async (...asked) => masked(await transport.observe(...asked)),
    change: async (...asked) => masked(await transport.change(...asked)),
    confirm: async (...asked) => masked(await transport.confirm(...asked)),
    isSameHost: (one, other) => transport.isSameHost(one, other),
    close: () => transport.close(),
  };
}

/** The maximum number of characters stored for the text of an event or outcome. */
const MAX_TEXT_LENGTH = 4000;

/**
 * Masks and truncates the `message` and `reason` of an event or outcome before it is stored. Names, digests and codes
 * are public and stay unmasked, because a secret may be a common word such as `postgres`.
 */
export function withRedactedText<Value extends object>(value: Value, secrets: Pick<Secrets, "redact">): Value {
  const redactedFields = Object.entries(value).flatMap(([key, text]) =>
    (key === "message" || key === "reason") && typeof text === "string"
      ? [[key, secrets.redact(text).slice(0, MAX_TEXT_LENGTH)]]
      : [],
  );
  return { ...value, ...Object.fromEntries(redactedFields) };
}

/** Masks secrets in the values of a drift item, and keeps the fields that identify the resource. */
export function redactItemSecrets(item: DriftItem, secrets: Pick<Secrets, "redact">): DriftItem {
  const { declared, observed, action_to_apply: action } = item;
  return {
    ...item,
    ...redactSecretsDeep({ declared, observed }, secrets.redact),
    action_to_apply: { ...action, params: redactSecretsDeep(action.params, secrets.redact) },
  };
}
