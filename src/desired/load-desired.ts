import { type Diagnostic, hasErrors, sortDiagnostics } from "../kit/diagnostic.ts";
import type { DesiredFiles } from "../ports.ts";
import { healthRecord } from "../resources/health-check.ts";
import { knownDigests } from "./checked-files.ts";
import type { DesiredState, Fleet, Node, Role } from "./desired-state.ts";
import { type Draft, readDraft } from "./draft.ts";
import { alone, type RoleFile, type RoleManifest } from "./roles/read-role.ts";
import { roleDigest } from "./roles/role-digest.ts";
import { BASE_ROLE } from "./roles/roles-of.ts";
import { RULES } from "./rules/index.ts";
import { limits } from "./rules/limits.ts";
import { type NodeFile, withDefaults } from "./schema/node.ts";

export interface LoadedDesired {
  /** null when there is an error. */
  readonly state: DesiredState | null;
  /** Known as soon as fleet.yaml is valid, whatever else is not. */
  readonly generation: number | null;
  /** All findings of all files, sorted. */
  readonly diagnostics: readonly Diagnostic[];
}

/** Files → one desired state, or everything that is wrong with them (DESIGN §3). Pure and linear in the files' size. */
export function loadDesired(files: DesiredFiles): LoadedDesired {
  return judgeDraft(readDraft(files));
}

export function judgeDraft(draft: Draft): LoadedDesired {
  const exceeded = limits(draft);
  const found = exceeded.length > 0 ? exceeded : RULES.flatMap((rule) => rule(draft));
  const diagnostics = sortDiagnostics([...draft.diagnostics, ...found]);
  const generation = draft.fleet?.value.generation ?? null;
  return { state: hasErrors(diagnostics) ? null : assemble(draft), generation, diagnostics };
}

export function assemble({ fleet, nodes, profiles, roles, parcels }: Draft): DesiredState | null {
  if (fleet === null) return null;
  const defaults = JSON.stringify(fleet.value.defaults);
  return {
    fleet: fleet.value,
    nodes: nodes.map(({ value }) => {
      const known = nodesMade.get(value);
      const node = known?.defaults === defaults ? known.node : toNode(value, fleet.value);
      if (node !== known?.node) nodesMade.set(value, { defaults, node });
      return node;
    }),
    profiles: new Map(profiles.map(({ stem, value }) => [stem, value])),
    roles: new Map(roles.map(({ stem, value }) => [stem, toRole(value)])),
    parcels: new Map(parcels.map(({ stem, value }) => [stem, value])),
  };
}

/** Of files that several states share, so that what is the same in two of them is one value. */
const nodesMade = new WeakMap<NodeFile, { readonly defaults: string; readonly node: Node }>();
const rolesMade = new WeakMap<RoleFile, Role>();

function toNode(file: NodeFile, { defaults }: Fleet): Node {
  const node = withDefaults(file, defaults);
  const isBase = (role: string) => role === BASE_ROLE && node.os === "linux";
  return node.roles.some(isBase) ? { ...node, roles: node.roles.filter((role) => !isBase(role)) } : node;
}

function toRole(file: RoleFile): Role {
  const role = rolesMade.get(file) ?? newRole(file);
  rolesMade.set(file, role);
  return role;
}

/** Of a manifest that ships no file; undefined: no state has it. */
export function roleMadeOf(manifest: object): Role | undefined {
  const file = alone.get(manifest as RoleManifest);
  return file === undefined ? undefined : rolesMade.get(file);
}

function newRole(file: RoleFile): Role {
  const known = knownDigests.get(file);
  let digest = known?.unit;
  const role = {
    name: file.role,
    version: file.version,
    description: file.description,
    requires: file.requires,
    mode: file.mode,
    risk: file.risk,
    onRelease: file.on_release,
    reboot: file.reboot ?? "never",
    rollout: file.rollout,
    resources: [
      ...file.resources.map(({ declared }) => declared),
      ...file.health.map((check) => ({ role: file.role, record: healthRecord(check), content: null })),
    ],
    // Who only checks files needs none.
    get digest() {
      digest ??= roleDigest(file);
      return digest;
    },
  };
  if (known !== undefined) knownDigests.set(role, known);
  return role;
}
