import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import type { PathQuery } from "../../model/node/node-query.ts";
import type { Declared } from "../contract.ts";
import { declaredPath, wholeContent } from "../paths/declared-path.ts";
import { readUnitSettings } from "./unit-settings.ts";

/** Targets that units are mostly wanted by: of these the links are looked at, since `is-enabled` is content with any one. */
const TARGETS = ["multi-user", "graphical", "timers", "sockets", "network-online"].map((name) => `${name}.target`);

interface EnabledUnit {
  readonly name: string;
  readonly user?: string | undefined;
  readonly enabled?: boolean | undefined;
}

const linkOf = (target: string, unit: string): string => `/etc/systemd/system/${target}.wants/${unit}`;

/** The links that say at whose start the unit is started; beside others they cost no process. */
export function linkQueries({ name, user, enabled }: EnabledUnit): readonly PathQuery[] {
  if (user !== undefined || enabled !== true) return [];
  return TARGETS.map((target) => ({ path: linkOf(target, name), hash: false, entries: false }));
}

/** Whether the links are those of another [Install] than the declared unit file has now. */
export function hasOtherLinks(
  { name }: EnabledUnit,
  fact: UnitFact,
  files: readonly Declared[],
  facts: NodeFacts,
): boolean {
  const own = files.find((file) => wholeContent(file) !== null && declaredPath(file)?.endsWith(`/${name}`));
  if (own === undefined || own.content === null || fact.id !== name) return false;
  const wanted = (readUnitSettings(own.content).get("Install.WantedBy") ?? []).flatMap((value) => value.split(/\s+/));
  return TARGETS.some((target) => {
    const link = facts.paths.get(linkOf(target, name));
    return link !== undefined && wanted.includes(target) !== (link.found !== null);
  });
}
