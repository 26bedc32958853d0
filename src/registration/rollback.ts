import type { RegistrationGate } from "./contract.ts";

/**
 * Requires a rollback step. It ignores the parcel's risk, because `--risk safe` is recorded as an override of this
 * gate.
 */
export const rollback: RegistrationGate = {
  name: "rollback",
  blocks: "A risky parcel without a `rollback` command. If `apply` is a manual instruction, `rollback` may be one too.",
  overrideFlag: "--risk safe",
  check({ steps }) {
    if (steps.length === 0) return [];
    const back = steps.find(({ field }) => field === "rollback");
    const byHand = steps.some(({ field, verdict }) => field === "apply" && verdict === "prose");
    const hint = "Write what puts the old state back under rollback:, or register with --risk safe.";
    if (back === undefined || back.text.trim() === "") {
      return [{ at: ["apply"], message: "the parcel is risky and names no rollback", hint }];
    }
    if (back.provable || (byHand && back.verdict === "prose")) return [];
    return [{ at: back.at, message: `the rollback is ${back.verdict}: ${back.reason}`, hint: `${back.hint}.` }];
  },
};
