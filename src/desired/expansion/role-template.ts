import { cached } from "../../kit/cached.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { OWNED_LIMIT } from "../../model/node/owned-resource.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { placeImpliedDirectories } from "../roles/complete-composites.ts";
import { preserveMountedAttributes } from "../roles/mounted-attributes.ts";
import type { IndexedResource } from "../roles/read-resource.ts";
import type { RoleFile } from "../roles/read-role.ts";
import { unknownSelectors } from "../rules/known-names.ts";
import { validateAgainstSchema } from "../schema/check.ts";
import { roleSchema } from "../schema/role.ts";
import type { ExpandedRole } from "./expanded-role.ts";
import { catchExpansionError, ExpansionError } from "./expansion-error.ts";
import type { TemplateRenderer } from "./renderer.ts";
import { ResourceTemplate } from "./resource-template.ts";
import { toSchemaInput } from "./schema-input.ts";
import type { VariableScope } from "./scope.ts";

export interface ExpandedEntries extends Pick<ExpandedRole, "resources" | "health" | "loops"> {
  /** The problems of the entries that were left out. */
  readonly diagnostics: readonly Diagnostic[];
}

/** The resources and health checks of a role, ready to be expanded for each node. */
export class RoleTemplate {
  readonly #role: DraftEntry<RoleFile>;
  readonly #draft: FleetDraft;
  readonly #templates: readonly ResourceTemplate[];
  readonly #healthLists = new Map<unknown, ExpandedRole["health"]>();

  constructor(role: DraftEntry<RoleFile>, draft: FleetDraft, renderer: TemplateRenderer) {
    this.#role = role;
    this.#draft = draft;
    this.#templates = role.value.written.resources.map(
      (written, index) => new ResourceTemplate(role, index, written, draft.files, renderer),
    );
  }

  /** Whether some entry is only for the nodes that its `only` selects, or gets the variables that each node has. */
  get differsByNode(): boolean {
    return this.#templates.some(({ only, inheritsVariables }) => only !== undefined || inheritsVariables);
  }

  /** Reports the errors that need no rendering, so that they are found even if no node gets the entry. */
  check(): readonly Diagnostic[] {
    return this.#templates.flatMap((template, index) => [
      ...template.check(),
      ...unknownSelectors(this.#role, index, template.only ?? [], this.#draft),
    ]);
  }

  expand(scope: VariableScope, isSelected: (only: readonly string[]) => boolean): ExpandedEntries {
    const { resources, loops, diagnostics } = expandResources(this.#templates, scope, isSelected);
    const health = catchExpansionError(() => this.#expandHealth(scope));
    if (health instanceof ExpansionError)
      return { resources, health: [], diagnostics: [...diagnostics, ...health.diagnostics] };
    return { resources, health, loops, diagnostics };
  }

  #expandHealth(scope: VariableScope): ExpandedRole["health"] {
    const { value, source } = this.#role;
    const origin = { source, path: ["health"] };
    const rendered = scope.evaluate(value.written.health, origin);

    return cached(this.#healthLists, rendered, () => {
      const input = toSchemaInput(rendered, origin, ["health"]);
      const checked = validateAgainstSchema(roleSchema.shape.health, input, source, origin.path);
      if (checked.value === null) throw new ExpansionError(checked.diagnostics);
      return checked.value;
    });
  }
}

function expandResources(
  templates: readonly ResourceTemplate[],
  scope: VariableScope,
  isSelected: (only: readonly string[]) => boolean,
): Omit<ExpandedEntries, "health"> {
  const resources: IndexedResource[] = [];
  const diagnostics: Diagnostic[] = [];
  const aliases = new Map<string, readonly string[]>();
  const loops = new Map<string, readonly string[]>();
  const firstById = new Map<string, IndexedResource>();

  // Lists from different variables often overlap, so an exact repetition counts once.
  const isNew = (resource: IndexedResource): boolean => {
    const { spec, content } = resource.declared;
    const first = firstById.get(spec.id)?.declared;
    if (first === undefined) firstById.set(spec.id, resource);
    return (
      first === undefined || first.content?.sha256 !== content?.sha256 || stableJson(first.spec) !== stableJson(spec)
    );
  };

  for (const template of templates) {
    const { only, alias, loopKey } = template;
    const isForNode = only === undefined || isSelected(only);
    const expanded = isForNode ? catchExpansionError(() => template.expand(scope, aliases, resources)) : [];
    if (expanded instanceof ExpansionError) {
      diagnostics.push(...expanded.diagnostics);
      continue;
    }

    for (const resource of expanded) if (isNew(resource)) resources.push(resource);
    if (resources.length > OWNED_LIMIT)
      return { resources: [], diagnostics: [...diagnostics, ...template.tooManyResources(OWNED_LIMIT).diagnostics] };
    aliases.set(alias, [...(aliases.get(alias) ?? []), ...expanded.map(({ declared }) => declared.spec.id)]);
    const isLoop = loopKey !== undefined && isForNode && (expanded.length > 0 || template.hasNoItems(scope));
    if (isLoop) loops.set(loopKey, aliases.get(alias) ?? []);
  }
  return {
    resources: preserveMountedAttributes(placeImpliedDirectories(resources)),
    ...(loops.size > 0 && { loops }),
    diagnostics,
  };
}
