import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import type { GateFacts, GateFinding, RegistrationGate } from "../../registration/contract.ts";
import { STEP_GATES } from "../../registration/index.ts";
import { problemAt } from "../problem-at.ts";
import type { Parcel, Registration } from "./parcel.ts";

export interface RegistrationCheckResult {
  /** The findings that block registration. */
  readonly findings: readonly Diagnostic[];
  /** The checks that had findings but were overridden. */
  readonly escapes: Registration["escapes"];
}

/**
 * Runs all registration checks on a parcel. Findings of an overridden check are recorded as an override instead of
 * blocking.
 */
export function runRegistrationChecks(
  { source, facts, risk }: { readonly source: YamlSource; readonly facts: GateFacts; readonly risk: Parcel["risk"] },
  /** `allowed` lists the override flags that were given, as in `RegistrationGate.overrideFlag`. */
  { allowed, reason, by }: { readonly allowed: readonly string[]; readonly reason: string; readonly by: string },
): RegistrationCheckResult {
  const passes = [...allowed, ...(risk === "safe" ? ["--risk safe"] : [])];
  const judged = STEP_GATES.map((gate) => ({
    gate,
    found: gate.check(facts),
    passes: gate.overrideFlag !== null && passes.includes(gate.overrideFlag),
  })).filter(({ found }) => found.length > 0);

  return {
    findings: judged.flatMap((judgment) =>
      judgment.passes ? [] : judgment.found.map((finding) => diagnosticOf(source, judgment.gate, finding)),
    ),
    escapes: judged
      .filter((judgment) => judgment.passes)
      .map(({ gate }) => ({
        gate: gate.name,
        reason: gate.overrideFlag === "--risk safe" ? "risk: safe" : reason,
        by,
      })),
  };
}

function diagnosticOf(
  source: YamlSource,
  { name, overrideFlag: flag }: RegistrationGate,
  { at, message, hint }: GateFinding,
): Diagnostic {
  const anyway = flag?.startsWith("--allow-") ? ` If it is right as it is: ${flag} --reason "…"` : "";
  return problemAt(source, at, "value", { code: name, message, hint: `${hint}${anyway}` });
}
