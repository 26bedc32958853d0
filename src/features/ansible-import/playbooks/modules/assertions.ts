import { conditionsOf } from "../conditions.ts";
import { containsJinja, joinConditions } from "../values.ts";
import { type ImportedResourceFields, type ModuleArguments, type ModuleTranslators, sh } from "./module.ts";

/** Returns a command that fails the role on the nodes where its conditions hold. */
function failure(args: ModuleArguments, fallback: string): ImportedResourceFields {
  const message = args.raw("fail_msg", "msg");
  // A computed message may read secrets, or values that exist only in Ansible.
  const text = typeof message === "string" && !containsJinja(message) ? message.trim() : fallback;
  return {
    type: "command",
    run: sh`printf '%s\\n' ${text} >&2; exit 1`,
    idempotent: false,
    reason: "It stops the role on a node where its condition holds.",
  };
}

export const ASSERTION_MODULES: ModuleTranslators = {
  assert: (args) => {
    args.ignore("success_msg", "quiet");
    const conditions = conditionsOf(args.raw("that")).map((text) => args.condition(text));
    return [{ ...failure(args, "An assertion of this role is false."), when: `not (${joinConditions(conditions)})` }];
  },
  fail: (args) => [failure(args, "This role does not accept this node.")],
};
