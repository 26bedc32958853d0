import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import { withoutRevision } from "../../model/secret/managed-secret.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import type {
  BoundResource,
  CompareContext,
  DeclaredResource,
  ObservedResourceState,
  ResourceFinding,
  ResourceSpec,
} from "../contract.ts";
import { refuseNewSecretInPart } from "../file/exposed-secret.ts";
import { withKeptAttributes } from "../paths/part-attributes.ts";
import {
  attributeFinding,
  compareAbsentFile,
  differingAttributes,
  missingParentFinding,
  nonRegularFileFinding,
  type OwnedPath,
} from "../paths/path-comparison.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { type EnvFormatName, envFormatOf } from "./env-formats.ts";

interface ComparedEnv extends ResourceSpec, OwnedPath {
  readonly vars: Readonly<Record<string, string | { readonly secret_ref: string }>>;
  readonly format?: EnvFormatName | undefined;
  readonly state: "present" | "absent";
}

/**
 * Returns the observed state of an environment file. Values that match a plaintext declaration are shown, and all
 * others are hashed because they may be secrets.
 */
export function observeEnv(
  { spec, secrets }: BoundResource<ComparedEnv>,
  facts: NodeFacts,
): ObservedResourceState | null {
  const fact = facts.paths.get(spec.path);
  if (fact === undefined) return { exists: null };
  if (fact.found === null) return null;

  const { type, mode, owner, group, target, acl } = fact.found;
  const more = { ...(type === "link" ? { target } : {}), ...(acl === undefined ? {} : { acl }) };
  const known = { exists: true, type, mode, owner, group, ...more };
  const values = type === "file" && spec.state === "present" ? observedValues(spec, facts) : null;
  if (values === null) return known;

  const shown = [...values].map(([name, value]) => {
    const inClear = spec.vars[name] === value;
    return [name, inClear ? value : (secrets?.hash(value) ?? "hidden")] as const;
  });
  return { ...known, vars: Object.fromEntries(shown) };
}

export function compareEnv(
  declared: DeclaredResource<ComparedEnv>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const resource = { ...declared, spec: withKeptAttributes(declared.spec, facts) };
  const { spec, content } = resource;
  const fact = facts.paths.get(spec.path);
  if (fact === undefined) return unsatisfiableFinding("not-observed");
  if (spec.state === "absent") return compareAbsentFile(fact.found);

  const obstacle =
    fact.found === null ? missingParentFinding(spec.path, facts, context) : nonRegularFileFinding(fact.found);
  if (obstacle !== null) return obstacle;
  if (content === null) return withoutContent(resource, facts, fact.found);
  if (fact.found === null) return write(spec, ["missing"], Object.keys(spec.vars));

  const observed = observedValues(spec, facts);
  // No service can start with an unparsable environment file, so all variables count as changed and the file is
  // rewritten.
  const changed =
    observed === null
      ? Object.keys(spec.vars)
      : changedNames(envFormatOf(spec).read(content.bytes()) ?? new Map(), observed);
  if (observed !== null && changed.length === 0) return attributeFinding(spec, fact.found);

  const rotated = observed !== null && changed.every((name) => isSecret(spec, name) && observed.has(name));
  const first = observed === null ? "malformed" : rotated ? "secret-rotated" : "vars";
  const finding = write(spec, [first, ...differingAttributes(spec, fact.found)], changed);
  const lost = assignedNames(spec.path, facts).filter((name) => !Object.hasOwn(spec.vars, name));
  const params = { ...finding.params, ...(lost.length > 0 && { removes: lost }) };
  const hasSecret = resource.marked !== undefined || changed.some((name) => isSecret(spec, name));
  return refuseNewSecretInPart(resource, spec, { ...finding, params }, hasSecret);
}

/** A secret variable that differs was edited on the node, unless nothing records which value the node was given. */
export function confirmRotation(
  { vars }: ComparedEnv,
  finding: ResourceFinding,
  unrecorded: readonly string[],
): ResourceFinding {
  const [first, ...others] = finding.reasons;
  if (first !== "secret-rotated") return finding;
  const differing = [finding.params.vars].flat().map((name) => vars[String(name)]);
  const rotated = unrecorded.filter((reference) =>
    differing.some((value) => typeof value === "object" && value.secret_ref === reference),
  );
  if (rotated.length === 0) return { ...finding, reasons: ["vars", ...others] };
  return { ...finding, params: { ...finding.params, rotated: [...new Set(rotated.map(withoutRevision))] } };
}

const HIDDEN = "HIDDEN";

/** Returns the variables that the node has, with their declared values, or with `HIDDEN` for those that differ. */
export function maskedEnv(
  { spec }: DeclaredResource<ComparedEnv>,
  { params: { vars: changed } }: ResourceFinding,
  facts: NodeFacts,
): string | null {
  const observed = observedValues(spec, facts);
  if (observed === null || !Array.isArray(changed)) return null;
  const names = [...new Set([...Object.keys(spec.vars), ...observed.keys()])].filter((name) => observed.has(name));
  const shown = (name: string): string => {
    const declared = changed.includes(name) ? undefined : spec.vars[name];
    return typeof declared === "object" ? secretPlaceholder(declared.secret_ref) : (declared ?? HIDDEN);
  };
  const formatted = envFormatOf(spec).write(new Map(names.map((name) => [name, shown(name)])));
  return formatted.kind === "formatted" ? formatted.text : null;
}

/** Returns the names that an environment file on the node assigns, even if that file is not valid. */
export function assignedNames(path: string, facts: NodeFacts): readonly string[] {
  const text = new TextDecoder().decode(facts.texts.get(path) ?? new Uint8Array());
  // Lines within a quoted value are no assignments, nor is the last line of a base64 value.
  const assigned = text.replace(/=(["']).*?\1/gs, "=_").matchAll(/^(?:export +)?([A-Za-z_]\w*)=[^=\n]/gm);
  return [...new Set(Array.from(assigned, ([, name = ""]) => name))];
}

/**
 * Compares an environment file when a secret is unavailable. A missing secret alone is only a warning, but
 * all other differences are still reported as drift.
 */
function withoutContent(
  { spec, secrets }: BoundResource<ComparedEnv>,
  facts: NodeFacts,
  found: PathFact["found"],
): ResourceFinding {
  const references = Object.values(spec.vars).flatMap((value) => (typeof value === "string" ? [] : value.secret_ref));
  const absent = references.filter((reference) => (secrets?.valueOf(reference) ?? null) === null);
  const differing = found === null ? ["missing"] : differingInClear(spec, facts, found);
  const params = { secrets: absent };
  return differing.length === 0
    ? { verb: "noop", severity: "warn", reasons: ["secret-absent"], params }
    : { verb: "write", severity: "drift", reasons: [...differing, "secret-absent"], params };
}

/** Returns the differences in an existing file that can be detected without knowing its secrets. */
function differingInClear(
  spec: ComparedEnv,
  facts: NodeFacts,
  found: NonNullable<PathFact["found"]>,
): readonly string[] {
  const observed = observedValues(spec, facts);
  const declared = Object.entries(spec.vars);
  const isSame =
    observed?.size === declared.length &&
    declared.every(
      ([name, value]) => observed.has(name) && (typeof value !== "string" || observed.get(name) === value),
    );
  const first = observed === null ? ["malformed"] : isSame ? [] : ["vars"];
  return [...first, ...differingAttributes(spec, found)];
}

/**
 * Returns a `write` finding with variable names only, because a digest or size would leak information about secrets.
 */
function write(spec: ComparedEnv, reasons: readonly string[], vars: readonly string[]): ResourceFinding {
  const { mode, owner, group } = spec;
  return { verb: "write", severity: "drift", reasons, params: { mode, owner, group, vars } };
}

function changedNames(wanted: ReadonlyMap<string, string>, observed: ReadonlyMap<string, string>): readonly string[] {
  const names = new Set([...wanted.keys(), ...observed.keys()]);
  return [...names].filter((name) => wanted.get(name) !== observed.get(name));
}

function isSecret(spec: ComparedEnv, name: string): boolean {
  return typeof spec.vars[name] === "object";
}

function observedValues(spec: ComparedEnv, facts: NodeFacts): ReadonlyMap<string, string> | null {
  const bytes = facts.texts.get(spec.path) ?? null;
  return bytes === null ? null : envFormatOf(spec).read(bytes);
}
