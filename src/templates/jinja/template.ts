import { sha256Hex } from "../../kit/digest.ts";
import {
  type CallObserver,
  type EngineResult,
  runTemplateProgram,
  type TemplateGlobals,
  type TemplateProgram,
} from "./engine.ts";
import { MAX_TEMPLATE_OUTPUT } from "./functions/signature.ts";
import { guardAgainstSecret, reportAmbiguousOperands } from "./guards.ts";
import { findMisreadings, type Misreading } from "./misread-text.ts";
import { rewriteJinjaSource } from "./rewrite.ts";
import { assertIntactSecrets, containsSecret } from "./secret-marks.ts";
import { limitError, syntaxError, TemplateError, type TemplatePlace } from "./template-error.ts";

export interface TemplateSource {
  readonly text: string;
  /** The template's path in the repository, or an empty string for a YAML value. */
  readonly file: string;
}

export interface TemplateOptions {
  /** If true, a template that is a single `{{ … }}` returns its list, map, number or boolean instead of text. */
  readonly keepsType: boolean;
  /** Finds a file that the file `from` includes. */
  load?(name: string, from: string): TemplateSource | undefined;
}

export interface PlacedMisreading extends Misreading {
  readonly place: TemplatePlace | undefined;
  /** A digest of the operation and its operands. */
  readonly key: string;
}

export interface TemplateReview {
  readonly misreadings: readonly PlacedMisreading[];
  /** The misreadings of the last operation, which explain the error if the rendering fails. */
  readonly last: readonly PlacedMisreading[];
}

/** `secrets` adds guards against reading a secret, and `review` reports the operands of operations. */
type ProgramKind = "plain" | "secrets" | "review";

const ENGINE_FUNCTIONS = new Set(["range", "dict", "namespace"]);

/**
 * The digests of the programs that the engine has already parsed successfully, since one command loads several desired
 * states.
 */
const validPrograms = new Set<string>();

export function hasJinja(text: string): boolean {
  return /\{[{%]|(?<!\$)\{#/.test(text);
}

/** A Jinja2 template with Ansible's settings. The constructor and `render` throw `TemplateError`. */
export class Template {
  /**
   * The variable paths that any branch reads, such as `["a", "b"]` for `a.b`. This includes variables that the
   * template sets itself.
   */
  readonly reads: readonly (readonly string[])[];
  /** The paths of the template and of the files that it includes. */
  readonly files: readonly string[];
  /** Whether it has a `*`, which can misread any text of digits, and not only the ambiguous ones. */
  readonly multiplies: boolean;
  readonly #finalBreaks: number;
  readonly #program: TemplateProgram;
  readonly #compile: (kind: ProgramKind) => TemplateProgram;
  #programForReview: TemplateProgram | undefined;
  #programForSecrets: TemplateProgram | undefined;

  constructor(source: TemplateSource, options: TemplateOptions) {
    const reads: string[][] = [];
    const operations = new Set<string>();
    this.#program = compile(source, options, reads, "plain", operations);
    this.multiplies = operations.has("*");
    this.#compile = (kind) => compile(source, options, [], kind);
    this.reads = [...new Map(reads.map((path) => [path.join("\0"), path])).values()];
    this.files = [...this.#program.sources.values()].map(({ file }) => file);
    this.#finalBreaks = finalBreaks(source.text.replaceAll("\r", ""));
    const [id = ""] = this.#program.sources.keys();
    if (!validPrograms.has(id)) runTemplateProgram(this.#program, null);
    validPrograms.add(id);
  }

  /** `onDecimal` is called if the whole result is a decimal number, which is returned as text. */
  render(values: TemplateGlobals, onDecimal?: () => void): EngineResult {
    const hasSecrets = Object.values(values).some((value) => value !== undefined && containsSecret(value));
    if (hasSecrets) this.#programForSecrets ??= this.#compile("secrets");

    const result = this.#run((hasSecrets && this.#programForSecrets) || this.#program, values, (name) => {
      if (name === "decimal") onDecimal?.();
    });
    if (!("value" in result)) return result;

    const text = typeof result.value === "string" ? result.value : JSON.stringify(result.value);
    if (text.length > MAX_TEMPLATE_OUTPUT) throw limitError("produces more than 4 MiB");

    if (hasSecrets) assertIntactSecrets(text);
    if (typeof result.value !== "string") return result;
    // Ansible ends the output with at least as many line breaks as the template has at its end.
    return { value: text + "\n".repeat(Math.max(0, this.#finalBreaks - finalBreaks(text))) };
  }

  /**
   * Finds the operations that misread text such as `1.5` or `null`. It runs a separate program, so that it can neither
   * change the result of `render` nor use up its limits.
   */
  review(values: TemplateGlobals): TemplateReview {
    const found = new Map<string, PlacedMisreading>();
    let last: readonly PlacedMisreading[] = [];
    try {
      this.#programForReview ??= this.#compile("review");
      this.#run(this.#programForReview, values, (name, args, named, place) => {
        last = findMisreadings(name, args, named).map((misreading) => ({
          ...misreading,
          place,
          key: sha256Hex(JSON.stringify([misreading, args.filter((arg) => typeof arg !== "object")])),
        }));
        for (const misreading of last) found.set(`${misreading.key} ${place?.file} ${place?.line}`, misreading);
      });
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
    }
    return { misreadings: [...found.values()], last };
  }

  #run(program: TemplateProgram, values: TemplateGlobals, observe: CallObserver): EngineResult {
    // The engine keeps its globals, so a name without a value is passed too, to be removed.
    const unset = this.reads.flatMap(([name = ""]) => (ENGINE_FUNCTIONS.has(name) ? [] : [[name, undefined]]));
    return runTemplateProgram(program, { ...Object.fromEntries(unset), ...values }, observe);
  }
}

function finalBreaks(text: string): number {
  let count = 0;
  while (text[text.length - count - 1] === "\n") count++;
  return count;
}

function compile(
  main: TemplateSource,
  { keepsType, load }: TemplateOptions,
  reads: string[][],
  kind: ProgramKind,
  operations?: Set<string>,
): TemplateProgram {
  const { text, ...settings } = withoutHeader(main);
  const parts = [{ ...main, text }];
  const include = (name: string, place: TemplatePlace): string => {
    const part = load?.(name, place.file);
    if (part === undefined)
      throw syntaxError(`there is no template ${name}`, place, "A template can include the files of its own role.");
    if (!parts.some(({ file }) => file === part.file)) parts.push(part);
    return `${PROGRAM_ID}_${parts.findIndex(({ file }) => file === part.file)}`;
  };

  const rewritten: { file: string; code: string }[] = [];
  for (const { file, text: written } of parts) {
    const source = written.replace(/\r\n?/g, "\n");
    const code = rewriteJinjaSource(source, {
      file,
      keepsType,
      reads,
      include,
      inspect: kind === "secrets" ? guardAgainstSecret : (value) => value,
      watch: (operation, args, result) => {
        operations?.add(operation);
        return kind === "review" ? reportAmbiguousOperands(operation, args, result) : result;
      },
    });
    rewritten.push({ file, code });
  }

  // The name has no extension, because one such as .html or .yaml would turn escaping on.
  const id = `t${sha256Hex(JSON.stringify([rewritten, settings])).slice(0, 24)}`;
  return {
    ...settings,
    onlyInserts: !/\{[{%]/.test(main.text.replace(INSERTED_VARIABLE, " ")) || isPlainCondition(main.text),
    sources: new Map(
      rewritten.map(({ file, code }, index) => [`${id}_${index}`, { file, code: code.replaceAll(PROGRAM_ID, id) }]),
    ),
  };
}

const INSERTED_VARIABLE = /\{\{ ?[\w.]{1,200} ?\}\}/g;

/** Returns whether a text is one short expression that only compares and selects values, and so cannot take long. */
function isPlainCondition(text: string): boolean {
  const code = text.length > 400 ? undefined : /^\{\{([^{}\\]*)\}\}$/.exec(text)?.[1];
  const rest = code?.replace(
    /'[^']*'|"[^"]*"|\| ?(default|d|bool|length)\b|\bis (not )?(defined|undefined|none)\b/g,
    " ,",
  );

  return (
    rest !== undefined &&
    /^[\w .,()[\]=!<>]*$/.test(rest) &&
    !/\bis\b|\b(?!(if|else|not|and|or|in)\b)\w+ *\(|[)\]] *\(/.test(rest)
  );
}

/** A placeholder for the program's name, which is a digest and so is known only after all parts are rewritten. */
const PROGRAM_ID = "\uE003program\uE003";

/**
 * Parses Ansible's `#jinja2: lstrip_blocks: True` header, and replaces it with a comment so that later lines keep their
 * numbers.
 */
function withoutHeader({
  text,
  file,
}: TemplateSource): Pick<TemplateProgram, "trimBlocks" | "lstripBlocks"> & { text: string } {
  const [header, list] = /^#jinja2:(.*)\r?\n/.exec(text) ?? [];
  const settings = { trimBlocks: true, lstripBlocks: false };
  if (header === undefined || list === undefined) return { ...settings, text };

  for (const setting of list.split(",")) {
    const [, name, value] = /^\s*(trim|lstrip)_blocks\s*:\s*(\S+)\s*$/.exec(setting) ?? [];
    if (name === undefined)
      throw syntaxError(
        `the setting ${setting.trim()} is not supported`,
        { file, line: 1 },
        "Only trim_blocks and lstrip_blocks can be set.",
      );
    settings[name === "trim" ? "trimBlocks" : "lstripBlocks"] = value !== "False";
  }
  return { ...settings, text: `${settings.trimBlocks ? "{##}\n" : "{#\n#}"}${text.slice(header.length)}` };
}
