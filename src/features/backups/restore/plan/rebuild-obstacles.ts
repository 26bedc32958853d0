import { roleManifestPath } from "../../../../desired/layout.ts";
import type { ObservedNode } from "../../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../../engine/node/run-context.ts";
import { adviceOf } from "../../../../model/next-step.ts";
import { ACCOUNT_FILES, accountOf, hasLocalGroup } from "../../../../model/node/accounts.ts";
import { NO_QUERIES } from "../../../../model/node/node-query.ts";
import { requirementsOf } from "../../../../plan/drift/requirements.ts";
import { presentStack } from "../../../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../../../resources/contract.ts";
import { directoryQuery, idInDirectory } from "../../../../resources/directory-accounts.ts";
import { resourceType } from "../../../../resources/index.ts";
import { quoteWords } from "../../../../shell/text.ts";
import type { NodeSelection, Restore } from "../contract.ts";
import { type RestoreOrder, RestoreRefusal, refusal, stepOf } from "../restore-order.ts";

/** Something that a new machine lacks, and that no enforced role provides. */
interface RebuildObstacle {
  readonly cause: string;
  readonly cure: string;
  /** The units that cannot start because of it. */
  readonly blocked: readonly string[];
}

/** Each attempt at a rebuild takes minutes, so one refusal also has what `planFurther` would refuse next. */
export async function refuseRebuildObstacles(
  { order, run }: Restore,
  { selected, observed }: NodeSelection,
  planFurther?: () => Promise<unknown>,
): Promise<void> {
  const units = selected.map(({ role }) => role.unit);
  const obstacles = await findRebuildObstacles(units, observed, run);
  if (obstacles.length === 0) return;

  try {
    await planFurther?.();
  } catch (error) {
    throw error instanceof RestoreRefusal ? refuseObstacles(order, obstacles, error) : error;
  }
  throw refuseObstacles(order, obstacles, null);
}

/** Lists the obstacles of all roles of the node, if one of them keeps one of these units from starting. */
async function findRebuildObstacles(
  units: readonly string[],
  observed: ObservedNode,
  run: RunContext,
): Promise<readonly RebuildObstacle[]> {
  const obstacles = [...findObservedRequirements(observed), ...(await findMissingOwners(observed, run))];
  return obstacles.some(({ blocked }) => blocked.some((unit) => units.includes(unit))) ? obstacles : [];
}

/** `further` is what would stop the restore once the obstacles are gone. Its advice then takes the place of a plain repeat. */
function refuseObstacles(
  order: RestoreOrder,
  obstacles: readonly RebuildObstacle[],
  further: RestoreRefusal | null,
): RestoreRefusal {
  const parts = [
    ...obstacles.map(({ cause, cure }) => `${cause}: ${cure}`),
    ...(further === null ? [] : [further.message]),
  ];
  const listed = parts.length === 1 ? parts : parts.map((part, index) => `(${index + 1}) ${part}`);

  const [first = stepOf(order), ...others] = further === null ? [] : adviceOf(further.advice);
  const advice = [{ ...first, before: `do that, then ${first.before ?? ""}` }, ...others];
  return refusal("restore-held", [...listed, "no data was changed"].join("; "), advice);
}

/** A restore never applies a role that only observes, because nobody has agreed to what it declares. */
function findObservedRequirements({ work, entries }: ObservedNode): readonly RebuildObstacle[] {
  const { roles, node } = work;
  const enforced = roles.filter(({ mode }) => mode === "enforce");

  return roles
    .filter(({ mode }) => mode === "observe")
    .flatMap(({ name, unit }) => {
      const lacking = entries.filter(({ role, finding }) => role.name === name && finding.severity !== "warn");
      const blocked = enforced.filter((role) => requirementsOf(role, roles).includes(name)).map((role) => role.unit);
      if (lacking.length === 0 || blocked.length === 0) return [];

      const needsSource = lacking.some(({ resource }) => resource.spec.id === "package:docker-ce");
      const source = needsSource ? ", add Docker's package_repository above its packages unless a role has it" : "";
      return {
        cause: `${node.name} lacks ${unit}, which other roles require, and which only observes`,
        cure: `write mode: enforce in ${roleManifestPath(name)}${source}, and merge that`,
        blocked,
      };
    });
}

interface Owner {
  readonly kind: "user" | "group";
  readonly name: string;
  readonly unit: string;
}

/** A restore installs the release that the node last ran, so an edit of `owners` would not help. */
async function findMissingOwners(
  observed: ObservedNode,
  { transport }: RunContext,
): Promise<readonly RebuildObstacle[]> {
  const { node, target } = observed.work;
  const owners = listUndeclaredOwners(observed);
  if (owners.length === 0) return [];

  const databaseOf = ({ kind }: Owner): "passwd" | "group" => (kind === "user" ? "passwd" : "group");
  const probes = owners.map((owner) => directoryQuery(databaseOf(owner), owner.name));
  const answer = await transport.observe(target, { ...NO_QUERIES, texts: ACCOUNT_FILES, probes });
  if (answer.kind === "failure") return [];

  const { facts } = answer;
  const isLocal = ({ kind, name }: Owner): boolean =>
    kind === "user" ? accountOf(name, facts) !== null : hasLocalGroup(name, facts) !== false;
  const missing = owners.filter(
    (owner) => !isLocal(owner) && idInDirectory(databaseOf(owner), owner.name, facts) === null,
  );
  if (missing.length === 0) return [];

  const names = new Set(missing.map(({ kind, name }) => `the ${kind} ${name}`));
  const commands = new Set(
    missing.map(({ kind, name }) => quoteWords("sudo", ...(kind === "user" ? ["useradd", "-N"] : ["groupadd"]), name)),
  );
  const cure = `create each on ${node.name}, with its earlier ID if a container relies on that: ${[...commands].join(" && ")}`;
  const cause = `${node.name} lacks ${[...names].join(", ")}, which stacks name under owners`;
  return [{ cause, cure, blocked: missing.map(({ unit }) => unit) }];
}

function mayCreateAccounts({ spec }: DeclaredResource): boolean {
  const { provides, sideEffects } = resourceType(spec.type);
  return sideEffects?.mayCreateAnything === true || provides?.kind === "account" || provides?.kind === "group";
}

/** Lists the owners of stacks that are not on the node, unless a step before the stack may still create them. */
function listUndeclaredOwners({ work, entries, facts }: ObservedNode): readonly Owner[] {
  const pending = entries.filter(({ resource, finding }) => finding.verb !== "noop" && mayCreateAccounts(resource));
  if (pending.some(({ role }) => role.mode === "enforce")) return [];

  // Docker's package brings its group.
  const provided = ["root", work.target.user, "docker"];
  return work.roles
    .filter(({ mode }) => mode === "enforce")
    .flatMap(({ unit, resources }) =>
      resources
        .map(presentStack)
        .filter((stack) => stack !== undefined && !facts.stacks?.records.has(stack.name))
        .flatMap((stack) => Object.values(stack?.owners ?? {}))
        .flatMap((pair) =>
          pair.split(":").map((name, index): Owner => ({ kind: index === 0 ? "user" : "group", name, unit })),
        ),
    )
    .filter(({ name }) => !provided.includes(name) && !/^\d+$/.test(name));
}
