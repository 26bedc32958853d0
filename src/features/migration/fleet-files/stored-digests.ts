import { digestWithinLimit } from "../../../desired/limits.ts";
import { completeEntry, placeImpliedDirectories } from "../../../desired/roles/complete-composites.ts";
import { specForDigest } from "../../../desired/roles/digest-form.ts";
import { preserveMountedAttributes } from "../../../desired/roles/mounted-attributes.ts";
import { type IndexedResource, loadResources, readResource } from "../../../desired/roles/read-resource.ts";
import { readManifest, withRoleFiles } from "../../../desired/roles/read-role.ts";
import { roleContentDigest, roleDigest, settingsForDigest } from "../../../desired/roles/role-digest.ts";
import { roleSchema } from "../../../desired/schema/role.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { ConvertedRole, ConvertedTarget } from "../../../ports/file-converter.ts";
import { declaredSource } from "../../../resources/declared-content.ts";
import { watchedLists } from "../../../resources/watched-resources.ts";
import { simpleTemplateOf } from "./convert-plain-role.ts";
import { listDroppedKeys, withoutDroppedKeys } from "./dropped-keys.ts";
import { nodeScope, renderSimpleTemplate } from "./render-simple-template.ts";
import { convertDrain, type EarlierRole } from "./role-conversion.ts";
import { isYamlMap, listOf, withoutKeys } from "./yaml-values.ts";

// These are the digests that 0.10.0 computes. Markers, claims and promotions store them, so they must never change.

type StoredDigests = Pick<ConvertedRole, "digest" | "contentDigest" | "watchedIds" | "specOf">;

export function jinjaRoleDigests({ name, source, files }: EarlierRole): StoredDigests | undefined {
  const { value: manifest } = readManifest({ ...source, value: convertDrain(withoutKeys(source.value, "syntax")) });
  if (manifest === null) return undefined;

  const role = withRoleFiles(manifest, name, files);
  return {
    digest: roleDigest(role),
    contentDigest: roleContentDigest(role),
    specOf: (targets) => digestOfSet(targets.map(({ node, digest }) => `${node.name}=${digest}`)),
  };
}

/** A plain role was hashed in its parsed form, with its composite resources expanded. */
export function plainRoleDigests(role: EarlierRole): StoredDigests | undefined {
  const { data: keys } = roleSchema.safeParse(role.source.value);
  if (keys === undefined) return undefined;

  const entries = listOf(role.source.value.resources).map((entry) => (isYamlMap(entry) ? entry : {}));
  const resources = readPlainResources(role);
  const files = resources.flatMap(({ declared: { spec, content } }) => {
    const source = declaredSource(spec);
    return content === null || source === undefined ? [] : [{ source, sha256: digestWithinLimit(content) }];
  });
  const dropped = listDroppedKeys(role.source.value);
  const digested = {
    ...settingsForDigest(keys),
    resources: resources.map(({ index, declared }) => ({
      ...specForDigest(declared.spec),
      ...dropped.get(index),
      only: entries[index]?.only,
    })),
    files: files.sort((a, b) => (a.source < b.source ? -1 : 1)),
  };

  const templates = entries.flatMap((entry) => simpleTemplateOf(entry, role)?.text ?? []);
  const personal = templates.filter((text) => /node\.(name|address)/.test(text));
  return {
    digest: sha256Hex(stableJson(digested)),
    contentDigest: sha256Hex(stableJson({ ...digested, version: null })),
    watchedIds: entries.some(({ only }) => only !== undefined) ? listWatchedIds(resources) : undefined,
    specOf: (targets) => digestOfSet(targets.map((target) => digestWithoutIdentity(target, personal))),
  };
}

/** A plain role was checked as a whole, and each node got whole lists. One with an unknown id is left for validation to report. */
function listWatchedIds(resources: readonly IndexedResource[]): ConvertedRole["watchedIds"] {
  const known = new Set(resources.map(({ declared }) => declared.spec.id));
  const watching = resources
    .map(({ index, declared }) => ({ index, lists: watchedLists(declared.spec).filter(([, ids]) => ids.length > 0) }))
    .filter(({ lists }) => lists.length > 0);

  const isValid = watching.every(({ lists }) => lists.every(([, ids]) => ids.every((id) => known.has(id))));
  if (!isValid || watching.length === 0) return undefined;
  return new Map(watching.map(({ index, lists }) => [index, Object.fromEntries(lists)]));
}

function readPlainResources({ name, source, files }: EarlierRole): readonly IndexedResource[] {
  const written = listOf(withoutDroppedKeys(source.value).resources);
  const parsed = written.flatMap((entry, index) =>
    isYamlMap(entry) ? (readResource(source, index, withoutKeys(entry, "only")).value ?? []) : [],
  );

  // An entry could use another one only if every node that got it certainly got the other one too.
  const selectorsOf = (index: number): string | undefined => Object(written[index]).only?.toString();
  const reaches = (entry: number, other: number): boolean =>
    selectorsOf(entry) === undefined || selectorsOf(entry) === selectorsOf(other);

  const completed: IndexedResource[] = [];
  const { resources } = loadResources(parsed, source, name, files);
  for (const [index, parts] of Map.groupBy(resources, (resource) => resource.index)) {
    const above = parts.length === 1 ? completed : completed.filter((other) => reaches(other.index, index));
    for (const part of completeEntry(parts, above)) completed.push(part);
  }
  return preserveMountedAttributes(placeImpliedDirectories(completed, reaches));
}

/** Returns the digest that a node would have if its name and address were empty. */
function digestWithoutIdentity({ node, digest, digestWith }: ConvertedTarget, templates: readonly string[]): string {
  if (templates.length === 0) return digest;

  const own = nodeScope(node);
  const anonymous = nodeScope({ ...node, name: "", address: "" });
  const replaced = templates.flatMap((template): [string, string][] => {
    const before = renderSimpleTemplate(template, own);
    const after = renderSimpleTemplate(template, anonymous);
    return "text" in before && "text" in after ? [[sha256Hex(before.text), sha256Hex(after.text)]] : [];
  });
  return digestWith(new Map(replaced));
}

function digestOfSet(members: readonly string[]): string {
  return sha256Hex([...new Set(members)].sort().join(" "));
}
