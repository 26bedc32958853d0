import type { DesiredState } from "../../desired/desired-state.ts";
import { managedSecret, SECRETS_DIRECTORY, secretFile } from "../../model/secret/managed-secret.ts";
import { REKEYED_FILE, readRekeyedSecrets } from "../../model/secret/rekeyed-secrets.ts";
import type { SecretResolution, Secrets } from "../../ports/secrets.ts";
import type { SecretValues } from "../../resources/contract.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { comparedDeclarationsOf } from "../../units/index.ts";

export type SecretProblem = Extract<SecretResolution, { kind: "problem" }>;

/**
 * Resolves every secret that the roles refer to, before any node is contacted. An unusable secret (committed in plain
 * text, or undecryptable) ends the run. A missing secret only defers the resources that need it.
 */
export async function secretValues(state: DesiredState, secrets: Secrets): Promise<SecretValues | SecretProblem> {
  secrets.allow(namesIn(state));
  const values = new Map<string, string>();
  for (const reference of fleetSecretReferences(state)) {
    const name = managedSecret(reference)?.name;
    const committed = name === undefined ? undefined : state.secretFiles.get(secretFile(name));
    if (name !== undefined && committed === undefined) continue;
    const resolution = await secrets.resolve(reference, state.fleet.secrets, committed?.bytes());
    if (resolution.kind === "problem") return resolution;
    if (resolution.kind === "value") values.set(reference, resolution.value);
  }

  const problem = await checkRekeyedValues(state, values, secrets);
  if (problem !== null) return problem;

  const earlier = [...(await unusedValues(state, secrets)), ...((await secrets.recallEarlier?.()) ?? [])];
  const known = [...new Set([...values.values(), ...earlier])];
  return {
    earlier: { known, unknown: new Map() },
    valueOf: (reference) => values.get(reference) ?? null,
    hash: (value) => secrets.hash(value),
    mayRestore: (reference) => secrets.mayRestore?.(reference) === true,
    maskAlso: (form) => secrets.maskAlso?.(form),
  };
}

/** Plans have promised that these secrets restart nothing, although they cannot read them. */
async function checkRekeyedValues(
  { secretFiles }: DesiredState,
  values: ReadonlyMap<string, string>,
  secrets: Secrets,
): Promise<SecretProblem | null> {
  const used = [...readRekeyedSecrets(secretFiles).values()].flatMap((secret) => {
    const value = values.get(`age:${secret.name}@${secret.revision}`);
    return value === undefined ? [] : { ...secret, value };
  });
  if (used.length === 0) return null;

  const before = await secrets.recallRevisions?.(new Set(used.flatMap(({ earlier }) => earlier)));
  const names = used
    .filter(({ earlier, value }) => earlier.some((revision) => (before?.get(revision) ?? value) !== value))
    .map(({ name }) => `age:${name}`);
  if (names.length === 0) return null;

  return {
    kind: "problem",
    code: "rekey-differs",
    message: `${names.join(", ")} has another value, although ${REKEYED_FILE} says that it was only encrypted again`,
    hint: "if the new value is meant, delete its line there, so that the plan shows a rotation; otherwise revert the commit that changed it",
  };
}

/** The most secrets that are decrypted although nothing uses them, since each costs a key exchange. */
const MAX_UNUSED = 200;

/** Reads the stored secrets that no role uses, because a node may still have them from an earlier version. */
async function unusedValues(state: DesiredState, secrets: Secrets): Promise<readonly string[]> {
  const used = new Set(
    [...fleetSecretReferences(state)].map((reference) => secretFile(managedSecret(reference)?.name ?? "")),
  );
  const unused = [...state.secretFiles].filter(([path]) => path.endsWith(".age") && !used.has(path));

  const values: string[] = [];
  for (const [path, content] of unused.slice(0, MAX_UNUSED)) {
    const reference = `age:${path.slice(SECRETS_DIRECTORY.length, -".age".length)}`;
    if (content === undefined || managedSecret(reference) === null) continue;
    const resolution = await secrets.resolve(reference, state.fleet.secrets, content.bytes());
    if (resolution.kind === "value") values.push(resolution.value);
  }
  return values;
}

/** Returns the names of nodes and units. They are already public in git, so they are never masked. */
function namesIn({ nodes, roles, parcels, profiles }: DesiredState): readonly string[] {
  const ofNodes = nodes.flatMap(({ name, aliases, agents }) => [
    name,
    ...aliases,
    ...agents.map((agent) => agent.name),
  ]);
  return [...ofNodes, ...roles.keys(), ...parcels.keys(), ...profiles.keys()];
}

/** Returns the references of all secrets that the fleet's units use. */
export function fleetSecretReferences(state: DesiredState): ReadonlySet<string> {
  const resources = [...comparedDeclarationsOf(state).values()].flatMap((unit) => unit.resources);
  return new Set(resources.flatMap(secretRefsOf));
}

/** Returns the secret references for which this run has no value. */
export function missingSecrets(state: DesiredState, secrets: SecretValues): ReadonlySet<string> {
  return new Set([...fleetSecretReferences(state)].filter((reference) => secrets.valueOf(reference) === null));
}
