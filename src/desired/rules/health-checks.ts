import { healthCommand, healthSpec } from "../../resources/health-check.ts";
import { analyzeShellStep } from "../../shell-analysis/analyze-shell-step.ts";
import { diagnosticAtEntry, type ResourceRule } from "./rule.ts";

/** A health check must be able to fail, and must not change the node: audits run it too. */
export const validateHealthChecks: ResourceRule = ({ roles }) =>
  roles.flatMap((entry) =>
    entry.value.health.flatMap((check, index) => {
      if (typeof check !== "string" && !("command_output" in check)) return [];
      const text = healthCommand(healthSpec(check));
      const { provable, reason, hint } = analyzeShellStep({ text, field: "verify", shell: "sh" });
      if (provable) return [];
      return diagnosticAtEntry(entry, ["health", index], {
        code: "health-unprovable",
        message: `this cannot be a health check: ${reason}`,
        hint,
      });
    }),
  );
