import { isTemplateName } from "../../../desired/roles/written-keys.ts";
import { baseName } from "../../../kit/paths.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { isEncrypted } from "../inventory/inventory.ts";
import { untranslatable } from "./findings.ts";
import type { AnsibleProject, FoundFile } from "./project.ts";
import { templateLocalNames } from "./rewrite-names.ts";
import type { FilePart } from "./secret-search.ts";
import { ifNoSecret } from "./secrets.ts";
import type { TaskScope } from "./task-scope.ts";
import { availableName, containsJinja, isSameJson, parentDirectoryOf } from "./values.ts";

/** A translated template, or a file of the project that is copied as it is. */
export type ShippedSource = { readonly text: string } | { readonly path: string };

const INCLUDE = /(\{%[-+]?\s*(?:include|import|from|extends)\s*["'])([^"']+)(?=["']\s*[-+%\w])/g;

/** Finds the files that one task copies or renders, and gives them their names below the role's `files/`. */
export class TaskFiles {
  readonly files = new Map<string, ShippedSource>();
  /** The paths of the templates that the task names. */
  readonly templates = new Set<string>();
  readonly #project: AnsibleProject;
  readonly #directories: readonly string[];
  readonly #scope: TaskScope;
  readonly #ofRole: Map<string, ShippedSource>;

  constructor(
    project: AnsibleProject,
    directories: readonly string[],
    scope: TaskScope,
    ofRole: Map<string, ShippedSource>,
  ) {
    this.#project = project;
    this.#directories = directories;
    this.#scope = scope;
    this.#ofRole = ofRole;
  }

  find(name: string, kind: "files" | "templates"): readonly FoundFile[] {
    const found = this.#project.candidates(
      this.#directories.flatMap((directory) => [`${directory}/${kind}`, directory]),
      name,
    );
    if (kind === "templates" && !containsJinja(name)) for (const { path } of found) this.templates.add(path);
    return found;
  }

  isDirectory(name: string): boolean {
    return this.find(name, "files").some(({ path }) => this.#project.source.kind(path) === "directory");
  }

  /** Adds a file, directory or template to the role, and returns the resource keys that refer to it. */
  ship(
    name: string,
    kind: "files" | "templates",
    isPrivate = false,
  ): Readonly<Record<string, TemplateValue | undefined>> {
    const found = this.find(name, kind);
    const { path } =
      found[0] ??
      untranslatable(`${name} is not a file of the project`, "Put it below the role's files/ and name it with source.");

    const template = kind === "templates" || undefined;
    const read = (file: string): ShippedSource =>
      template ? this.#template(file, this.#scope.forTemplate(name, file), [], []) : this.#checked(file);
    const { source } = this.#project;
    if (source.kind(path) === "directory") {
      for (const file of source.list(path)) this.#addExactly(`${storedName(name)}/${file}`, read(`${path}/${file}`));
      return { source: storedName(name), template: literalIfNamedSo([storedName(name)]) };
    }

    if (containsJinja(name)) {
      for (const file of found) this.#addExactly(storedName(file.name), read(file.path));
      return {
        source: this.#scope.text(storedName(name)),
        template: template ?? literalIfNamedSo(found.map((file) => file.name)),
      };
    }

    const text = this.#project.text(path);
    const isBareWord = isPrivate && /^\S+\s*$|\0/.test(text);
    const suspected = [...(isBareWord ? this.#project.suspects.asWhole(path) : []), ...this.#suspectedIn(path)];
    if ((isEncrypted(text) || suspected.length > 0) && !(template && containsJinja(text)))
      return this.#secretContent(path, isEncrypted(text) ? [] : suspected);

    return {
      source: this.#add(storedName(name), read(path)),
      template: template ?? literalIfNamedSo([name]),
    };
  }

  #secretContent(path: string, suspected: readonly FilePart[]): Readonly<Record<string, TemplateValue>> {
    const source = `the content of ${this.#project.shown(path)}`;
    const secret = this.#project.secrets.reference(baseName(path), source, this.#project.shownParts(suspected));
    // `rollcall secret set` drops the final newline of a single line.
    if (!/^[^\r\n]*\n$/.test(this.#project.text(path))) return { content: secret };
    const variable = this.#scope.variableFor(`secret_${baseName(path).replace(/\W+/g, "_")}`, secret);
    return { content: `{{ ${variable} }}\n`, template: true };
  }

  #suspectedIn(path: string): readonly FilePart[] {
    const { suspects } = this.#project;
    const whole = suspects.byFileName(path);
    return whole.length > 0 || this.#project.text(path).includes("\0") ? whole : suspects.inLines(path);
  }

  #checked(path: string): ShippedSource {
    const isVaulted = isEncrypted(this.#project.text(path));
    const suspected = isVaulted ? [] : this.#suspectedIn(path);
    if (isVaulted || suspected.length > 0)
      untranslatable(
        `${this.#project.shown(path)}:${suspected[0]?.line ?? 1} looks like a secret`,
        `Move the value into a variable with a secret_ref. ${ifNoSecret(this.#project.shownParts(suspected))}`.trim(),
      );
    return { path };
  }

  #template(path: string, scope: TaskScope, outerNames: readonly string[], chain: readonly string[]): ShippedSource {
    if (chain.includes(path) || this.#project.source.kind(path) !== "file")
      untranslatable(`${this.#project.shown(path)} cannot be included`, "Name a file that does not include itself.");
    this.#checked(path);

    const written =
      decodeUtf8(this.#project.source.read(path)) ??
      untranslatable(`${this.#project.shown(path)} is not UTF-8`, "Convert it, or ship it without template.");
    const locals = [...outerNames, ...templateLocalNames(written)];

    const text = scope.text(written, locals).replace(INCLUDE, (whole, start: string, name: string) => {
      const part = this.find(name, "templates")[0]?.path ?? this.#project.find([parentDirectoryOf(path)], name);
      return part === undefined
        ? whole
        : start + this.#add(storedName(name), this.#template(part, scope, locals, [...chain, path]));
    });
    return { text };
  }

  #add(name: string, content: ShippedSource): string {
    const chosen = availableName(name, (candidate) => isSameJson(this.#ofRole.get(candidate) ?? content, content), ".");
    this.#ofRole.set(chosen, content);
    this.files.set(chosen, content);
    return chosen;
  }

  #addExactly(name: string, content: ShippedSource): void {
    if (this.#add(name, content) !== name)
      untranslatable(`two different files would be called ${name}`, "Ship them under different names.");
  }
}

/** Returns the `template` key of a source that Ansible copies, whatever its name says. */
function literalIfNamedSo(names: readonly string[]): false | undefined {
  return names.some(isTemplateName) ? false : undefined;
}

function storedName(name: string): string {
  const relative = name.replace(/\/+$/, "").replace(/^\/.*\/(files|templates)\/|^\/[^{]*\//, "");
  return (
    relative
      .split("/")
      .filter((part) => !/^\.{0,2}$/.test(part))
      .join("/")
      .replace(/^(files|templates)\//, "") || "tree"
  );
}
