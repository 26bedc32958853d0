import { knownDigests, type RoleDigests } from "../desired/checked-files.ts";
import type { Node, Role } from "../desired/desired-state.ts";
import { roleMadeOf } from "../desired/load-desired.ts";
import { digestedRecord } from "../desired/roles/digest-form.ts";
import { sha256Hex } from "../kit/digest.ts";
import { stableJson } from "../kit/stable-json.ts";
import type { Follows } from "../ports/checked-files.ts";
import type { Declared, SecretValues } from "../resources/contract.ts";
import { resourceType } from "../resources/index.ts";
import { nodeScope } from "../templates/node-scope.ts";
import type { TemplateScope } from "../templates/render-template.ts";

/**
 * What a role asks of one node (DESIGN §3.2): lower-case hex SHA-256 over its resources as they are for this node. Shipped
 * bytes count as rendered, whatever file or text they come from; secrets by the name of their reference. So does what becomes of
 * them when they leave, which the node records. `version`, description and rollout policy do not: they change nothing there.
 * `nameless`: what is asked of a machine, whatever it is called and wherever it stands.
 */
export function roleNodeDigest(role: Role, node: Node, nameless?: "nameless"): string {
  const before = knownDigests.get(role)?.node ?? null;
  if (before !== null) return before;
  const known = remembered.get(role) ?? remember(role, nodeScope(node));
  const isSame = known.variables.length === 0;
  const scope = isSame ? NO_VARIABLES : nodeScope(nameless ? { ...node, name: "", address: "" } : node);
  const key = isSame ? "" : JSON.stringify(known.variables.map((name) => scope.get(name)));
  const digest = known.digests.get(key) ?? digestOf(known.parts, scope);
  known.digests.set(key, digest);
  return digest;
}

/** The digest on every node that is asked for all of the role; null: what it ships differs from node to node. `node`: one of them. */
export function sameDigest(role: Role, node: Node): string | null {
  const digest = roleNodeDigest(role, node);
  return (remembered.get(role)?.variables.length ?? 0) === 0 ? digest : null;
}

/** Of a role that some state has, for the next run; undefined: more than its manifest counts. */
function digestsOf(manifest: object): RoleDigests | undefined {
  const role = roleMadeOf(manifest);
  if (role === undefined) return undefined;
  const hasTemplates = role.resources.some(({ record }) => "template" in record && record.template === true);
  const parts = hasTemplates ? null : (remembered.get(role) ?? remember(role, NO_VARIABLES)).parts;
  return { unit: role.digest, node: parts === null ? null : digestOf(parts, NO_VARIABLES) };
}

export const followingDigests: Follows = {
  get: digestsOf,
  set: (manifest, digests) => knownDigests.set(manifest, digests as RoleDigests),
};

/** A resource whose bytes differ from node to node, or what is the same everywhere, as text. */
type Part = string | Declared;

/** 10,000 nodes render what differs between them, and no more often than it differs. */
interface Remembered {
  readonly parts: readonly Part[];
  /** Names that some part reads, sorted. */
  readonly variables: readonly string[];
  /** By the values of these. */
  readonly digests: Map<string, string>;
}

const NO_VARIABLES: TemplateScope = new Map();
const remembered = new WeakMap<Role, Remembered>();

/** Templates have no conditions: they read the same variables on every node, so that one rendering tells which. */
function remember(role: Role, scope: TemplateScope): Remembered {
  const variables = new Set<string>();
  const parts = role.resources.flatMap((resource): Part[] => {
    // How bytes were written down makes no difference once they are known. What binding makes of the record alone, an
    // environment file's text, is said by the record already.
    const ships = resource.content !== null;
    const said = stableJson({ ...digestedRecord(resource.record), ...WORDS, ...(ships ? SAID_BY_CONTENT : {}) });
    if (!ships) return [said];
    const reading = new ReadScope(scope);
    const sha256 = renderedDigest(resource, reading);
    for (const name of reading.names) variables.add(name);
    return reading.names.size === 0 ? [said, sha256] : [said, resource];
  });
  if (role.onRelease === "remove") parts.push("on_release: remove");
  const known = { parts, variables: [...variables].sort(), digests: new Map<string, string>() };
  remembered.set(role, known);
  return known;
}

/** For people only: other words change nothing on a node. */
const WORDS = { reason: undefined };
const SAID_BY_CONTENT = { content: undefined, source: undefined, template: undefined };

class ReadScope extends Map<string, string> {
  readonly names = new Set<string>();

  override get(name: string): string | undefined {
    this.names.add(name);
    return super.get(name);
  }
}

function digestOf(parts: readonly Part[], scope: TemplateScope): string {
  return sha256Hex(parts.map((part) => (typeof part === "string" ? part : renderedDigest(part, scope))).join("\n"));
}

/** Of the bytes that a resource ships, as the node gets them. */
function renderedDigest(resource: Declared, scope: TemplateScope): string {
  const bound = resourceType(resource.record.type).bind?.(resource, { secrets: NO_SECRETS, scope }) ?? resource;
  if (bound.content === null) throw new Error(`${resource.record.id} of role ${resource.role} lost its content`);
  return bound.content.sha256;
}

const NO_SECRETS: SecretValues = {
  valueOf: () => null,
  hash: () => {
    throw new Error("a digest must not take a secret in");
  },
};
