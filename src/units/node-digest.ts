import { isRendered, type Node, type Role } from "../desired/desired-state.ts";
import { specForDigest } from "../desired/roles/digest-form.ts";
import { anonymize } from "../kit/anonymize.ts";
import { cached } from "../kit/cached.ts";
import { sha256Hex } from "../kit/digest.ts";
import { stableJson } from "../kit/stable-json.ts";
import { decodeUtf8 } from "../kit/text.ts";
import { MAX_TEXT_BYTES } from "../model/node/node-query.ts";
import { withoutRevisions } from "../model/secret/managed-secret.ts";
import type { DeclaredResource, ResourceSpec } from "../resources/contract.ts";
import { resourceType } from "../resources/index.ts";
import { secretRefsOf } from "../resources/marked-secrets.ts";

const digestCache = new WeakMap<Role, string>();

/**
 * Returns the SHA-256 of what a role requires of one node: its resources, health checks and `on_release`. Content is
 * hashed as rendered, and secrets by reference. Version, description and rollout policy are excluded. Observed state
 * stores this digest, so its computation must never change.
 */
export function roleNodeDigest(role: Role, node: Node): string {
  if (!isRendered(role)) return role.nodeDigests?.get(node.name) ?? digestOfParts([], role);

  const digest = cached(digestCache, role, () => digestOfParts(role.resources.flatMap(partsOf), role));
  return withAnswers(digest, role.name, node);
}

/** An answer about a role's leftovers makes a visit due. */
export function withAnswers(digest: string, role: string, { leftovers }: Node): string {
  return Object.hasOwn(leftovers, role) ? sha256Hex(`${digest} ${stableJson(leftovers[role])}`) : digest;
}

/** Returns the node digest that a role would have with other contents. `replaced` maps their hashes. */
export function digestWithContents(role: Role, replaced: ReadonlyMap<string, string>): string {
  const parts = (role.resources ?? []).flatMap(partsOf).map((part) => replaced.get(part) ?? part);
  return digestOfParts(parts, role);
}

/**
 * Returns a role's node digest without the node's name and address, so that otherwise identical nodes get the same
 * value.
 */
export function digestWithoutNodeIdentity(role: Role, node: Node): string {
  if (!isRendered(role)) return digestOfParts([], role);
  if (!role.resources.some(({ isOwn }) => isOwn)) return roleNodeDigest(role, node);
  return sha256Hex(
    role.resources
      .map((resource) => (resource.isOwn ? anonymousPart(resource, node) : partsOf(resource).join()))
      .join("\n"),
  );
}

/**
 * Serializes a resource without the node's name and address. Ids and commands are left intact, because plans show each
 * one.
 */
function anonymousPart({ spec, content }: DeclaredResource, node: Node): string {
  const text =
    content === null || content.size > MAX_TEXT_BYTES
      ? (content?.sha256 ?? "")
      : new TextDecoder().decode(content.bytes());

  const type = resourceType(spec.type);
  const fields = stableJson({ ...spec, content: undefined });
  return stableJson([
    type.assets(spec),
    spec.id,
    type.scripts?.runs(spec),
    type.diff === undefined ? fields : anonymize(fields, node),
    anonymize(text, node),
  ]);
}

export interface ResourceText {
  /** The keys of a resource, followed by its content. */
  readonly text: string;
  /** The hash of content that is large or no text, and otherwise empty. */
  readonly binary: string;
}

/** Returns one resource as a node gets it, in a form that the rotation of a secret does not change. */
export function textWithoutSecretRevisions(resource: DeclaredResource): ResourceText {
  const [fields = ""] = partsOf(resource);
  const { content } = resource;
  const isRead = content !== null && (content.size <= MAX_TEXT_BYTES || secretRefsOf(resource).length > 0);
  const body = isRead ? decodeUtf8(content.bytes()) : undefined;
  return {
    text: withoutRevisions(`${fields}\n${body ?? ""}`),
    binary: body === undefined ? (content?.sha256 ?? "") : "",
  };
}

const fieldsCache = new WeakMap<ResourceSpec, string>();
const contentFieldsCache = new WeakMap<ResourceSpec, string>();

function partsOf(resource: DeclaredResource): readonly string[] {
  const { spec, content } = resource;
  if (content === null) return [cached(fieldsCache, spec, () => fieldsOf(spec, {}))];

  const withoutContent = { content: undefined, source: undefined, template: undefined };
  return [cached(contentFieldsCache, spec, () => fieldsOf(spec, withoutContent)), content.sha256];
}

function fieldsOf(spec: ResourceSpec, omitted: Readonly<Record<string, undefined>>): string {
  return stableJson({ ...specForDigest(spec), reason: undefined, ...omitted });
}

function digestOfParts(parts: readonly string[], { onRelease }: Role): string {
  return sha256Hex([...parts, ...(onRelease === "remove" ? ["on_release: remove"] : [])].join("\n"));
}
