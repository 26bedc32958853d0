import { readDraft } from "../../../desired/draft.ts";
import { FLEET_FILE } from "../../../desired/layout.ts";
import { assembleDesiredState } from "../../../desired/load-desired.ts";
import { reconciledSchema } from "../../../model/observed/node-record.ts";
import { FLEET_STATE_FILE } from "../../../model/observed/observed-layout.ts";
import { textContent } from "../../../model/text-content.ts";
import { readYaml } from "../../../model/yaml/read-yaml.ts";
import { filesWithWrites } from "../../../observed/overlaid-files.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { NO_FILES } from "../../../ports/no-files.ts";
import type { ObservedFiles } from "../../../ports/observed-store.ts";
import type { Repository } from "../../../ports/repository.ts";
import { yamlSourceOf } from "../fleet-files/yaml-values.ts";
import { parseLoose, raiseFormat } from "../observed/older-document.ts";
import { convertFiles } from "./convert-files.ts";
import { convertState } from "./convert-state.ts";
import { yamlValueAtPath } from "./yaml-paths.ts";

/** Converts a commit's files if the commit precedes the migration that `fleetFile` records. */
export function convertedCommit(files: DesiredFiles, fleetFile: string): DesiredFiles {
  const then = yamlSourceOf(files, FLEET_FILE);
  const today = readYaml(FLEET_FILE, textContent(fleetFile)).source;
  if (then === null || today === null || "migrated" in then.value) return files;
  if (!(Number(then.value.generation) <= Number(yamlValueAtPath(today, ["migrated", "generation"])))) return files;
  const directory = yamlValueAtPath(today, ["secrets", "folder"]);
  return convertFiles(files, { now: new Date(), secretDirectory: typeof directory === "string" ? directory : null })
    .files;
}

/** Converts observed state from before the migration in memory. The old commits are not changed. */
export async function convertPastState(
  observed: ObservedFiles,
  repository: Repository,
  then: Date,
): Promise<ObservedFiles> {
  const reconciled = reconciledSchema.safeParse(raiseFormat(parseLoose(observed.read(FLEET_STATE_FILE)))).data;
  const files = (reconciled && (await repository.at(reconciled.commit))) ?? (await repository.workingTree());
  const current = assembleDesiredState(readDraft(files));
  if (current === null) return observed;
  return filesWithWrites(
    observed,
    (await convertState({ observed, live: NO_FILES }, { current, repository, now: then })).observed,
  );
}
