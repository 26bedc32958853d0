import type { DesiredState, Node, Role } from "../../desired/desired-state.ts";
import { unitOfOwner } from "../../model/unit.ts";
import { declaredContainers, declaredService } from "../../resources/declared-services.ts";
import type { LogSource } from "../../shell/logs.ts";
import { roleOnNode } from "../../units/role.ts";

/** One service that has a log, with the names that `--service` accepts for it. The first is the one that is shown. */
interface LoggedService {
  readonly names: readonly string[];
  readonly source: LogSource;
}

/** Returns the names of a role's services on these nodes. */
export function loggedServiceNames(role: Role, nodes: readonly Node[], state: DesiredState): readonly string[] {
  const services = nodes.flatMap((node) => loggedServices(roleOnNode(role, node, state)));
  return [...new Set(services.flatMap(({ names }) => names.slice(0, 1)))];
}

/** Returns the units whose logs `logs` can read. */
export function unitsWithLogs({ roles }: DesiredState): ReadonlySet<string> {
  const logged = [...roles.values()].filter((role) => loggedServices(role).length > 0);
  return new Set(logged.map(({ name }) => unitOfOwner(name)));
}

/** Returns the logs to read on a node: of the named services, or of all if `wanted` is empty. Each stack is read once. */
export function logSources(
  role: Role,
  node: Node,
  state: DesiredState,
  wanted: readonly string[],
): readonly LogSource[] {
  const sources = new Map<string, LogSource>();
  for (const { names, source } of loggedServices(roleOnNode(role, node, state))) {
    if (wanted.length > 0 && !names.some((name) => wanted.includes(name))) continue;
    if ("unit" in source) {
      sources.set(JSON.stringify(source.unit), source);
      continue;
    }
    const known = sources.get(source.stack);
    const services = [...(known !== undefined && "stack" in known ? known.services : []), ...source.services];
    sources.set(source.stack, { stack: source.stack, services: wanted.length === 0 ? [] : services });
  }
  return [...sources.values()];
}

function loggedServices({ resources }: Role): readonly LoggedService[] {
  return resources.flatMap(({ spec }): readonly LoggedService[] => {
    const service = declaredService(spec);
    if (service === null) return [];
    const { stack, name: unit } = service;
    if (stack !== undefined)
      return declaredContainers(spec).map(({ name }) => ({
        names: [`${stack}/${name}`, name],
        source: { stack, services: [name] },
      }));
    // A timer has no output of its own, so the service that it starts stands for it.
    const [, stem] = /^(.+)\.(?:service|timer)$/.exec(unit.name) ?? [];
    const name = `${stem}.service`;
    return stem === undefined ? [] : [{ names: [name, stem], source: { unit: { name, user: unit.user } } }];
  });
}
