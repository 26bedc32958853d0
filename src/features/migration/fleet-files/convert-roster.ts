import { readTopLevelValue } from "../../../desired/counters/written-counters.ts";
import { FILES_VERSION } from "../../../desired/current-files.ts";
import { FLEET_FILE } from "../../../desired/layout.ts";
import { ANY_DIGEST } from "../../../desired/schema/node.ts";
import type { FileContent } from "../../../model/file-content.ts";
import { positiveInteger } from "../../../model/scalar.ts";
import { readYaml } from "../../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../../model/yaml/values.ts";
import type { Counting } from "../../../ports/file-converter.ts";
import { convertJinja } from "./convert-jinja.ts";
import { convertKey, convertMaps, convertTexts, isYamlMap, withoutKeys, type YamlMap } from "./yaml-values.ts";

/** The keys of fleet.yaml that version 2 accepted and ignored, by the map that has them. */
const IGNORED_KEYS = { rollout: ["maintenance_max"], agents: ["socket", "holder", "heartbeat_interval"] };

/** Converts fleet.yaml. The defaults that have changed are written out. */
export function convertFleet(fleet: YamlMap): YamlMap {
  const isKnownSetting = fleet.executable_bits === "tracked" || fleet.executable_bits === "ignored";
  const converted: Record<string, YamlValue> = {
    ...convertVariables(isKnownSetting ? withoutKeys(fleet, "executable_bits") : fleet),
    version: String(FILES_VERSION),
    counters: fleet.counters ?? "written",
    signatures: fleet.signatures ?? "required",
  };

  for (const [key, ignored] of Object.entries(IGNORED_KEYS)) {
    const settings = fleet[key];
    if (!isYamlMap(settings) || !ignored.some((name) => name in settings)) continue;

    const kept = withoutKeys(settings, ...ignored);
    if (Object.keys(kept).length === 0) delete converted[key];
    else converted[key] = kept;
  }
  return converted;
}

export function convertNode(node: YamlMap): YamlMap {
  const convertLaunch = (launch: YamlValue): YamlValue =>
    isYamlMap(launch) && launch.restart === "no" ? { ...launch, restart: "never" } : launch;

  const withClaims = convertKey(convertVariables(node), "claims", (claims) =>
    convertMaps(claims, (claim) => ({ ...claim, digest: claim.digest ?? ANY_DIGEST })),
  );
  return convertKey(withClaims, "agents", (agents) =>
    convertMaps(agents, (agent) => convertKey(agent, "launch", convertLaunch)),
  );
}

/** Converts the `vars` of any file. */
export function convertVariables(file: YamlMap): YamlMap {
  return convertKey(file, "vars", (vars) => convertTexts(vars, (text) => convertJinja(text, true)));
}

/** Derived counters depend on this for every commit before the migration, so its results must never change. */
export function readCounting(content: FileContent): Counting | null {
  if (Number(readTopLevelValue(content, "version")) >= FILES_VERSION) return null;

  const tracksBits = readTopLevelValue(content, "executable_bits") === "tracked";
  if (readTopLevelValue(content, "counters") === "derived") return { mode: "derived", tracksBits };

  const keys = readYaml(FLEET_FILE, content).source?.value;
  if (keys === undefined || Object.values(keys).includes("derived")) return { mode: null, tracksBits };
  const isWritten = (keys.counters ?? "written") === "written" && positiveInteger.safeParse(keys.generation).success;
  return { mode: isWritten ? "written" : null, tracksBits };
}
