import { baseName } from "../../../kit/paths.ts";
import { type PlacedTask, roleTasks, textOf } from "../../../resources/ansible-role/analyze-role.ts";
import { whyNotOnNode } from "../../../resources/ansible-role/other-machines.ts";
import type { RoleUse } from "../playbooks/plays.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { ansibleList } from "../playbooks/values.ts";
import { type FileReference, referencesIn } from "./file-references.ts";
import { type BridgeObstacle, obstacleAt } from "./obstacles.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import type { SourcePlaces } from "./source-places.ts";
import { suspectedByLines, suspectedInTasks } from "./suspected-values.ts";
import { type CopiedFile, secretObstacles } from "./withheld-secrets.ts";

/** Returns what a play does that no node can repeat for one of its roles. */
export function playObstacles({ play, section }: RoleOccurrence, use: RoleUse | null): readonly BridgeObstacle[] {
  const connection = use?.keywords.connection ?? play.written.connection;
  const isLocal = /^(localhost|127\.0\.0\.1)$/.test(play.pattern) || /local/.test(String(connection));
  const isNever = [play.written.tags, use?.keywords.tags].flatMap(ansibleList).includes("never");

  return [
    ...(isLocal ? [obstacleAt(play, "its play runs on the controller")] : []),
    ...(isNever ? [obstacleAt(play, `${section.origin} is tagged never`)] : []),
    ...play.computedFiles.map((name) =>
      obstacleAt(
        play,
        `the play reads ${name}, whose name depends on the host`,
        "Move its variables into group_vars and import again.",
      ),
    ),
  ];
}

/** Returns the secrets in the tasks and handlers that were copied from the play into `generated` files. */
export function secretsOfPlay(
  project: AnsibleProject,
  { play, handlers }: RoleOccurrence,
  generated: readonly CopiedFile[],
): readonly BridgeObstacle[] {
  const found = generated.map(textOf).flatMap((text) => [...suspectedByLines(text), ...suspectedInTasks(text)]);
  const others = found.length === 0 ? [] : [...handlers.map(({ task }) => task.file), ...project.variableFiles];
  return secretObstacles(
    project,
    found.flatMap((secret) => project.placesOfSecret(secret, play, others)),
  );
}

/** A variable can stand for a template's secret only if Ansible renders that file. */
export function unrenderedSecrets(project: AnsibleProject, files: readonly CopiedFile[]): readonly BridgeObstacle[] {
  const changed = files.filter(({ secrets, isWithheld }) => secrets !== undefined && !isWithheld);
  const copied = changed.length === 0 ? [] : referencesIn(files).filter(({ subdirectory }) => subdirectory === "files");
  const isCopied = ({ name }: CopiedFile): boolean =>
    copied.some(
      (reference) => reference.name.includes("/") && name.endsWith(`/${reference.name.split("/").slice(-2).join("/")}`),
    );

  return changed.filter(isCopied).map(({ name, path = name }) => ({
    file: project.shown(path),
    line: project.suspects.inLines(path)[0]?.line ?? 1,
    reason: "this file seems to hold a secret, and is copied unrendered",
    instead: "If it is a secret, move the file to files/ and import again.",
    entry: { key: "--not-secret", value: project.shown(path) },
  }));
}

const TEMPORARY_PATH = /^\/(var\/)?tmp\//;
const WRITING_MODULE = /(^|\.)(get_url|uri|unarchive|git|copy|template|command|shell|make)$/;

/**
 * Returns the reads of the controller's own files. What a task for localhost writes is none, because that task is an
 * obstacle itself, and with `allow.on_node` leaves its file on the node.
 */
export function controllerFiles(
  outside: readonly FileReference[],
  files: readonly CopiedFile[],
  places: SourcePlaces,
): readonly BridgeObstacle[] {
  const writers = outside.length === 0 ? [] : roleTasks(files).filter(writesOnController);
  const isWritten = ({ name }: FileReference): boolean =>
    writers.some(({ args }) => TEMPORARY_PATH.test(name) || name.startsWith(String(args.dest)));

  return outside
    .filter((reference) => !isWritten(reference))
    .flatMap(({ name, from }) => {
      // A variable may supply the directory, and then only the end of the path is written in the file.
      const within = files.filter((file) => file.name === from);
      const start = name.replace(/\/?\s*\{\{.*/s, "") || name;
      const found = places.ofText([start, `}}/${baseName(name)}`], within);
      const instead = "Put the file into the project, or its content into a variable, and import again.";
      return found.map((place) => obstacleAt(place, `it reads ${name} on the controller`, instead));
    });
}

function writesOnController(task: PlacedTask): boolean {
  return WRITING_MODULE.test(task.module) && whyNotOnNode(task) === null;
}
