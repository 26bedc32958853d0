import { healthCommand, healthSpec } from "../../resources/health-check.ts";
import { judgeStep } from "../../shell-analysis/proof.ts";
import { at, type Rule } from "./rule.ts";

/** A health check must be able to fail, and must not change the node: audits run it too. */
export const healthChecks: Rule = ({ roles }) =>
  roles.flatMap((entry) =>
    entry.value.health.flatMap((check, index) => {
      if (typeof check !== "string" && !("command_output" in check)) return [];
      const text = healthCommand(healthSpec(check));
      const { provable, reason, hint } = judgeStep({ text, field: "verify", shell: "sh" });
      if (provable) return [];
      return at(entry, ["health", index], {
        code: "health-unprovable",
        message: `this cannot be a health check: ${reason}`,
        hint,
      });
    }),
  );
