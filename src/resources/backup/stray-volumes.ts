import { isWithin } from "../../kit/paths.ts";
import { abbreviateList } from "../../kit/text.ts";
import { isAnonymousVolume } from "../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { ResourceFinding } from "../contract.ts";
import type { DataContext } from "../data/data-set.ts";
import { warningFinding } from "../not-in-force.ts";
import strayVolumesScript from "./stray-volumes.sh";

export const VOLUME_MOUNTS: ProbeQuery = {
  key: "all",
  probe: defineProbe({
    name: "volume-mounts",
    script: `${strayVolumesScript}
rc_list_volume_mounts 2>/dev/null | while IFS= read -r rc_line; do rc_answer all "$rc_line"; done`,
    simulate: () => [],
  }),
};

interface VolumeMount {
  readonly volume: string;
  readonly container: string;
  readonly project: string;
  readonly isWritten: boolean;
  readonly path: string;
}

/** Warns of the volumes that running containers write and that no stack mounts, as when a service starts other containers. */
export function strayVolumesFinding({ declared }: DataContext, facts: NodeFacts): ResourceFinding | null {
  const mounts = probeAnswerLines(VOLUME_MOUNTS, facts).flatMap(parseMount);
  const directories = [...declared.keys()].flatMap((name) => /^directory:(.*)/.exec(name)?.[1] ?? []);
  const isKnown = ({ project, path }: VolumeMount): boolean =>
    project === "+" || declared.has(`compose:${project}`) || directories.some((directory) => isWithin(path, directory));
  const known = new Set(mounts.filter(isKnown).map(({ volume }) => volume));

  const names = mounts
    .filter(({ volume, isWritten }) => isWritten && !known.has(volume))
    .map(({ volume, container }) => `${isAnonymousVolume(volume) ? "an unnamed volume" : volume} of ${container}`);
  if (names.length === 0) return null;

  const list = abbreviateList([...new Set(names)].sort(), 10);
  return warningFinding(
    "stray-volumes",
    `no backup has these volumes, which belong to no stack: ${list}; to save one, mount it in a stack, and include it under data`,
  );
}

function parseMount(line: string): readonly VolumeMount[] {
  const [, volume, container = "", project = "", written, path = ""] =
    /^([\w.-]{1,200}) ([\w.-]{1,200}) (\S+) (true|false) ?(.*)/.exec(line) ?? [];
  return volume === undefined ? [] : [{ volume, container, project, isWritten: written === "true", path }];
}
