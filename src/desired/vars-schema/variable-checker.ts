import { cached } from "../../kit/cached.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { TemplateValue, TemplateValueMap } from "../../templates/jinja/value.ts";
import { TIMED_OUT, withTimeLimit } from "../../templates/time-limit.ts";
import type { DraftEntry } from "../draft.ts";
import { ExpansionError } from "../expansion/expansion-error.ts";
import type { VariableScope } from "../expansion/scope.ts";
import { problemAt } from "../problem-at.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { describeViolation } from "./describe-violation.ts";
import { findViolations, type Violation } from "./find-violations.ts";
import type { ValueSchema } from "./value-schema.ts";

export interface CheckedVariables {
  readonly diagnostics: readonly Diagnostic[];
  /** The rendered values of the variables with `access: true`. */
  readonly access: TemplateValueMap;
}

const MAX_ERRORS_PER_VARIABLE = 20;

/** Checks the variables of a role's nodes against its `vars_schema`. Nodes that share a value share its check. */
export class VariableChecker {
  readonly #role: DraftEntry<RoleFile>;
  readonly #results = new Map<string, Map<TemplateValue, readonly Violation[] | typeof TIMED_OUT>>();
  /** After one timeout nothing else is checked, so that the time does not grow with nodes or variables. */
  #timeout: Diagnostic | undefined;

  constructor(role: DraftEntry<RoleFile>) {
    this.#role = role;
  }

  check(scope: VariableScope): CheckedVariables {
    const diagnostics: Diagnostic[] = [];
    const access: [string, TemplateValue][] = [];
    for (const [name, schema] of Object.entries(this.#role.value.vars_schema ?? {})) {
      const value = scope.variable(name);
      // The template that needs a missing or broken value reports it.
      if (value === undefined || value instanceof ExpansionError) continue;
      diagnostics.push(...this.#checkValue(name, value, schema, scope));
      if (schema.access) access.push([name, value]);
    }
    return { diagnostics, access: Object.fromEntries(access) };
  }

  #checkValue(name: string, value: TemplateValue, schema: ValueSchema, scope: VariableScope): readonly Diagnostic[] {
    if (this.#timeout !== undefined) return [this.#timeout];

    const byValue = cached(this.#results, name, () => new Map<TemplateValue, Violation[] | typeof TIMED_OUT>());
    const violations = cached(byValue, value, () => withTimeLimit(() => findViolations(value, schema)));
    if (violations === TIMED_OUT) {
      this.#timeout = problemAt(this.#role.source, ["vars_schema", name], "key", {
        code: "invalid-vars-schema",
        message: `checking ${name} takes more than a second`,
        hint: "Simplify its patterns. A repetition inside a repetition, such as (a+)+, is the usual cause.",
      });
      return [this.#timeout];
    }

    return violations.slice(0, MAX_ERRORS_PER_VARIABLE).map((violation) => {
      const { source, path } = scope.originOf(name, violation.path);
      return problemAt(source, path, violation.part, {
        code: "invalid-variable",
        ...describeViolation(name, violation, `See vars_schema in ${this.#role.source.file}.`),
      });
    });
  }
}
