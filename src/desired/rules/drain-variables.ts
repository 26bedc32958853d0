import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

const PROVIDED: ReadonlySet<string> = new Set(["NODE", "NODE_ADDRESS"]);

/** Warns about a slip such as `$NODE_NAME`. It expands to nothing, and many load balancer tools still exit with 0. */
export const checkDrainVariables: ValidationRule = (draft) =>
  draft.roles.flatMap((role) =>
    (["out", "in"] as const).flatMap((direction) => {
      const command = role.value.drain?.[direction] ?? "";
      const used = [...command.matchAll(/\$\{?(node\w*)/gi)].map(([, name = ""]) => name);
      const isSet = (name: string): boolean => new RegExp(`(^|[^\\w\${])${name}\\b`).test(command);
      const unknown = used.find((name) => !PROVIDED.has(name) && !isSet(name));
      if (unknown === undefined) return [];

      return diagnosticAtEntry(role, ["drain", direction], {
        code: "unknown-drain-variable",
        ...ERROR_IF_NEW,
        message: `drain.${direction} uses $${unknown}, which rollcall does not set`,
        hint: "Use $NODE for the node's name, or $NODE_ADDRESS for its address.",
      });
    }),
  );
