import type { TaskFinding } from "../../../resources/ansible-role/review-tasks.ts";
import type { SourcePlace } from "../playbooks/findings.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

/** Finds where something in the copy of a role is written in the Ansible project. */
export class SourcePlaces {
  readonly #project: AnsibleProject;
  readonly #occurrence: RoleOccurrence;
  readonly #files: readonly CopiedFile[];

  constructor(project: AnsibleProject, occurrence: RoleOccurrence, files: readonly CopiedFile[]) {
    this.#project = project;
    this.#occurrence = occurrence;
    this.#files = files;
  }

  /** A generated file repeats tasks of the play, which are found by their names. */
  ofTask({ file, line, name }: Pick<TaskFinding, "file" | "line" | "name">): SourcePlace {
    const path = this.#files.find((copy) => copy.name === file)?.path;
    if (path !== undefined) return { file: this.#project.shown(path), line };

    const { play, section, handlers } = this.#occurrence;
    const tasks = [...section.steps, ...handlers].map(({ task }) => task);
    const same = tasks.filter((task) => (task.name.trim() || task.module) === name);
    const { file: original, line: first } = same.find((task) => task.file === play.file) ?? same[0] ?? play;
    return { file: original, line: first };
  }

  /** Returns the lines with a text or any of its spellings, in the copied files, or else the first in the play or its variables. */
  ofText(text: string | readonly string[], within: readonly CopiedFile[] = this.#files): readonly SourcePlace[] {
    const { play } = this.#occurrence;
    const linesIn = (paths: readonly string[]): readonly SourcePlace[] =>
      [text].flat().flatMap((spelling) => this.#project.linesWith(spelling, paths));

    const inCopies = linesIn(within.flatMap(({ path }) => path ?? []));
    return inCopies.length > 0 ? inCopies : [linesIn(this.#otherFiles)[0] ?? { file: play.file, line: play.line }];
  }

  /** Returns where a variable with this Jinja is defined. */
  ofVariable(name: string, code: string, within: readonly CopiedFile[]): SourcePlace {
    const project = this.#project;
    const { play } = this.#occurrence;
    const paths = within.length > 0 ? within.flatMap(({ path }) => path ?? []) : this.#otherFiles;

    const withCode = project.linesWith(code.split("\n")[0] ?? "", paths);
    const named = project.linesWith(`${name}:`, paths);
    const both = withCode.find(({ file, line }) => named.some((other) => other.file === file && other.line === line));
    return both ?? withCode[0] ?? named[0] ?? { file: play.file, line: play.line };
  }

  get #otherFiles(): readonly string[] {
    return [this.#project.pathOf(this.#occurrence.play.file), ...this.#project.variableFiles];
  }
}
