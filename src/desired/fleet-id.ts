import type { FileContent } from "../model/file-content.ts";
import { readYaml } from "../model/yaml/read-yaml.ts";
import { FLEET_FILE } from "./layout.ts";

/** Reads `fleet.id` from the content of fleet.yaml without validating the file. Returns null if there is no id. */
export function readFleetIdFromFile(content: FileContent | undefined): string | null {
  const fleet = content === undefined ? undefined : readYaml(FLEET_FILE, content).source?.value.fleet;
  const id = typeof fleet === "object" && fleet !== null && "id" in fleet ? fleet.id : null;
  return typeof id === "string" ? id : null;
}
