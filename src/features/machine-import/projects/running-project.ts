import { compareText } from "../../../kit/compare-text.ts";
import type { ComposeOrigin, FoundContainer } from "../../../model/node/workloads.ts";

/** A Compose project with a running container. It was last started with these files. */
export interface RunningProject extends Omit<ComposeOrigin, "project" | "service"> {
  readonly name: string;
  readonly containers: readonly FoundContainer[];
}

/** Groups containers, of which the newest come first, by their projects. */
export function findRunningProjects(containers: readonly FoundContainer[]): readonly RunningProject[] {
  const projects = [...Map.groupBy(containers, ({ origin }) => origin?.project).values()].flatMap((own) => {
    const origin = own.find(isRunning)?.origin ?? null;
    if (origin === null) return [];
    const { project: name, directory, files, variableFile } = origin;
    return { name, directory, files, variableFile, containers: own };
  });
  return projects.sort((a, b) => compareText(a.name, b.name));
}

export function isRunning({ status }: FoundContainer): boolean {
  return status === "running" || status === "restarting";
}
