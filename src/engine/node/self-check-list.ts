import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { isHealthCheck } from "../../resources/health-check.ts";
import { resourceType } from "../../resources/index.ts";
import type { PathWrite } from "../../resources/path-write.ts";
import { isCreatedOnly } from "../../resources/paths/declared-path.ts";
import { isSelfCheck } from "../../resources/self-check/is-self-check.ts";

/**
 * Describes the verified resources of one unit for the node's self-check, as `KIND UNIT MODE OWNER SHA256 NAME`. The
 * values are those that the node reported, so the self-check needs no rules of its own. The rest is counted by type.
 */
export function selfCheckEntries(unit: string, resources: readonly DeclaredResource[], facts: NodeFacts): string[] {
  const described = resources.map((resource) => ({ resource, lines: describeResource(unit, resource, facts) }));
  const left = described.filter(
    ({ resource, lines }) => lines.length === 0 && !isHealthCheck(resource.spec) && !isSelfCheck(resource.spec),
  );

  return [
    ...new Set(described.flatMap(({ lines }) => lines)),
    ...[...Map.groupBy(left, ({ resource }) => resource.spec.type)].map(
      ([type, { length }]) => `left ${unit} ${length} - - ${type}`,
    ),
  ];
}

function describeResource(unit: string, resource: DeclaredResource, facts: NodeFacts): readonly string[] {
  const { spec } = resource;
  const type = resourceType(spec.type);
  // Others change these files: the service itself, an upgrade, or a renewal.
  if (isCreatedOnly(spec) || type.issued !== undefined) return [];

  const service = type.service?.of(spec);
  const units = service?.unit && service.isStarted ? [service.name] : (type.parcel?.presupposes?.(spec).units ?? []);
  const running = units.filter(({ name, user }) => user === null && facts.units.get(name)?.activeState === "active");
  return [
    ...type.writes(resource).flatMap((write) => describePath(unit, write, facts)),
    ...running.map(({ name }) => `service ${unit} - - - ${name}`),
  ];
}

function describePath(unit: string, write: PathWrite, facts: NodeFacts): readonly string[] {
  const { path, effect, preserve = [] } = write;
  const found = facts.paths.get(path)?.found ?? null;
  const ownsContent = effect.kind === "content" || (effect.kind === "fetched" && !effect.isTree);
  if (!ownsContent && effect.kind !== "directory" && effect.kind !== "attributes") return [];
  if (found?.type !== "file" && found?.type !== "directory") return [];

  const isManaged = (key: "mode" | "owner" | "group"): boolean => write[key] !== undefined && !preserve.includes(key);
  const mode = isManaged("mode") ? found.mode : "-";
  const hasOwner = isManaged("owner") && isManaged("group") && found.uid !== undefined;
  const sum = (ownsContent && found.sha256) || "-";
  return [`${found.type} ${unit} ${mode} ${hasOwner ? `${found.uid}:${found.gid}` : "-"} ${sum} ${path}`];
}
