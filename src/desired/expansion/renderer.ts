import { addToGroup } from "../../kit/add-to-group.ts";
import { cached, ObjectIdRegistry } from "../../kit/cached.ts";
import { decodeUtf8 } from "../../kit/text.ts";
import type { FileContent } from "../../model/file-content.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { TemplateGlobals } from "../../templates/jinja/engine.ts";
import { MAX_TEMPLATE_OUTPUT } from "../../templates/jinja/functions/signature.ts";
import { ambiguousTexts } from "../../templates/jinja/misread-text.ts";
import type { TemplateReview, TemplateSource } from "../../templates/jinja/template.ts";
import { Template } from "../../templates/jinja/template.ts";
import { limitError, syntaxError, TemplateError } from "../../templates/jinja/template-error.ts";
import type { TemplateValue, TemplateValueMap } from "../../templates/jinja/value.ts";
import { isList } from "../../templates/jinja/value.ts";
import { roleFilesDirectory } from "../layout.ts";

/** Compiles each template once, and renders it once for each distinct set of the values that it reads. */
export class TemplateRenderer {
  readonly #files: DesiredFiles;
  readonly #nodesOf: (selectors: readonly string[]) => TemplateValue;
  readonly #templates = new Map<string, Template | TemplateError>();
  /** The templates of file contents, by role. */
  readonly #contents = new Map<string, Template[]>();
  readonly #results = new Map<string, TemplateValue>();
  /** Templates that exceeded a limit. They are not rendered again for other nodes. */
  readonly #runaways = new Map<Template, TemplateError>();
  readonly #identities = new ObjectIdRegistry();
  readonly #shared = new Map<string, TemplateValue>();
  readonly #reviews = new Map<string, TemplateReview>();
  readonly #decimals = new Map<Template, Set<TemplateValue>>();
  #nodeLists: TemplateValueMap = {};

  constructor(files: DesiredFiles, nodesOf: (selectors: readonly string[]) => TemplateValue) {
    this.#files = files;
    this.#nodesOf = nodesOf;
  }

  /** Returns the paths of a role's files that were compiled as templates or included by a template. */
  filesUsedBy(role: string): readonly string[] {
    return (this.#contents.get(role) ?? []).flatMap(({ files }) => files);
  }

  /** Compiles a YAML string as a template whose result keeps its type. */
  value(text: string): Template {
    return this.#compiled(`value ${text}`, () => new Template({ text, file: "" }, { keepsType: true }));
  }

  /**
   * Compiles a file's content as a template, which may include other files of the role. `file` is empty for inline
   * content.
   */
  content(content: FileContent, file: string, role: string): Template {
    const load = (name: string, from: string): TemplateSource | undefined => {
      const paths = [from.replace(/[^/]*$/, ""), roleFilesDirectory(role)]
        .filter((directory) => directory !== "")
        .map((directory) => directory + name.replace(/^\.\//, ""));
      const [found] = paths.flatMap((path) => {
        const part = path.includes("/../") ? undefined : this.#files.read(path);
        return part === undefined ? [] : templateSource(part, path);
      });
      return found;
    };
    return this.#compiled(`content ${role} ${file} ${content.sha256}`, () => {
      const template = new Template(templateSource(content, file), { keepsType: false, load });
      addToGroup(this.#contents, role, template);
      return template;
    });
  }

  #compiled(key: string, compile: () => Template): Template {
    const template = cached(this.#templates, key, () => {
      try {
        return compile();
      } catch (error) {
        if (error instanceof TemplateError) return error;
        throw error;
      }
    });
    if (template instanceof TemplateError) throw template;
    return template;
  }

  /**
   * Interns a list or map: collections with equal members become one object, so that renderings can be cached by
   * identity.
   */
  shared<Collection extends TemplateValueMap | readonly TemplateValue[]>(collection: Collection): Collection {
    const key = this.#identities.keyOf([isList(collection), ...Object.entries(collection).flat()]);
    return cached(this.#shared, key, () => collection) as Collection;
  }

  render(template: Template, values: TemplateGlobals): TemplateValue {
    const runaway = this.#runaways.get(template);
    if (runaway !== undefined) throw runaway;

    try {
      return cached(this.#results, this.#identities.keyOf([template, ...Object.values(values)]), () =>
        this.#render(template, values),
      );
    } catch (error) {
      if (error instanceof TemplateError && error.code === "template-limit") this.#runaways.set(template, error);
      throw error;
    }
  }

  /** Finds what a template misreads when it is rendered with `values`. */
  review(template: Template, values: TemplateGlobals): TemplateReview {
    const inputs = "nodes" in values ? [...Object.values(values), this.#nodeLists] : Object.values(values);
    const mayMisread = template.multiplies || inputs.some((value) => ambiguousTexts(value).length > 0);
    if (!mayMisread) return { misreadings: [], last: [] };
    return cached(this.#reviews, this.#identities.keyOf([template, ...Object.values(values)]), () =>
      template.review({ ...values, _nodes: this.#nodeLists }),
    );
  }

  /** Returns the template of a YAML string if it has been compiled without an error. */
  renderedValue(text: string): Template | undefined {
    const template = this.#templates.get(`value ${text}`);
    return template instanceof Template ? template : undefined;
  }

  /** Returns whether a template has computed a decimal number and returned it as `text`. */
  gaveDecimal(template: Template, text: string): boolean {
    return this.#decimals.get(template)?.has(text) ?? false;
  }

  #render(template: Template, values: TemplateGlobals): TemplateValue {
    for (let round = 0; round < MAX_NODE_LISTS; round++) {
      let isDecimal = false;
      const rendering = template.render({ ...values, _nodes: this.#nodeLists }, () => {
        isDecimal = true;
      });
      if (isDecimal && "value" in rendering) cached(this.#decimals, template, () => new Set()).add(rendering.value);
      if ("value" in rendering) return rendering.value;
      const nodes = this.#nodesOf(rendering.selectors);
      this.#nodeLists = { ...this.#nodeLists, [JSON.stringify(rendering.selectors)]: nodes };
    }
    throw limitError(`asks for more than ${MAX_NODE_LISTS} lists of nodes`);
  }
}

const MAX_NODE_LISTS = 200;

export function templateSource(content: FileContent, file: string): TemplateSource {
  if (content.size > MAX_TEMPLATE_OUTPUT) throw limitError("is larger than 4 MiB");
  const text = decodeUtf8(content.bytes());
  if (text !== undefined) return { text, file };
  throw syntaxError("a template must be UTF-8 text", { file, line: 1 }, "Save it as UTF-8, or write template: false.");
}
