import type { DriftItem } from "../../model/node/drift-item.ts";
import type { Secrets } from "../../ports/secrets.ts";
import type { NodeFailure, Transport } from "../../ports/transport.ts";

type Redact = (text: string) => string;

/** A value in which every secret of the run is masked, string by string, so that what comes out has the same shape. */
export function withoutSecrets<Value>(value: Value, redact: Redact): Value {
  return redacted(value, redact) as Value;
}

function redacted(value: unknown, redact: Redact): unknown {
  if (typeof value === "string") return redact(value);
  if (Array.isArray(value)) return value.map((item) => redacted(item, redact));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, redacted(inner, redact)]));
}

/** Before it has shown its key a node has said nothing; the message has the line that is to be added. */
const OURS: ReadonlySet<string> = new Set(["host-key-unknown", "host-key-changed"]);

/** Why a node did not answer may be in its own words. */
export function withMaskedFailures(transport: Transport, { redact }: Pick<Secrets, "redact">): Transport {
  const masked = <Answer extends { readonly kind: string }>(answer: Answer | NodeFailure): Answer | NodeFailure =>
    "outcome" in answer && !OURS.has(answer.outcome) ? { ...answer, message: redact(answer.message) } : answer;
  return {
    observe: async (...asked) => masked(await transport.observe(...asked)),
    change: async (...asked) => masked(await transport.change(...asked)),
    confirm: async (...asked) => masked(await transport.confirm(...asked)),
    isSameHost: (one, other) => transport.isSameHost(one, other),
    close: () => transport.close(),
  };
}

/** Longest text of an event or an outcome in the record, characters. */
const MAX_WORDS = 4000;

/**
 * An event or an outcome as it is recorded: what somebody said is masked and bounded. Names, digests and codes stay: they are in the open, and
 * without them nobody could read the record. A secret may well be a word such as `postgres`.
 */
export function recordedWords<Value extends object>(value: Value, secrets: Pick<Secrets, "redact">): Value {
  const said = Object.entries(value).flatMap(([key, text]) =>
    (key === "message" || key === "reason") && typeof text === "string"
      ? [[key, secrets.redact(text).slice(0, MAX_WORDS)]]
      : [],
  );
  return { ...value, ...Object.fromEntries(said) };
}

/** A difference in which no secret is, and which still says of what it is. */
export function itemWithoutSecrets(item: DriftItem, secrets: Pick<Secrets, "redact">): DriftItem {
  const { declared, observed, action_to_apply: action } = item;
  return {
    ...item,
    ...withoutSecrets({ declared, observed }, secrets.redact),
    action_to_apply: { ...action, params: withoutSecrets(action.params, secrets.redact) },
  };
}
