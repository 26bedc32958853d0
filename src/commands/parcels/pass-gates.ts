import type { Parcel, Registration } from "../../desired/parcels/parcel.ts";
import { problemAt } from "../../desired/problem-at.ts";
import type { YamlSource } from "../../desired/yaml/read-yaml.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { Gate, GateFacts, GateFinding } from "../../registration/contract.ts";
import { STEP_GATES } from "../../registration/index.ts";

export interface Passed {
  /** What blocks. */
  readonly findings: readonly Diagnostic[];
  /** Gates that found something and were bypassed. */
  readonly escapes: Registration["escapes"];
}

/** All findings of all gates at once; a gate that is allowed to pass is on the record instead (DESIGN §3.3). */
export function passGates(
  { source, facts, risk }: { readonly source: YamlSource; readonly facts: GateFacts; readonly risk: Parcel["risk"] },
  /** Flags as {@link Gate.escape} has them. */
  { allowed, reason, by }: { readonly allowed: readonly string[]; readonly reason: string; readonly by: string },
): Passed {
  const passes = [...allowed, ...(risk === "safe" ? ["--risk safe"] : [])];
  const judged = STEP_GATES.map((gate) => ({
    gate,
    found: gate.check(facts),
    passes: gate.overrideFlag !== null && passes.includes(gate.overrideFlag),
  })).filter(({ found }) => found.length > 0);
  return {
    findings: judged.flatMap((one) =>
      one.passes ? [] : one.found.map((finding) => diagnosticOf(source, one.gate, finding)),
    ),
    escapes: judged
      .filter((one) => one.passes)
      .map(({ gate }) => ({
        gate: gate.name,
        reason: gate.overrideFlag === "--risk safe" ? "risk: safe" : reason,
        by,
      })),
  };
}

function diagnosticOf(
  source: YamlSource,
  { name, overrideFlag: flag }: Gate,
  { at, message, hint }: GateFinding,
): Diagnostic {
  const anyway = flag?.startsWith("--allow-") ? ` If it is right as it is: ${flag} --reason "…"` : "";
  return problemAt(source, at, "value", { code: name, message, hint: `${hint}${anyway}` });
}
