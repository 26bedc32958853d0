import { baseName } from "../../../kit/paths.ts";
import { analyzeRole, roleTasks } from "../../../resources/ansible-role/analyze-role.ts";
import { shortModuleName } from "../../../resources/ansible-role/role-tasks.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { parentDirectoryOf } from "../playbooks/values.ts";
import { type CopiedRole, cannotBridge, copyRole, generatedYamlFile } from "./bridged-files.ts";
import type { EarlierAssignments } from "./earlier-assignments.ts";
import { attempt, type BridgeObstacle, obstacleAt } from "./obstacles.ts";
import { mayRead, type Reader, readerOfFile } from "./read-files.ts";
import type { RoleOccurrence } from "./role-occurrence.ts";
import { SourcePlaces } from "./source-places.ts";
import type { CopiedFile } from "./withheld-secrets.ts";

interface RunContext {
  readonly project: AnsibleProject;
  readonly occurrence: RoleOccurrence;
  readonly earlier: EarlierAssignments;
  /** The files of each role's directory that something outside that role reads. */
  readonly alsoRead: ReadonlyMap<string, readonly string[]>;
  /** Collects the roles that cannot be shipped. */
  readonly obstacles: BridgeObstacle[];
}

interface UsedRole extends CopiedRole {
  readonly directory: string;
  readonly withoutTasks: boolean;
}

/** The roles that a section needs. A dependency is imported as a role of its own, so its tasks are left out here. */
export class UsedRoles {
  readonly #copies = new Map<string, UsedRole>();
  readonly #context: RunContext;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** The directory of each role, by its name. */
  get directories(): ReadonlyMap<string, string> {
    return new Map([...this.#copies].map(([name, { directory }]) => [name, directory]));
  }

  get copies(): readonly UsedRole[] {
    return [...this.#copies.values()];
  }

  get files(): readonly CopiedFile[] {
    return this.copies.flatMap(({ files }) => files);
  }

  get unread(): readonly string[] {
    return this.copies.flatMap(({ directory, unread }) => unread.map((name) => `${directory}/${name}`));
  }

  /** Returns the files that were left out of a role, although one of the other `files` or `readers` may read them. */
  missedFiles(
    files: readonly CopiedFile[],
    readers: readonly Reader[],
  ): readonly { directory: string; name: string }[] {
    return this.copies.flatMap(({ directory, files: own, unread }) => {
      if (unread.length === 0) return [];
      const others = [...readers, ...files.filter((file) => !own.includes(file)).map(readerOfFile)];
      return unread
        .filter((name) => others.some((reader) => mayRead(reader, name)))
        .map((name) => ({ directory, name }));
    });
  }

  add(directory: string, withoutTasks: boolean): void {
    const { project, alsoRead } = this.#context;
    const name = baseName(directory);
    const known = this.#copies.get(name);
    if (known !== undefined && !project.source.isSame(known.directory, directory))
      cannotBridge(`it uses two roles that are both called ${name}`, "Rename one of them, and import again.");
    if (known !== undefined && (withoutTasks || !known.withoutTasks)) return;

    const copy = copyRole(project, { directory, withoutTasks, alsoRead: alsoRead.get(directory) ?? [] });
    const isTop = this.#copies.size === 0 || withoutTasks;

    // Ansible does not accept a role without any file.
    const files =
      copy.files.length > 0 ? copy.files : [generatedYamlFile(`${name}/meta/main.yml`, { dependencies: [] })];
    this.#copies.set(name, { ...copy, files, directory, withoutTasks });
    this.addUsedBy(files, directory, isTop);
  }

  addUsedBy(files: readonly CopiedFile[], from: string | null = null, hasOwnDependencies = false): void {
    const { project, occurrence, obstacles } = this.#context;
    const { play } = occurrence;
    const places = new SourcePlaces(project, occurrence, files);

    const includes = roleTasks(files).filter((task) => /^(include|import)_role$/.test(shortModuleName(task)));
    for (const task of includes.filter(({ args }) => String(args.name).includes("{")))
      obstacles.push(obstacleAt(places.ofTask(task), `it includes the role ${task.args.name}, whose name is computed`));

    for (const name of analyzeRole(files).roles) {
      const include = includes.find(({ args }) => args.name === name);
      const metaFiles = files.filter((file) => file.name.includes("/meta/"));
      const place = include === undefined ? places.ofText(name, metaFiles)[0] : places.ofTask(include);

      attempt(obstacles, place ?? play, () => {
        const directory = this.#find(name, files, from);
        const isImported =
          hasOwnDependencies && include === undefined && play.roles.some((use) => use.directory === directory);
        this.add(directory, isImported && !this.#setsVariables(directory));
      });
    }
  }

  #find(name: string, files: readonly CopiedFile[], from: string | null): string {
    const { project, occurrence } = this.#context;
    const { play } = occurrence;
    const [ofCollection] = files.flatMap(({ collectionRoles }) => collectionRoles?.get(name) ?? []);
    const directory = ofCollection ?? project.findRole(name, play.directory, from, play.written.collections);
    if (name !== baseName(directory))
      cannotBridge(
        `it names the role ${name} by its path`,
        `Add ${project.shown(parentDirectoryOf(directory))} to roles_path, use the name alone, and import again.`,
      );
    return directory;
  }

  /** The tasks of a dependency must run again if the role reads a result that only they can compute. */
  #setsVariables(directory: string): boolean {
    const { project, earlier } = this.#context;
    const tasks = project.source.list(`${directory}/tasks`).map((name) => project.text(`${directory}/tasks/${name}`));
    const read = earlier
      .readBy([analyzeRole(this.copies[0]?.files ?? []).expressions])
      .filter((name) => !earlier.canRepeat(name));

    return tasks.some(
      (text) =>
        /set_fact|register|include_vars/.test(text) &&
        read.some((name) => text.includes(name) || text.includes("include_vars")),
    );
  }
}
