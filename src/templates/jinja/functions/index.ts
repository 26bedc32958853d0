import { formatCommand } from "../../../model/next-step.ts";
import { containsSecret, filterMark, replaceMarks, secretMisuseError } from "../secret-marks.ts";
import { TemplateError, typeError } from "../template-error.ts";
import { isMap, pythonText, type TemplateValue, type TemplateValueMap } from "../value.ts";
import { ADDRESS_FUNCTIONS } from "./addresses.ts";
import { COLLECTION_FUNCTIONS } from "./collections.ts";
import { ENCODING_FUNCTIONS } from "./encodings.ts";
import { INVENTORY_FUNCTIONS } from "./inventory.ts";
import { NUMBER_FUNCTIONS } from "./numbers.ts";
import { PATTERN_FUNCTIONS } from "./patterns.ts";
import { asList, type FunctionTable, isTemplateTruthy } from "./signature.ts";
import { TEST_FUNCTIONS } from "./tests.ts";
import { TEXT_FUNCTIONS } from "./text.ts";

/** Returns the hint for an undefined variable. Ansible's built-in variables get a pointer to rollcall's equivalent. */
function undefinedHint(name: string): string {
  if (/^inventory_hostname\b/.test(name)) return "Write node.name.";
  if (/^ansible_host\b/.test(name)) return "Write node.address.";
  if (/^group_names\b/.test(name)) return "Write node.groups.";
  if (/^(groups|hostvars)\b/.test(name)) return 'Read other nodes with nodes("group:NAME").';
  if (/^ansible_(facts|os_family|distribution|architecture|hostname|fqdn|default_ipv|processor|memtotal)/.test(name))
    return `Write facts.NAME; ${formatCommand("node facts")} lists the names.`;
  return "Define it under vars:, or give it a fallback with | default(…).";
}

/** The internal functions that the guards in rewritten templates call. */
const GUARD_FUNCTIONS: FunctionTable = {
  _undefined: {
    run(name) {
      const error = new TemplateError({
        code: "undefined-variable",
        message: `${name} is not defined`,
        hint: undefinedHint(String(name)),
      });
      throw Object.assign(error, { subject: String(name) });
    },
  },
  _zero_division: {
    run() {
      throw typeError("division by zero");
    },
  },
  _condition: { secrets: "kept", run: (input) => (isTemplateTruthy(input) ? input : "") },
  _items: { secrets: "kept", run: (input) => asList(input) },
  _no_secret: { run: (input) => input },
  _print: { run: (input) => pythonText(input ?? "") },
  _print_all: {
    secrets: "kept",
    run(input) {
      if (!isMap(input)) return pythonText(input ?? "");
      throw typeError(
        "this tag would print a whole node, or all variables",
        "Name one value, as in {{ node.name }}. If the braces are for another program, write template: false or {% raw %}.",
      );
    },
  },
};

/** Lets a role refuse the values of its variables. */
const FAIL_FUNCTION: FunctionTable = {
  fail: {
    run(message) {
      const hint = `The role refuses this. Check the values with \`${formatCommand("vars", "NODE")}\`.`;
      throw new TemplateError({ code: "invalid-value", message: pythonText(message), hint });
    },
  },
};

/**
 * All template functions by name. Methods start with a dot, internal functions with an underscore, and the rest are
 * filters.
 */
export const TEMPLATE_FUNCTIONS: FunctionTable = {
  ...GUARD_FUNCTIONS,
  ...FAIL_FUNCTION,
  ...TEXT_FUNCTIONS,
  ...PATTERN_FUNCTIONS,
  ...COLLECTION_FUNCTIONS,
  ...ENCODING_FUNCTIONS,
  ...NUMBER_FUNCTIONS,
  ...ADDRESS_FUNCTIONS,
  ...INVENTORY_FUNCTIONS,
};

export const TEMPLATE_TESTS = TEST_FUNCTIONS;

/** Calls a template filter, method or test, and enforces its rules for secrets. Tests are named `is NAME`. */
export function callTemplateFunction(
  name: string,
  [input = null, ...positional]: readonly TemplateValue[],
  named: TemplateValueMap,
): TemplateValue {
  const called = name.startsWith("is ") ? TEMPLATE_TESTS[name.slice(3)] : TEMPLATE_FUNCTIONS[name];
  if (called === undefined) throw typeError(`there is no filter ${name}`);

  const hasSecret = called.secrets !== "kept" && containsSecret([input, positional, named]);
  const misuse = (): Error =>
    secretMisuseError(name.startsWith("_") ? "compared, measured or converted" : `passed to ${name}`);
  if (hasSecret && called.secrets !== "deferred") throw misuse();
  if ("apply" in called) return called.apply(input, positional, named);

  const args: (TemplateValue | undefined)[] = [...positional];
  for (const [key, value] of Object.entries(named)) {
    const index = called.parameters?.indexOf(key) ?? -1;
    if (index === -1)
      throw typeError(`${name} has no argument ${key}`, `Its arguments: ${called.parameters?.join(", ") ?? "none"}.`);
    args[index] = value;
  }
  if (!hasSecret) return called.run(input, ...args);

  const written = Array.from(args, (value) => JSON.stringify(value ?? null));
  if (typeof input !== "string" || !written.every((word) => /^\w+$/.test(word))) throw misuse();
  return filterMark([name, ...written], input);
}

/** Says why a filter cannot take the value of a secret. Its message has no part of that value. */
export class UnfitSecretError extends Error {}

function runDeferredFilter(name: string, input: string, args: readonly string[]): string {
  try {
    return pythonText(callTemplateFunction(name, [input, ...args.map((word) => JSON.parse(word) ?? undefined)], {}));
  } catch {
    // biome-ignore lint/style/useErrorCause: the filter's own error might contain the secret
    throw new UnfitSecretError(name === "b64decode" ? whyNotDecoded(input) : `${name} cannot take its value`);
  }
}

function whyNotDecoded(input: string): string {
  try {
    atob(input);
  } catch {
    return "b64decode needs base64, and its value is not";
  }
  return "what b64decode makes of it is not UTF-8 text; ship the base64, and decode it with a command";
}

/** Replaces the secret placeholders in rendered text with their values, and runs the deferred filters on them. */
export function insertSecrets(
  text: string,
  valueFor: (reference: string) => string,
  onForm?: (form: string) => void,
): string {
  return replaceMarks(text, valueFor, ([name = "", ...args], input) => {
    const form = runDeferredFilter(name, input, args);
    onForm?.(form);
    return form;
  });
}
