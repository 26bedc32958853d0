import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { AnsibleSource } from "../ansible-source.ts";
import { ansibleYamlValue, parseAnsibleYaml } from "../inventory/ansible-yaml.ts";
import { isEncrypted } from "../inventory/inventory.ts";
import { withVaultNames } from "../inventory/vault-names.ts";
import { findSuspectedSecretLine } from "../suspected-secrets.ts";
import { type ImportNote, type SourcePlace, type TranslationObstacle, untranslatable } from "./findings.ts";
import { splitAtOutputTags } from "./jinja-tags.ts";
import { SecretNames } from "./secrets.ts";
import type { FleetSystems } from "./systems.ts";
import { ansibleMap, containsJinja, escapePattern, parentDirectoryOf } from "./values.ts";

export interface FoundFile {
  /** The file's name as a task would refer to it. */
  readonly name: string;
  readonly path: string;
}

/** Gives cached access to the files of an Ansible project, and collects the import's notes about them. */
export class AnsibleProject {
  readonly source: AnsibleSource;
  readonly systems: FleetSystems;
  readonly secrets = new SecretNames();
  readonly notes = new Map<string, ImportNote>();
  /** True if some files are encrypted, in which case a variable that seems undefined may be defined there. */
  hasVaultFiles = false;
  readonly #documents = new Map<string, TemplateValue>();
  readonly #variables = new Map<string, TemplateValueMap>();
  readonly #ownModules = new Map<string, readonly string[]>();
  readonly #texts = new Map<string, string>();
  readonly #suspectedLines = new Map<string, number | null>();
  readonly #places = new Map<unknown, SourcePlace>();

  constructor(source: AnsibleSource, systems: FleetSystems) {
    this.systems = systems;
    this.source = source;
  }

  /** The value of `ansible_managed`, as a template. Ansible formats it first, which also halves doubled braces. */
  get managedNotice(): string {
    const notice = this.source.settings.get("ansible_managed") ?? "Ansible managed";
    const formatted: Readonly<Record<string, string>> = { "{{": "{", "}}": "}", "{file}": "{{ template_path }}" };
    return notice.replace(/\{\{|\}\}|\{file\}/g, (part) => formatted[part] ?? part);
  }

  /** True if the project has plugins that may define any variable. */
  get hasVariablePlugins(): boolean {
    const { settings, root } = this.source;
    return (
      settings.has("vars_plugins") ||
      settings.has("vars_plugins_enabled") ||
      this.source.kind(`${root}/vars_plugins`) !== null
    );
  }

  shown(path: string): string {
    return path.startsWith(`${this.source.root}/`) ? path.slice(this.source.root.length + 1) : path;
  }

  placeOf(map: TemplateValue): SourcePlace {
    return this.#places.get(map) ?? { file: "", line: 1 };
  }

  note({ file, line }: SourcePlace, { reason, instead }: TranslationObstacle): void {
    this.notes.set(`${file} ${line} ${reason}`, { file, line, reason, instead });
  }

  text(path: string): string {
    return cached(this.#texts, path, () => new TextDecoder().decode(this.source.read(path)));
  }

  /** Returns the first line of a file that seems to contain a secret, or null if there is none. */
  suspectedLine(path: string): number | null {
    return cached(this.#suspectedLines, path, () => findSuspectedSecretLine(this.text(path)));
  }

  document(path: string): TemplateValue {
    return cached(this.#documents, path, () => {
      const file = this.shown(path);
      const text = withVaultNames(file, this.text(path), this.source.readVault);
      if (isEncrypted(text)) {
        this.hasVaultFiles = true;
        this.note(
          { file, line: 1 },
          {
            reason: "this file is encrypted, and was not read",
            instead:
              "If it holds variables, import with --vault-password-file, or the defaults that it overrides still apply.",
          },
        );
        return null;
      }

      const parsed = parseAnsibleYaml(text);
      if ("line" in parsed)
        untranslatable(`${file}:${parsed.line} is not valid YAML`, "Fix the file and import again.");
      return ansibleYamlValue(parsed.root, (map, offset) =>
        this.#places.set(map, { file, line: parsed.lineAt(offset) }),
      );
    });
  }

  /** Reads the variables of a file or directory, replacing secrets with references. */
  variables(path: string | undefined): TemplateValueMap {
    if (path === undefined) return {};
    return cached(this.#variables, path, () =>
      this.source.kind(path) === "file"
        ? this.secrets.mask(ansibleMap(this.document(path)), this.shown(path))
        : ansibleMap(
            this.source
              .list(path)
              .filter((name) => /\.(ya?ml|json)$|^[^.]+$/.test(name))
              .map((name) => this.variables(`${path}/${name}`)),
          ),
    );
  }

  /** Returns the variables defined inline in a play or task, replacing secrets with references. */
  inlineVariables(variables: TemplateValue | undefined, { file, line }: SourcePlace): TemplateValueMap {
    return this.secrets.mask(ansibleMap(variables), `${file}:${line}`);
  }

  find(directories: readonly string[], name: string): string | undefined {
    return directories
      .map((directory) => this.source.resolve(directory, name))
      .find((path) => this.source.kind(path) !== null);
  }

  /** Finds a file of a role, such as `tasks/main`, trying each extension that Ansible accepts. */
  roleFile(role: string, name: string): string | undefined {
    return [".yml", ".yaml", ".json", ""]
      .map((extension) => `${role}/${name}${extension}`)
      .find((path) => this.source.kind(path) !== null);
  }

  /** Returns whether a role or playbook directory has its own module or action of this name, which Ansible prefers. */
  overridesModule(directories: readonly string[], module: string): boolean {
    return [...directories, this.source.root].some((directory) =>
      cached(this.#ownModules, directory, () =>
        ["library", "action_plugins", ...(this.source.settings.get("library")?.split(":") ?? [])]
          .flatMap((name) => this.source.list(this.source.resolve(directory, name)))
          .map((file) => baseName(file).replace(/\.\w+$/, "")),
      ).includes(module),
    );
  }

  findRole(name: string, playbookDirectory: string, from: string | null): string {
    const directories = [
      `${playbookDirectory}/roles`,
      ...this.source.rolePaths,
      ...(from === null ? [] : [parentDirectoryOf(from)]),
      playbookDirectory,
    ];

    const found =
      this.find(directories, name) ??
      untranslatable(
        `the role ${name} was not found`,
        "Install it with ansible-galaxy, or pass --roles-path, and import again.",
      );

    // The roles beside a playbook are often a link to the project's, and one role must not be imported under two paths.
    const usual = this.find(this.source.rolePaths, name);
    return usual !== undefined && this.source.isSame(found, usual) ? usual : found;
  }

  /** Returns the files that a name containing variables could match, from the first directory that has any. */
  candidates(directories: readonly string[], name: string): readonly FoundFile[] {
    if (!containsJinja(name)) return [this.find(directories, name) ?? []].flat().map((path) => ({ name, path }));

    const fixed = splitAtOutputTags(name).filter((_part, index) => index % 2 === 0);
    const prefix = (fixed[0] ?? "").replace(/[^/]*$/, "");
    const pattern = new RegExp(`^${fixed.map(escapePattern).join(".*")}$`);

    // Without a fixed directory, a wider search would match unrelated files.
    for (const directory of prefix === "" ? directories.slice(0, 1) : directories) {
      const names = this.source
        .list(this.source.resolve(directory, prefix))
        .map((file) => prefix + file)
        .filter((file) => pattern.test(file));
      if (names.length > 0) return names.map((file) => ({ name: file, path: this.source.resolve(directory, file) }));
    }
    return [];
  }
}
