import type { Node, Role } from "../../desired/desired-state.ts";
import { declaredService } from "../../resources/declared-services.ts";
import type { LogSource } from "../../shell/logs.ts";
import { roleOnNode } from "../../units/role.ts";

/** One service that has a log, with the names that `--service` accepts for it. The first is the one that is shown. */
interface LoggedService {
  readonly names: readonly string[];
  readonly source: LogSource;
}

/** Returns the names of a role's services on these nodes. */
export function loggedServiceNames(role: Role, nodes: readonly Node[]): readonly string[] {
  const services = nodes.flatMap((node) => loggedServices(roleOnNode(role, node)));
  return [...new Set(services.flatMap(({ names }) => names.slice(0, 1)))];
}

/** Returns the logs to read on a node: of the named services, or of all if `wanted` is empty. */
export function logSources(role: Role, node: Node, wanted: readonly string[]): readonly LogSource[] {
  const selected = loggedServices(roleOnNode(role, node)).filter(
    ({ names }) => wanted.length === 0 || names.some((name) => wanted.includes(name)),
  );
  // A timer and its service have the same log.
  return [...new Map(selected.map(({ source }) => [JSON.stringify(source), source])).values()];
}

function loggedServices({ resources = [] }: Role): readonly LoggedService[] {
  return resources.flatMap(({ spec }): readonly LoggedService[] => {
    const service = declaredService(spec);
    if (service === null) return [];

    const { stack, name: unit } = service;
    if (stack !== undefined)
      return stack.services.flatMap(({ name, replicas }) =>
        Array.from({ length: replicas }, (_, index) => ({
          names: [`${stack.name}/${name}`, name],
          source: { stack: stack.name, service: name, replica: index + 1 },
        })),
      );

    // A timer has no output of its own, so the service that it starts stands for it.
    const [, stem] = /^(.+)\.(?:service|timer)$/.exec(unit.name) ?? [];
    const name = `${stem}.service`;
    return stem === undefined ? [] : [{ names: [name, stem], source: { unit: { name, user: unit.user } } }];
  });
}
