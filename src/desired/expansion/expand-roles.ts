import { cached, ObjectIdRegistry } from "../../kit/cached.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { hasErrors } from "../../kit/diagnostic.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { OWNED_LIMIT } from "../../model/node/owned-resource.ts";
import { versionOf } from "../counters/version-of.ts";
import type { AmbiguousVariableUse, RoleRendering } from "../desired-state.ts";
import type { DraftEntry, FleetDraft } from "../draft.ts";
import { fileKind, ROSTER_KINDS } from "../layout.ts";
import { placeImpliedDirectories } from "../roles/complete-composites.ts";
import { preserveMountedAttributes } from "../roles/mounted-attributes.ts";
import type { IndexedResource, RoleFile } from "../roles/read-role.ts";
import { unknownSelectors } from "../rules/known-names.ts";
import { nodesByRole } from "../rules/rule.ts";
import { validateAgainstSchema } from "../schema/check.ts";
import { roleSchema } from "../schema/role.ts";
import { selectorMatchesNode } from "../selectors.ts";
import { VariableChecker } from "../vars-schema/variable-checker.ts";
import { EarlierExpansions, type ExpansionCache } from "./earlier-expansions.ts";
import { catchExpansionError, ExpansionError, NodeDiagnostics } from "./expansion-error.ts";
import { ResourceTemplate } from "./resource-template.ts";
import { toSchemaInput } from "./schema-input.ts";
import type { VariableScope } from "./scope.ts";
import { VariableScopeFactory } from "./scopes.ts";

/** A Jinja role rendered for a set of nodes, with its resources and health checks fully expanded. */
export interface RoleVariant {
  readonly role: DraftEntry<RoleFile>;
  readonly rendering: RoleRendering;
}

export interface RoleExpansion {
  /** The rendered roles, by role name and then node name. A node is omitted if the role fails to render for it. */
  readonly variants: ReadonlyMap<string, ReadonlyMap<string, RoleVariant>>;
  /** Paths of the files that were read as templates. */
  readonly usedFiles: readonly string[];
  readonly diagnostics: readonly Diagnostic[];
  /** Their warnings are not among `diagnostics`. */
  readonly ambiguousUses: readonly AmbiguousVariableUse[];
  /** The arguments of each call of `nodes()` that has found none. */
  readonly emptySelections: readonly (readonly string[])[];
}

/** Expands every role with `syntax: jinja` for each of its nodes. No later layer sees a variable, a loop or a condition. */
export function expandRoles(draft: FleetDraft): RoleExpansion {
  const scopes = new VariableScopeFactory(draft);
  const problems = new NodeDiagnostics();
  const earlier = new EarlierExpansions<ExpandedRole>(draft, expandedRoles);

  // An invalid file may define variables, so rendering without it would report every use of them as a further error.
  const isReadable = !draft.diagnostics.some(
    ({ severity, file }) => severity === "error" && ROSTER_KINDS.has(fileKind(file).kind),
  );
  const roles = isReadable
    ? draft.roles.filter(({ stem, value }) => value.syntax === "jinja" && !draft.skipped?.has(stem))
    : [];

  const uses = new Map<string, AmbiguousVariableUse>();
  const expand = (role: DraftEntry<RoleFile>): ExpandedRole => {
    const findings = problems.count + uses.size;
    const variants = expandRole(role, draft, scopes, problems, uses);
    const expanded = { variants, usedFiles: scopes.renderer.filesUsedBy(role.stem) };
    // A finding has a place in a file that may change without changing the result. A cached role selects no nodes again.
    if (problems.count + uses.size === findings && scopes.emptySelections.length === 0) earlier.keep(role, expanded);
    return expanded;
  };
  const expanded = roles.map((role) => ({ name: role.stem, ...(earlier.find(role) ?? expand(role)) }));

  return {
    variants: new Map(expanded.map(({ name, variants }) => [name, variants])),
    usedFiles: expanded.flatMap(({ usedFiles }) => usedFiles),
    diagnostics: problems.list(),
    ambiguousUses: [...uses.values()],
    emptySelections: scopes.emptySelections,
  };
}

interface ExpandedRole {
  readonly variants: ReadonlyMap<string, RoleVariant>;
  readonly usedFiles: readonly string[];
}

const expandedRoles: ExpansionCache<ExpandedRole> = new WeakMap();

function expandRole(
  role: DraftEntry<RoleFile>,
  draft: FleetDraft,
  scopes: VariableScopeFactory,
  problems: NodeDiagnostics,
  uses: Map<string, AmbiguousVariableUse>,
): ReadonlyMap<string, RoleVariant> {
  const templates = (role.value.unexpanded?.resources ?? []).map(
    (written, index) => new ResourceTemplate(role, index, written, draft.files, scopes.renderer),
  );
  problems.add(
    templates.flatMap((template, index) => [
      ...template.check(),
      ...unknownSelectors(role, index, template.only ?? [], draft),
    ]),
  );

  const version = versionOf(role.value, draft.files);
  const identities = new ObjectIdRegistry();
  const distinct = new Map<string, RoleVariant>();
  const byNode = new Map<string, RoleVariant>();
  const healthLists = new Map<unknown, RoleFile["health"]>();

  const checker = role.value.vars_schema === undefined ? undefined : new VariableChecker(role);
  for (const node of nodesByRole(draft).get(role.stem) ?? []) {
    // The check has its own scope, because only what the templates read decides a node's cohort and facts.
    const checked = checker?.check(scopes.of(node, role));
    if (checked !== undefined && checked.diagnostics.length > 0) {
      problems.add(checked.diagnostics, node.stem);
      continue;
    }

    const access = checked && scopes.renderer.shared(checked.access);
    const scope = scopes.of(node, role);
    const { resources, diagnostics } = expandResources(templates, scope, (only) =>
      only.some((selector) => selectorMatchesNode(selector, node.value, draft.names.roles)),
    );

    const health = catchExpansionError(() => expandHealth(role, scope, healthLists));
    if (health instanceof ExpansionError) diagnostics.push(...health.diagnostics);
    problems.add(diagnostics, node.stem);
    for (const [id, { key, warning }] of scope.ambiguousUses)
      cached(uses, `${role.stem} ${id}`, () => ({ key: `${role.stem} ${version} ${key}`, warning }));
    if (hasErrors(diagnostics)) continue;

    const blockedBy = diagnostics[0]?.message ?? null;
    const value =
      blockedBy !== null || health instanceof ExpansionError
        ? role.value
        : { ...role.value, resources, health, complete: true };

    const cohort = identities.keyOf([
      ...[...scope.usedVariables].flat(),
      ...new Set(resources.map(({ index }) => index)),
    ]);

    const key = identities.keyOf([
      ...value.resources,
      value.health,
      cohort,
      blockedBy,
      access,
      JSON.stringify(scope.usedFacts),
    ]);

    byNode.set(
      node.stem,
      cached(distinct, key, () => ({
        role: { ...role, value },
        rendering: { cohort, facts: scope.usedFacts, blockedBy, ...(access && { access }) },
      })),
    );
  }
  return byNode;
}

function expandResources(
  templates: readonly ResourceTemplate[],
  scope: VariableScope,
  isSelected: (only: readonly string[]) => boolean,
): { resources: readonly IndexedResource[]; diagnostics: Diagnostic[] } {
  const resources: IndexedResource[] = [];
  const diagnostics: Diagnostic[] = [];
  const aliases = new Map<string, readonly string[]>();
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
    const { only, alias } = template;
    const expanded =
      only === undefined || isSelected(only)
        ? catchExpansionError(() => template.expand(scope, aliases, resources))
        : [];
    if (expanded instanceof ExpansionError) {
      diagnostics.push(...expanded.diagnostics);
      continue;
    }

    for (const resource of expanded) if (isNew(resource)) resources.push(resource);
    if (resources.length > OWNED_LIMIT)
      return { resources: [], diagnostics: [...diagnostics, ...template.tooManyResources(OWNED_LIMIT).diagnostics] };
    aliases.set(alias, [...(aliases.get(alias) ?? []), ...expanded.map(({ declared }) => declared.spec.id)]);
  }
  return { resources: preserveMountedAttributes(placeImpliedDirectories(resources)), diagnostics };
}

function expandHealth(
  { value, source }: DraftEntry<RoleFile>,
  scope: VariableScope,
  cache: Map<unknown, RoleFile["health"]>,
): RoleFile["health"] {
  const origin = { source, path: ["health"] };
  const rendered = scope.evaluate(value.unexpanded?.health ?? [], origin);
  return cached(cache, rendered, () => {
    const checked = validateAgainstSchema(
      roleSchema.shape.health,
      toSchemaInput(rendered, origin, ["health"]),
      source,
      origin.path,
    );
    if (checked.value === null) throw new ExpansionError(checked.diagnostics);
    return checked.value;
  });
}
