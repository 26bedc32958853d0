import { Template } from "../../../templates/jinja/template.ts";
import { TemplateError } from "../../../templates/jinja/template-error.ts";
import { isList, isMap, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { InventoryHost } from "../inventory/groups.ts";
import { type SourcePlace, tryTranslate, Untranslatable, untranslatable } from "./findings.ts";
import { matchHosts } from "./host-pattern.ts";
import type { AnsibleProject } from "./project.ts";
import { conditionsOf, TASK_KEYWORDS } from "./task.ts";
import {
  ansibleList,
  ansibleMap,
  baseName,
  containsJinja,
  isSameJson,
  OUTPUT_TAG,
  parentDirectoryOf,
  slugify,
} from "./values.ts";

/** One use of an Ansible role in a play, with its parameters. */
export interface RoleUse {
  readonly directory: string;
  readonly parameters: TemplateValueMap;
  /** The task keywords applied to the role, such as `when` and `become_user`. */
  readonly keywords: TemplateValueMap;
}

export interface Play extends SourcePlace {
  readonly name: string;
  readonly directory: string;
  readonly pattern: string;
  /** The playbook that was named on the command line. */
  readonly playbook: string;
  readonly hosts: readonly InventoryHost[];
  /** The variables from the play's `vars` and `vars_files`. */
  readonly variables: TemplateValueMap;
  /** The entries of `vars_files` whose names depend on the host. */
  readonly computedFiles: readonly string[];
  /** The play's roles and their dependencies, in execution order. */
  readonly roles: readonly RoleUse[];
  readonly written: TemplateValueMap;
}

/** Substitutes each `{{ … }}` that can be evaluated with the given values, and leaves the others unchanged. */
export function substituteKnownVariables(text: string, values: TemplateValueMap): string {
  return text.replace(OUTPUT_TAG, (tag) => {
    try {
      const result = new Template({ text: tag, file: "" }, { keepsType: false }).render(values);
      return "value" in result ? String(result.value) : tag;
    } catch (error) {
      if (error instanceof TemplateError) return tag;
      throw error;
    }
  });
}

/** Returns a role's dependencies followed by the role itself. A role that cannot be read is reported at `place`. */
export function resolveRoleDependencies(
  project: AnsibleProject,
  written: TemplateValue,
  playbookDirectory: string,
  place: SourcePlace,
  parents: readonly RoleUse[] = [],
): readonly RoleUse[] {
  const uses = tryTranslate(() => {
    const { role, name, ...keys } = isMap(written) ? written : ({ role: written } as TemplateValueMap);
    const parent = parents.at(-1);
    const directory = project.findRole(String(role ?? name), playbookDirectory, parent?.directory ?? null);
    if (parents.some((one) => one.directory === directory))
      untranslatable(`the role ${baseName(directory)} depends on itself`, "Remove the cycle.");
    const parameters = Object.fromEntries(Object.entries(keys).filter(([key]) => !TASK_KEYWORDS.has(key)));
    const use = {
      directory,
      parameters: {
        ...parent?.parameters,
        ...project.inlineVariables([ansibleMap(keys.vars), parameters], project.placeOf(written)),
      },
      keywords: {
        ...parent?.keywords,
        ...keys,
        vars: null,
        when: [...conditionsOf(parent?.keywords.when), ...conditionsOf(keys.when)],
      },
    };
    const [meta] = ["meta", "defaults", "vars", "handlers", "tasks"].map((part) => {
      const path = project.roleFile(directory, `${part}/main`);
      return path === undefined || project.source.kind(path) !== "file" ? null : project.document(path);
    });
    if (project.source.list(directory).length === 0)
      untranslatable(`the role ${baseName(directory)} is empty`, "Check out its submodule and import again.");
    const dependencies = ansibleList(ansibleMap(meta).dependencies);
    return [
      ...dependencies.flatMap((one) =>
        resolveRoleDependencies(project, one, playbookDirectory, project.placeOf(meta ?? null), [...parents, use]),
      ),
      use,
    ];
  });
  if (!(uses instanceof Untranslatable)) return uses;
  project.note(place, uses);
  return [];
}

/** Reads Ansible playbooks, following `import_playbook`. */
export class PlaybookReader {
  readonly #project: AnsibleProject;
  readonly #hosts: readonly InventoryHost[];
  readonly #extraVariables: TemplateValueMap;
  readonly #seen = new Set<string>();

  constructor(project: AnsibleProject, hosts: readonly InventoryHost[], extraVariables: TemplateValueMap) {
    this.#project = project;
    this.#hosts = hosts;
    this.#extraVariables = extraVariables;
  }

  read(path: string, outer: TemplateValueMap = {}, chain: readonly string[] = []): readonly Play[] {
    const key = JSON.stringify([path, ansibleMap(outer.vars), ansibleList(outer.when)]);
    if (this.#seen.has(key) || chain.includes(path)) return [];
    this.#seen.add(key);
    const project = this.#project;
    return this.#noting({ file: project.shown(path), line: 1 }, () => {
      const document = project.source.kind(path) === "file" ? project.document(path) : null;
      if (!isList(document))
        untranslatable("this file is missing, or is not a list of plays", "Name a playbook, or a role with --role.");
      return document.filter(isMap).flatMap((play) => {
        const place = project.placeOf(play);
        const vars = { ...project.inlineVariables(play.vars, place), ...ansibleMap(outer.vars) };
        const written = { ...play, vars, when: [...conditionsOf(outer.when), ...conditionsOf(play.when)] };
        const imported = play.import_playbook ?? play["ansible.builtin.import_playbook"] ?? play.include;
        if (imported === undefined) return this.#noting(place, () => [this.#play(written, place, path, chain[0])]);
        return this.read(project.source.resolve(parentDirectoryOf(path), String(imported)), written, [...chain, path]);
      });
    });
  }

  /** Creates a synthetic play without hosts, for a role that is imported on its own. */
  forRole(directory: string): Play {
    const { root } = this.#project.source;
    return this.#play(
      { hosts: "", roles: [directory] },
      { file: this.#project.shown(directory), line: 1 },
      `${root}/role`,
    );
  }

  #play(written: TemplateValueMap, place: SourcePlace, path: string, playbook = path): Play {
    if (written.hosts === undefined)
      untranslatable("this is not a play, because it has no hosts", "Name a playbook, or a role with --role.");
    const project = this.#project;
    const directory = parentDirectoryOf(path);
    const known = { playbook_dir: directory, ...ansibleMap(written.vars), ...this.#extraVariables };
    const pattern = substituteKnownVariables(ansibleList(written.hosts).join(","), known);
    const hosts = this.#noting(place, () => {
      const found = matchHosts(pattern, this.#hosts);
      return found.length > 0 || pattern === ""
        ? found
        : untranslatable(`no node matches ${pattern}`, "Add the play's roles to a node or a group.");
    });
    const fileNames = ansibleList(written.vars_files).map((names) =>
      ansibleList(names).map((name) => substituteKnownVariables(String(name), known)),
    );
    const files = fileNames
      .filter((names) => !containsJinja(names))
      .flatMap((names) =>
        this.#noting(place, () => {
          const [found] = names.flatMap((name) => project.find([`${directory}/vars`, directory], name) ?? []);
          return [
            project.variables(
              found ??
                untranslatable(
                  `the variable file ${names.join(", ")} was not found`,
                  "Add its variables to the play's group.",
                ),
            ),
          ];
        }),
      );
    if (written.serial !== undefined)
      project.note(place, {
        reason: "serial is not imported",
        instead: "Rollouts start with a canary; set the waves under rollout.",
      });
    const roles = ansibleList(written.roles).flatMap((role) =>
      resolveRoleDependencies(project, role, directory, place),
    );
    return {
      ...place,
      name: slugify(`${baseName(path).replace(/\.ya?ml$/, "")} ${pattern}`),
      directory,
      pattern,
      playbook,
      hosts,
      variables: ansibleMap([ansibleMap(written.vars), ...files]),
      computedFiles: fileNames.filter(containsJinja).flatMap((names) => names.toReversed()),
      roles: roles.filter((use, index) => index === roles.findIndex((other) => isSameUse(use, other))),
      written,
    };
  }

  #noting<Item>(place: SourcePlace, read: () => readonly Item[]): readonly Item[] {
    const result = tryTranslate(read);
    if (!(result instanceof Untranslatable)) return result;
    this.#project.note(place, result);
    return [];
  }
}

function isSameUse(one: RoleUse, other: RoleUse): boolean {
  return (
    one.directory === other.directory &&
    isSameJson(one.parameters, other.parameters) &&
    isSameJson(one.keywords.when, other.keywords.when)
  );
}
