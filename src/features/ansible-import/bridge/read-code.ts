import { analyzeRole, expressionsInValue } from "../../../resources/ansible-role/analyze-role.ts";
import { readsByComputedName } from "../../../resources/ansible-role/read-variables.ts";
import { mapOrEmpty, readAnsibleDocument } from "../../../resources/ansible-role/role-tasks.ts";
import type { HostVariables } from "./bridged-variables.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

/** Jinja that Ansible may evaluate for a bridged role. */
export interface ReadCode {
  readonly code: string;
  /** The variable whose value it is, or null if it is in a task or a template. */
  readonly variable: string | null;
  /** The copied files in which it is written. The variables of hosts and plays have none. */
  readonly files: readonly CopiedFile[];
}

const MAIN_VARIABLES = /^[^/]+\/(defaults|vars)\/main(\/.+|\.\w+)?$/;
const FALLBACK = /(?<![\w.])(\w+)\s*\|\s*(?:default|d)\(((?:[^(),]|\([^()]*\))*)\)/g;

/** Lists the Jinja of a run on these hosts. Ansible evaluates a variable only if something reads it and nothing overrides it. */
export function readCode(files: readonly CopiedFile[], hosts: readonly HostVariables[]): readonly ReadCode[] {
  const isParameter = (name: string): boolean => hosts.every(({ params }) => Object.hasOwn(params, name));
  const isGiven = (name: string): boolean =>
    hosts.every(({ inherited, vars, params }) => inherited.includes(name) || name in vars || name in params);
  const withoutFallbacks = (code: string): string =>
    code.replace(FALLBACK, (whole, name: string) => (isGiven(name) ? name : whole));

  const definitions = (variables: object, within: readonly CopiedFile[]): readonly ReadCode[] =>
    Object.entries(variables).map(([variable, value]) => ({
      code: withoutFallbacks(expressionsInValue(value).join("\n")),
      variable,
      files: within,
    }));
  const ofRoles = files.flatMap((file) => {
    const part = MAIN_VARIABLES.exec(file.name)?.[1];
    const own = part === undefined ? [] : definitions(mapOrEmpty(readAnsibleDocument(file.content)?.value), [file]);
    return own.filter(({ variable }) => !(part === "vars" ? isParameter : isGiven)(variable ?? ""));
  });
  const ofHosts = hosts.flatMap(({ vars, params }) => definitions({ ...vars, ...params }, []));
  const distinct = new Map([...ofHosts, ...ofRoles].map((one) => [`${one.variable} ${one.code}`, one]));

  const others = files.filter(({ name }) => !MAIN_VARIABLES.test(name));
  const { expressions, taskText } = analyzeRole(others);
  const read = new Set<ReadCode>([{ code: withoutFallbacks(expressions), variable: null, files: others }]);

  // A loop may name its list without braces.
  const bareLists = taskText.match(/\bwith_\w+:\s*["']?\w+/g) ?? [];
  for (const { code, variable } of read) {
    const words = new Set([code, ...(variable === null ? bareLists : [])].join(" ").match(/\w+/g));
    const readsAny = readsByComputedName(code);
    for (const one of distinct.values())
      if (one.code !== "" && (readsAny || words.has(one.variable ?? ""))) read.add(one);
  }
  return [...read];
}
