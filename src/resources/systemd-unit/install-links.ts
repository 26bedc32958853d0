import type { NodeFacts, UnitFact } from "../../model/node/node-facts.ts";
import type { PathQuery } from "../../model/node/node-query.ts";
import type { DeclaredResource } from "../contract.ts";
import { declaredPath, wholeFileContent } from "../paths/declared-path.ts";
import { readUnitSettings } from "../unit-settings.ts";

/**
 * The common `WantedBy=` targets. Their links are checked individually, because `is-enabled` succeeds if any one link
 * exists.
 */
const TARGETS = ["multi-user", "graphical", "timers", "sockets", "network-online"].map((name) => `${name}.target`);

interface EnabledUnit {
  readonly name: string;
  readonly user?: string | undefined;
  readonly enabled?: boolean | undefined;
}

const linkOf = (target: string, unit: string): string => `/etc/systemd/system/${target}.wants/${unit}`;

/** Returns queries for the `.wants` links of an enabled system unit. They are batched with the other path queries. */
export function installLinkQueries({ name, user, enabled }: EnabledUnit): readonly PathQuery[] {
  if (user !== undefined || enabled !== true) return [];
  return TARGETS.map((target) => ({ path: linkOf(target, name), hash: false, entries: false }));
}

/** Returns whether a unit's `.wants` links differ from the [Install] section of its declared unit file. */
export function hasStaleInstallLinks(
  { name }: EnabledUnit,
  fact: UnitFact,
  files: readonly DeclaredResource[],
  facts: NodeFacts,
): boolean {
  const own = files.find((file) => wholeFileContent(file) !== null && declaredPath(file)?.endsWith(`/${name}`));
  if (own === undefined || own.content === null || fact.id !== name) return false;
  const wanted = (readUnitSettings(own.content).get("Install.WantedBy") ?? []).flatMap((value) => value.split(/\s+/));
  return TARGETS.some((target) => {
    const link = facts.paths.get(linkOf(target, name));
    return link !== undefined && wanted.includes(target) !== (link.found !== null);
  });
}
