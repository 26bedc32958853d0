import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { readRoleEntry } from "../../desired/draft.ts";
import { incrementVersions } from "../../desired/edit/increment-versions.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { readResourceEntries, setResourceKey } from "../../desired/edit/resource-edit.ts";
import { roleFilesDirectory, roleManifestPath } from "../../desired/layout.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { contentKeysOf, isTemplateName } from "../../desired/roles/written-keys.ts";
import { cached } from "../../kit/cached.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { decodeUtf8 } from "../../kit/text.ts";
import type { DriftItem } from "../../model/node/drift-item.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { asStack } from "../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { partAttributesOf } from "../../resources/paths/part-attributes.ts";
import { hasJinja } from "../../templates/jinja/template.ts";
import type { Assignment } from "../../units/contract.ts";
import { comparedAssignmentsOf } from "../../units/index.ts";
import { editTemplate } from "./edit-template.ts";
import { adoptsManualChange, type ManualChange, renderedFor } from "./manual-change.ts";

export interface KeepRequest {
  readonly files: DesiredFiles;
  readonly state: DesiredState;
  readonly node: Node;
  readonly item: DriftItem;
  readonly change: ManualChange;
  /** The declared content as it is rendered for the node, and the node's own. Null if the content does not differ. */
  readonly texts: { readonly rendered: string; readonly onNode: string } | null;
}

export type KeptWrites =
  /** `others` are the other nodes whose declaration changes. */
  | { readonly kind: "kept"; readonly writes: readonly FileWrite[]; readonly others: readonly string[] }
  | { readonly kind: "refused"; readonly why: string };

/**
 * Edits a role so that it declares what a node has. Loops and conditions hide which entry produced a resource, so each
 * likely entry is tried, and an edit counts only if loading the fleet shows that it has exactly the wanted effect.
 */
export function keptWrites(request: KeepRequest): KeptWrites {
  const { files, item } = request;
  const manifest = textOf(files, roleManifestPath(item.role)) ?? "";
  const entries = readResourceEntries(manifest);

  const nameKey = resourceType(item.resource.type).file === undefined ? "name" : "path";
  const ofType = [...entries.entries()].filter(([, entry]) => entry.get("type") === item.resource.type);
  const candidates = [
    ...ofType.filter(([, entry]) => entry.get(nameKey) === item.declared[nameKey]),
    ...ofType.filter(([, entry]) => isComputed(entry.get(nameKey))),
  ];

  const edits = isOfStack(request)
    ? [() => editStackFile(request)]
    : candidates.map(
        ([index, entry]) =>
          () =>
            editEntry(request, manifest, index, entry),
      );

  let first: KeptWrites | null = null;
  for (const edit of edits) {
    const writes = edit();
    const outcome = typeof writes === "string" ? refusal(writes) : verify(request, incrementVersions(files, writes));
    if (outcome.kind === "kept") return outcome;
    first ??= outcome;
  }
  return first ?? refusal("it is part of a list or a directory in the role, which keep cannot edit");
}

/** Loading renders a Jinja template, so only the stack still knows which of its files was one. */
function isStackTemplate({ state, node, item }: KeepRequest): boolean {
  return resourcesOn(state, node.name).some(({ spec }) => {
    const { directory, templates = [] } = asStack(spec) ?? {};
    return templates.some((name) => `${directory}/${name}` === item.declared.path);
  });
}

function isOfStack({ state, node, item }: KeepRequest): boolean {
  const resource = findResource(state, node.name, item);
  return resource !== undefined && partAttributesOf(resource.spec) !== null;
}

/** A stack's file has no entry of its own, so only its source is edited. */
function editStackFile(request: KeepRequest): readonly FileWrite[] | string {
  const { item, change } = request;
  const attribute = [...change.keys()].find((property) => property !== "content");
  if (attribute !== undefined)
    return `the stack states its ${attribute} under ${attribute === "mode" ? "modes" : "owners"}`;
  const source = String(item.declared.source);
  const content = editContent(request, new Map([["source", source]]), isStackTemplate(request));
  return typeof content === "string" ? content : content.writes;
}

const refusal = (why: string): KeptWrites => ({ kind: "refused", why });
const isComputed = (value: string | undefined): boolean => hasJinja(value ?? "");

function textOf(files: DesiredFiles, path: string): string | undefined {
  const bytes = files.read(path)?.bytes();
  return bytes && decodeUtf8(bytes);
}

/** Returns the writes for one entry of the role, or the reason why it cannot be edited. */
function editEntry(
  request: KeepRequest,
  manifest: string,
  index: number,
  entry: ReadonlyMap<string, string>,
): readonly FileWrite[] | string {
  const { item, change } = request;
  const keys = new Map<string, string>([...change].filter(([property]) => property !== "content"));
  const computed = [...keys.keys()].find((key) => isComputed(entry.get(key)));
  if (computed !== undefined) return `its ${computed} comes from a variable`;

  const content = editContent(request, entry, hasTemplate(request, index));
  if (typeof content === "string") return content;

  let text: string | null = manifest;
  for (const [key, value] of [...keys, ...content.keys])
    text = text === null ? null : setResourceKey(text, index, key, value);
  if (text === null) return "its entry is written in a form that rollcall cannot edit";
  return [...(text === manifest ? [] : [{ path: roleManifestPath(item.role), text }]), ...content.writes];
}

function hasTemplate({ files, item }: KeepRequest, index: number): boolean {
  const written = readRoleEntry(files, item.role).value?.value.written.resources[index] ?? {};
  const { template, content, source } = contentKeysOf(written);
  return typeof content === "string"
    ? template !== false && hasJinja(content)
    : (template ?? isTemplateName(source)) === true;
}

interface ContentEdit {
  readonly keys: readonly (readonly [string, string])[];
  readonly writes: readonly FileWrite[];
}

function editContent(
  { files, item, texts }: KeepRequest,
  entry: ReadonlyMap<string, string>,
  isTemplate: boolean,
): ContentEdit | string {
  if (texts === null) return { keys: [], writes: [] };

  const { source } = item.declared;
  const path = entry.has("source") && typeof source === "string" ? roleFilesDirectory(item.role) + source : null;
  const template = (path === null ? entry.get("content") : textOf(files, path)) ?? "";

  const text = isTemplate ? editTemplate({ template, rendered: texts.rendered, wanted: texts.onNode }) : texts.onNode;
  if (text === null) return "the edit touches lines that its template computes";

  const wouldBeRendered = path === null && !isTemplate && !entry.has("template") && hasJinja(text);
  const keys = wouldBeRendered ? [["template", "false"] as const] : [];
  return path === null ? { keys: [["content", text], ...keys], writes: [] } : { keys, writes: [{ path, text }] };
}

function verify({ files, state, node, item }: KeepRequest, writes: readonly FileWrite[]): KeptWrites {
  const { state: after, diagnostics } = loadDesired(overlayWrites(files, writes));
  if (after === null) return refusal(`the role would be invalid: ${describeError(diagnostics)}`);

  const kept = findResource(after, node.name, item);
  if (kept === undefined || !adoptsManualChange(renderedFor(node, kept), item))
    return refusal("the edited role would not give exactly what the node has");

  const others: string[] = [];
  for (const { name } of state.nodes) {
    const old = declarationsOn(state, name);
    const now = declarationsOn(after, name);
    const changed = [...new Set([...old.keys(), ...now.keys()])].filter((key) => old.get(key) !== now.get(key));
    const foreign = changed.find((key) => key !== keyOf(item.role, item.resource));
    if (foreign !== undefined) return refusal(`the edit would also change ${foreign} on ${name}`);
    if (changed.length > 0 && name !== node.name) others.push(name);
  }
  return { kind: "kept", writes, others };
}

function describeError(diagnostics: readonly Diagnostic[]): string {
  const error = diagnostics.find(({ severity }) => severity === "error");
  return `${error?.code}: ${error?.message}`;
}

function keyOf(role: string, { id }: { readonly id: string }): string {
  return `${id} of ${role}`;
}

/** Returns a value for each resource of a node that changes with its declaration, and not with what a stack reads from its files. */
function declarationsOn(state: DesiredState, name: string): ReadonlyMap<string, string> {
  return new Map(
    resourcesOn(state, name).map((resource) => {
      const { derived: _derived, ...spec } = resource.spec;
      return [keyOf(resource.role, spec), declarationKey({ ...resource, spec })];
    }),
  );
}

export function declarationKey({ spec, content }: DeclaredResource): string {
  return stableJson([spec, content?.sha256 ?? null]);
}

export function findResource(
  state: DesiredState,
  node: string,
  { role, resource }: Pick<DriftItem, "role" | "resource">,
): DeclaredResource | undefined {
  const byId = (resources: readonly DeclaredResource[]) =>
    cached(resourceIndexes, resources, () => Map.groupBy(resources, ({ spec }) => spec.id));
  return assignmentsOn(state, node)
    .flatMap(({ resources }) => byId(resources).get(resource.id) ?? [])
    .find((resource) => resource.role === role);
}

const resourceIndexes = new WeakMap<readonly DeclaredResource[], ReadonlyMap<string, readonly DeclaredResource[]>>();

export function resourcesOn(state: DesiredState, name: string): readonly DeclaredResource[] {
  return assignmentsOn(state, name).flatMap(({ resources }) => resources);
}

function assignmentsOn(state: DesiredState, name: string): readonly Assignment[] {
  const nodes = cached(nodeIndexes, state, () => new Map(state.nodes.map((node) => [node.name, node])));
  const node = nodes.get(name);
  return node === undefined ? [] : comparedAssignmentsOf(node, state);
}

const nodeIndexes = new WeakMap<DesiredState, ReadonlyMap<string, Node>>();
