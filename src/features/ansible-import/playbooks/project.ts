import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import { mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import type { AnsibleSource } from "../ansible-source.ts";
import { ansibleYamlValue, parseAnsibleYaml } from "../inventory/ansible-yaml.ts";
import { type InventoryFile, isEncrypted, VAULTED_VALUE } from "../inventory/inventory.ts";
import { describeStructuredNames, withVaultNames } from "../inventory/vault-names.ts";
import { type Collection, collectionOf, collectionRolePath } from "./collections.ts";
import { type ImportNote, type SourcePlace, type TranslationObstacle, untranslatable } from "./findings.ts";
import { splitAtOutputTags } from "./jinja-tags.ts";
import { type FilePart, SecretSearch } from "./secret-search.ts";
import { type FoundSecret, replaceSecrets, SecretNames } from "./secrets.ts";
import type { FleetSystems } from "./systems.ts";
import { ansibleList, ansibleMap, containsJinja, escapePattern, parentDirectoryOf } from "./values.ts";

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
  readonly suspects: SecretSearch;
  /** The names of the roles that were not found. */
  readonly missingRoles = new Set<string>();
  readonly notes = new Map<string, ImportNote>();
  /** True if some files are encrypted, in which case a variable that seems undefined may be defined there. */
  hasVaultFiles = false;
  readonly #inventory: ReadonlyMap<string, string>;
  readonly #documents = new Map<string, TemplateValue>();
  readonly #variables = new Map<string, TemplateValueMap>();
  readonly #ownModules = new Map<string, readonly string[]>();
  readonly #texts = new Map<string, string>();
  readonly #places = new Map<unknown, SourcePlace>();

  constructor(
    source: AnsibleSource,
    systems: FleetSystems,
    notSecret: readonly FilePart[],
    inventory: Iterable<InventoryFile>,
  ) {
    this.systems = systems;
    this.source = source;

    // An inventory may be outside the project.
    this.#inventory = new Map([...inventory].map(({ path, text }) => [source.resolve(".", path), text]));
    this.suspects = new SecretSearch((path) => this.#searchedText(path), notSecret);
    for (const [path, text] of this.#inventory) this.#noteStructuredSecrets(this.shown(path), text);
  }

  #noteStructuredSecrets(file: string, text: string): void {
    const names = describeStructuredNames(text);
    if (names.length === 0) return;
    this.note(
      { file, line: 1 },
      {
        reason: `each variable of this file becomes one secret, which is text, also ${names.join(", ")}`,
        instead:
          "Where the import wrote the secret_ref of such a variable, write the value out, with a secret_ref for each secret part.",
      },
    );
  }

  #searchedText(path: string): string {
    return this.source.kind(path) === "file" ? this.text(path) : (this.#inventory.get(path) ?? "");
  }

  /** The paths of the inventory's files, and of the variable files that have been read. */
  get variableFiles(): readonly string[] {
    return [...this.#inventory.keys(), ...this.#variables.keys()];
  }

  /** Returns the lines of these files that contain a text, other than comments and as part of a longer word. */
  linesWith(text: string, paths: readonly string[]): readonly SourcePlace[] {
    const whole = escapePattern(text).replace(/^(?=\w)|(?<=\w)$/g, "\\b");
    const pattern = new RegExp(`^(?!\\s*#).*${whole}`);
    return paths
      .filter((path) => this.#searchedText(path).includes(text))
      .flatMap((path) =>
        this.#searchedText(path)
          .split("\n")
          .flatMap((line, index) => (pattern.test(line) ? { file: this.shown(path), line: index + 1 } : [])),
      );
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

  /** Returns the path of a file that `shown` has spelled. */
  pathOf(file: string): string {
    return this.source.resolve(this.source.root, file);
  }

  placeOf(map: TemplateValue): SourcePlace {
    return this.#places.get(map) ?? { file: "", line: 1 };
  }

  placeOfSetting(name: string): SourcePlace {
    const lines = this.#searchedText(this.pathOf("ansible.cfg")).split("\n");
    return { file: "ansible.cfg", line: lines.findLastIndex((line) => line.split(/[\s=:]/)[0] === name) + 1 || 1 };
  }

  note({ file, line }: SourcePlace, { reason, instead }: TranslationObstacle): void {
    this.notes.set(`${file} ${line} ${reason}`, { file, line, reason, instead });
  }

  text(path: string): string {
    return cached(this.#texts, path, () => new TextDecoder().decode(this.source.read(path)));
  }

  /** Spells places as `--not-secret` takes them. */
  shownParts(parts: readonly FilePart[]): readonly string[] {
    return [...new Set(parts.map(({ path, line }) => this.shown(path) + (line === null ? "" : `:${line}`)))];
  }

  /** Returns the unsettled places of a suspected value that is written at `place`, or in one of the `others` files. */
  placesOfSecret(
    { name, value }: FoundSecret,
    place: SourcePlace,
    others: readonly string[] = [],
  ): readonly FilePart[] {
    const [path = "", ...paths] = [place.file, ...others].map((file) => this.pathOf(file));
    return this.suspects.ofValue(name, String(value), [...new Set([path, ...paths])], { path, line: place.line });
  }

  /** Replaces the secrets in variables with references. `place` is where they are written, if that is in a file. */
  withoutSecrets(
    variables: TemplateValueMap,
    source: string,
    place: SourcePlace | null,
    prefix = "",
  ): TemplateValueMap {
    const replace = (secret: FoundSecret): TemplateValue => {
      const canBeSettled = place !== null && place.file !== "" && secret.value !== VAULTED_VALUE;
      const parts = canBeSettled ? this.placesOfSecret(secret, place) : [];
      if (canBeSettled && parts.length === 0) return secret.value;

      const { path } = secret;
      return this.secrets.reference(prefix + path.join("_"), `${path.join(".")} in ${source}`, this.shownParts(parts));
    };
    return mapValues(variables, (value, name) => replaceSecrets(value, [name], replace));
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

      this.#noteStructuredSecrets(file, text);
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
        ? this.withoutSecrets(ansibleMap(this.document(path)), this.shown(path), { file: path, line: 1 })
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
    return this.withoutSecrets(ansibleMap(variables), `${file}:${line}`, { file, line });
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
    const collection = collectionOf(directories[0] ?? "");
    if (collection !== null && this.collectionHasModule(collection, module)) return true;

    return [...directories, this.source.root].some((directory) =>
      cached(this.#ownModules, directory, () =>
        ["library", "action_plugins", ...(this.source.settings.get("library")?.split(":") ?? [])]
          .flatMap((name) => this.source.list(this.source.resolve(directory, name)))
          .map((file) => baseName(file).replace(/\.\w+$/, "")),
      ).includes(module),
    );
  }

  /** Returns whether a collection has a module of this short name, which its own roles prefer. */
  collectionHasModule({ directory }: Collection, module: string): boolean {
    return ["modules", "action"].some((kind) => this.source.kind(`${directory}/plugins/${kind}/${module}.py`) !== null);
  }

  /** Returns the directory of a role such as `acme.base.motd`, if its collection is installed. */
  findCollectionRole(fullName: string): string | undefined {
    const path = collectionRolePath(fullName);
    return path === null ? undefined : this.find(this.source.collectionPaths, path);
  }

  /** `from` is the directory of the role that names it, and `collections` the value of that keyword. */
  findRole(name: string, playbookDirectory: string, from: string | null, collections: TemplateValue = []): string {
    const searched = [collectionOf(from ?? "")?.name ?? [], ansibleList(collections).map(String)].flat();
    const [ofCollection] = [name, ...searched.map((collection) => `${collection}.${name}`)].flatMap(
      (fullName) => this.findCollectionRole(fullName) ?? [],
    );
    if (ofCollection !== undefined) return ofCollection;

    const directories = [
      `${playbookDirectory}/roles`,
      ...this.source.rolePaths,
      ...(from === null ? [] : [parentDirectoryOf(from)]),
      playbookDirectory,
    ];

    const found = this.find(directories, name);
    if (found === undefined) {
      this.missingRoles.add(name);
      untranslatable(
        `the role ${name} was not found`,
        collectionRolePath(name) === null
          ? "Install it with ansible-galaxy, or pass --roles-path, and import again."
          : "Install its collection with ansible-galaxy, or pass the directory that holds ansible_collections as --roles-path, and import again.",
      );
    }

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
