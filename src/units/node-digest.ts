import { isRendered, type Node, type RenderedRole, type Role } from "../desired/desired-state.ts";
import { specForDigest } from "../desired/roles/digest-form.ts";
import { anonymize } from "../kit/anonymize.ts";
import { cached } from "../kit/cached.ts";
import { sha256Hex } from "../kit/digest.ts";
import { stableJson } from "../kit/stable-json.ts";
import { decodeUtf8 } from "../kit/text.ts";
import { MAX_TEXT_BYTES } from "../model/node/node-query.ts";
import { withoutRevisions } from "../model/secret/managed-secret.ts";
import type { DeclaredResource, ResourceSpec, SecretValues } from "../resources/contract.ts";
import { isTemplate } from "../resources/declared-content.ts";
import { resourceType } from "../resources/index.ts";
import { bindResource, secretRefsOf } from "../resources/marked-secrets.ts";
import { nodeTemplateScope } from "../templates/node-scope.ts";
import type { TemplateScope } from "../templates/render-template.ts";

/**
 * Returns the SHA-256 of what a role requires of one node: its resources, health checks and `on_release`. Content is
 * hashed as rendered, and secrets by reference. Version, description and rollout policy are excluded. Observed state
 * stores this digest, so its computation must never change.
 */
export function roleNodeDigest(role: Role, node: Node): string {
  if (!isRendered(role)) return role.nodeDigests?.get(node.name) ?? digestOfParts([], role);
  return digestOf(role, () => nodeTemplateScope(node));
}

/**
 * Returns a role's node digest without the node's name and address, so that otherwise identical nodes get the same
 * value.
 */
export function digestWithoutNodeIdentity(role: Role, node: Node): string {
  if (!isRendered(role)) return digestOfParts([], role);
  if (role.rendering === undefined) return digestOf(role, () => nodeTemplateScope({ ...node, name: "", address: "" }));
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
export function textWithoutSecretRevisions(resource: DeclaredResource, scope: TemplateScope): ResourceText {
  const [fields = "", part] = partsOf(resource);
  const { content } = typeof part === "object" ? bindResource(resource, { secrets: NO_SECRETS, scope }) : resource;
  const isRead = content !== null && (content.size <= MAX_TEXT_BYTES || secretRefsOf(resource).length > 0);
  const body = isRead ? decodeUtf8(content.bytes()) : undefined;
  return {
    text: withoutRevisions(`${fields}\n${body ?? ""}`),
    binary: body === undefined ? (content?.sha256 ?? "") : "",
  };
}

/** A part of a digest: text that is the same on every node, or a simple-syntax template that is rendered per node. */
type Part = string | DeclaredResource;

const fieldsCache = new WeakMap<ResourceSpec, string>();
const contentFieldsCache = new WeakMap<ResourceSpec, string>();

function partsOf(resource: DeclaredResource): readonly Part[] {
  const { spec, content } = resource;
  if (content === null) return [cached(fieldsCache, spec, () => fieldsOf(spec, {}))];

  const withoutContent = { content: undefined, source: undefined, template: undefined };
  return [
    cached(contentFieldsCache, spec, () => fieldsOf(spec, withoutContent)),
    isTemplate(spec) ? resource : content.sha256,
  ];
}

function fieldsOf(spec: ResourceSpec, omitted: Readonly<Record<string, undefined>>): string {
  return stableJson({ ...specForDigest(spec), reason: undefined, ...omitted });
}

interface RoleDigests {
  /**
   * The variables that the role's templates read. The simple syntax has no conditions, so one rendering finds them all.
   */
  readonly names: readonly string[];
  readonly byValues: Map<string, string>;
}

const digestCache = new WeakMap<Role, RoleDigests>();

function digestOf(role: RenderedRole, scopeOf: () => TemplateScope): string {
  const { names, byValues } = cached(digestCache, role, () => ({
    names: namesRead(role, scopeOf),
    byValues: new Map<string, string>(),
  }));
  const scope = names.length === 0 ? NO_VARIABLES : scopeOf();

  return cached(byValues, JSON.stringify(names.map((name) => scope.get(name))), () => {
    const parts = role.resources
      .flatMap(partsOf)
      .map((part) => (typeof part === "string" ? part : renderedDigest(part, scope)));
    return digestOfParts(parts, role);
  });
}

function digestOfParts(parts: readonly string[], { onRelease }: Role): string {
  return sha256Hex([...parts, ...(onRelease === "remove" ? ["on_release: remove"] : [])].join("\n"));
}

const NO_VARIABLES: TemplateScope = new Map();

function namesRead({ resources }: RenderedRole, scopeOf: () => TemplateScope): readonly string[] {
  const templates = resources.flatMap(partsOf).filter((part) => typeof part !== "string");
  if (templates.length === 0) return [];
  const scope = new ReadScope(scopeOf());
  for (const template of templates) renderedDigest(template, scope);
  return [...scope.names];
}

class ReadScope extends Map<string, string> {
  readonly names = new Set<string>();

  override get(name: string): string | undefined {
    this.names.add(name);
    return super.get(name);
  }
}

function renderedDigest(resource: DeclaredResource, scope: TemplateScope): string {
  const { content } = bindResource(resource, { secrets: NO_SECRETS, scope });
  if (content === null) throw new Error(`${resource.spec.id} of role ${resource.role} lost its content`);
  return content.sha256;
}

const NO_SECRETS: SecretValues = {
  valueOf: () => null,
  hash: () => {
    throw new Error("a digest must not depend on a secret");
  },
};
