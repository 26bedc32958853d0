import type { Diagnostic } from "../../kit/diagnostic.ts";
import { managedSecret, secretFile } from "../../model/secret/managed-secret.ts";
import { textContent } from "../../model/text-content.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { TemplateValue } from "../../templates/jinja/value.ts";
import { type DraftEntry, readDraft, readFleet } from "../draft.ts";
import { FLEET_FILE } from "../layout.ts";
import type { NodeFile } from "../schema/node.ts";
import { type EditRequest, isUndefinedVariable } from "./guarded-edit.ts";
import type { NodeChange } from "./node-change.ts";
import { refuseUneditableFile, setNode } from "./node-edits.ts";
import { setYamlMapEntry } from "./yaml-text.ts";

/** Where a generated value is stored. */
export interface SecretSlot {
  /** The name after `age:`. */
  readonly secret: string;
  /** The node whose file refers to it, or null for a secret of the whole fleet. */
  readonly node: string | null;
  /** True if it already has a value. */
  readonly isFilled: boolean;
  /** True if a variable holds the public half of that value. */
  readonly hasPublicHalf: boolean;
}

export interface GeneratedSecret extends SecretSlot {
  readonly encrypted: string;
  readonly publicHalf: string | null;
}

export function publicVariable(name: string): string {
  return `${name}_public`;
}

export function fleetSlot(files: DesiredFiles, name: string): SecretSlot {
  return {
    secret: name,
    node: null,
    isFilled: files.read(secretFile(name)) !== undefined,
    hasPublicHalf: Object.hasOwn(readFleet(files).value?.value.vars ?? {}, publicVariable(name)),
  };
}

/**
 * Returns the slot of the variable `name` for each node. A new one gets a secret that does not exist yet, so that a
 * node never receives the key of a removed node of the same name.
 */
export function nodeSlots(
  files: DesiredFiles,
  name: string,
  nodes: readonly DraftEntry<NodeFile>[],
): readonly SecretSlot[] {
  const taken = new Set<string>();
  return nodes.map(({ stem, value: { vars } }) => {
    const isSet = Object.hasOwn(vars, name);
    const own = isSet ? managedSecretName(vars[name]) : null;
    const base = `${name}-${stem.replaceAll(".", "_")}`.slice(0, 95);
    let unused = base;
    for (let count = 2; taken.has(unused) || files.read(secretFile(unused)) !== undefined; count++)
      unused = `${base}-${count}`;

    // Nodes whose files were copied share a secret. Each gets its own when they are rotated.
    const secret = own === null || taken.has(own) ? unused : own;
    taken.add(secret);
    const isFilled = isSet && (own === null || files.read(secretFile(own)) !== undefined);
    return { secret, node: stem, isFilled, hasPublicHalf: Object.hasOwn(vars, publicVariable(name)) };
  });
}

function managedSecretName(value: TemplateValue | undefined): string | null {
  const reference: unknown = typeof value === "object" && value !== null ? Reflect.get(value, "secret_ref") : null;
  return typeof reference === "string" ? (managedSecret(reference)?.name ?? null) : null;
}

/** Returns the edit that stores generated secrets, with the variables that refer to them. */
export function storeGeneratedSecrets(
  files: DesiredFiles,
  name: string,
  secrets: readonly GeneratedSecret[],
): EditRequest {
  const requests = secrets.map((secret) => setVariables(files, name, secret));
  const diagnostics = requests.flatMap((request) => ("diagnostics" in request ? request.diagnostics : []));
  if (diagnostics.length > 0) return { diagnostics };
  return {
    writes: [
      ...secrets.map(({ secret, encrypted }): FileWrite => ({ path: secretFile(secret), text: encrypted })),
      ...requests.flatMap((request) => ("writes" in request ? request.writes : [])),
    ],
  };
}

function setVariables(files: DesiredFiles, name: string, { secret, node, publicHalf }: GeneratedSecret): EditRequest {
  if (node === null) return publicHalf === null ? { writes: [] } : setFleetVariable(files, name, publicHalf);
  const changes: readonly NodeChange[] = [
    { do: "set-entry", key: "vars", entry: name, value: { secret_ref: `age:${secret}` } },
    ...(publicHalf === null
      ? []
      : [{ do: "set-entry", key: "vars", entry: publicVariable(name), value: publicHalf } as const]),
  ];
  return setNode(node, changes)(files);
}

function setFleetVariable(files: DesiredFiles, name: string, value: string): EditRequest {
  const before = readFleet(files).value?.source.text ?? "";
  const text = setYamlMapEntry(before, "vars", publicVariable(name), value, []);
  const after = text === null ? null : readYaml(FLEET_FILE, textContent(text)).source;
  return text === null || after === null ? refuseUneditableFile(FLEET_FILE) : { writes: [{ path: FLEET_FILE, text }] };
}

/**
 * Returns true if a role lacks a variable that other nodes have as a secret of their own, or its public half.
 * `secret generate` can add it only once the node exists and fits the selector.
 */
export function isMissingNodeSecret(error: Diagnostic, files: DesiredFiles): boolean {
  if (!isUndefinedVariable(error)) return false;
  const words = new Set(error.variable?.match(/\w+/g));
  return readDraft(files).nodes.some(({ value: { vars } }) =>
    Object.entries(vars).some(
      ([name, value]) => managedSecretName(value) !== null && (words.has(name) || words.has(publicVariable(name))),
    ),
  );
}
