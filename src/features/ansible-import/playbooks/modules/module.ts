import { quote } from "../../../../shell/text.ts";
import { isList, type TemplateValue, type TemplateValueMap } from "../../../../templates/jinja/value.ts";
import type { EarlierTasks } from "../earlier-tasks.ts";
import { type TranslationObstacle, untranslatable } from "../findings.ts";
import { maskJinjaTags, wholeExpression } from "../jinja-tags.ts";
import { substituteLoopItem } from "../plays.ts";
import { type PossibleResults, withBooleanAsText, withVisibleOmission } from "../possible-results.ts";
import type { TaskFiles } from "../shipped-files.ts";
import type { TaskScope } from "../task-scope.ts";
import { ansibleList, containsJinja, isAnsibleTrue, toJinjaExpression, withJinjaFilters } from "../values.ts";

/** The keys of a resource to write into a role manifest. Undefined values are omitted. */
export type ImportedResourceFields = Record<string, TemplateValue | undefined>;

/** Translates a task of one Ansible module into resources. An empty result means that the task is not needed. */
export type ModuleTranslator = (args: ModuleArguments) => readonly ImportedResourceFields[];

export type ModuleTranslators = Readonly<Record<string, ModuleTranslator>>;

interface TaskContext {
  readonly scope: TaskScope;
  readonly files: TaskFiles;
  readonly earlier: EarlierTasks;
  /** The untranslated name of the user who runs the task, or undefined for root. */
  readonly user: TemplateValue | undefined;
  /** The loop variable with each value that it is known to take. */
  readonly iterations: readonly TemplateValueMap[];
  readonly results: PossibleResults;
}

/** The arguments of a task, translated when they are read. An argument that the module does not read stops the translation. */
export class ModuleArguments {
  readonly files: TaskFiles;
  /** The user who runs the task, or undefined for root. */
  readonly user: TemplateValue | undefined;
  /** The primary group of the user who runs the task. */
  readonly group: TemplateValue | undefined;
  readonly earlier: EarlierTasks;
  /** The ways in which the translation behaves differently from the task. */
  readonly caveats: TranslationObstacle[] = [];
  #written: TemplateValueMap;
  readonly #scope: TaskScope;
  readonly #iterations: readonly TemplateValueMap[];
  readonly #results: PossibleResults;
  readonly #unread: Set<string>;

  constructor(written: TemplateValueMap, { scope, files, earlier, user, iterations, results }: TaskContext) {
    this.#results = results;
    this.#written = written;
    this.#scope = scope;
    this.files = files;
    this.earlier = earlier;
    this.#iterations = iterations;
    this.user = user && scope.value(user);

    const name = scope.settled(String(user ?? ""));
    const group = earlier.groups.get(name) ?? name;
    this.group = group === name ? this.user : group;
    this.#unread = new Set(Object.keys(written).filter((name) => written[name] !== null));
  }

  get unread(): readonly string[] {
    return [...this.#unread];
  }

  /** Marks arguments as handled because they do not affect the resulting state. */
  ignore(...names: readonly string[]): void {
    for (const name of names) this.#unread.delete(name);
  }

  /** Removes an argument that has been translated, so that later reads do not see it. */
  remove(name: string): void {
    this.ignore(name);
    this.#written = { ...this.#written, [name]: null };
  }

  /** Marks boolean arguments as handled if they have the given values. */
  allow(switches: Readonly<Record<string, boolean>>): void {
    for (const [name, value] of Object.entries(switches))
      if (!containsJinja(this.#written[name]) && isAnsibleTrue(this.#written[name]) === value) this.ignore(name);
  }

  /** The untranslated value of an argument or one of its aliases. */
  raw(...names: readonly string[]): TemplateValue | undefined {
    this.ignore(...names);
    return names.map((name) => this.#written[name] ?? undefined).find((value) => value !== undefined);
  }

  value(...names: readonly string[]): TemplateValue | undefined {
    const written = this.raw(...names);
    if (written === undefined) return undefined;
    const value = this.#scope.value(written);
    return mayBeOmitted(value) ? value : withVisibleOmission(value, this.#results.of(written));
  }

  /** Returns an argument that the module declares as a string. */
  valueAsText(...names: readonly string[]): TemplateValue | undefined {
    const value = this.value(...names);
    return value === undefined ? undefined : withBooleanAsText(value, this.possibleResults(...names));
  }

  /** Returns an optional argument that the module declares as a string. */
  textOr(fallback: string, ...names: readonly string[]): TemplateValue {
    return withBooleanAsText(this.valueOr(fallback, ...names), this.possibleResults(...names));
  }

  /** Returns an argument that is a fixed list of strings. */
  words(name: string): readonly TemplateValue[] {
    return ansibleList(this.raw(name)).map((entry) =>
      withBooleanAsText(this.#scope.value(entry), this.#results.of(entry)),
    );
  }

  possibleResults(...names: readonly string[]): readonly TemplateValue[] {
    const written = this.raw(...names);
    return written === undefined ? [] : this.#results.of(written);
  }

  /** Returns the texts that variables may bring into an argument, without their Jinja tags. */
  insertedTexts(...names: readonly string[]): readonly string[] {
    const parts = this.#results.partsOf(this.raw(...names) ?? null).flat();
    return parts.flatMap((part) => (typeof part === "string" ? maskJinjaTags(part).masked : []));
  }

  /**
   * Returns an argument's untranslated text with constant variables substituted, for choosing which resources to write.
   */
  settled(...names: readonly string[]): string | undefined {
    const value = this.raw(...names);
    return value === undefined ? undefined : this.#scope.settled(String(value));
  }

  /** Returns an argument's text for each known loop iteration, with constant variables substituted. */
  everyText(...names: readonly string[]): readonly string[] {
    const text = this.settled(...names) ?? "";
    return this.#iterations.length === 0
      ? [text]
      : this.#iterations.map((map) => this.#scope.settled(substituteLoopItem(text, map)));
  }

  everyPath(...names: readonly string[]): readonly string[] {
    return this.everyText(...names).map((path) => path.replace(/\/+(?=\/|$)/g, ""));
  }

  /** Returns an argument's value, or `fallback` if it is missing or evaluates to `omit`. */
  valueOr(fallback: TemplateValue, ...names: readonly string[]): TemplateValue {
    const value = this.value(...names) ?? fallback;
    if (!mayBeOmitted(value)) return value;
    const plain = /^\{\{\s*([\w.]+)\s*\|\s*(?:default|d)\(none\)\s*\}\}$/.exec(String(value))?.[1];
    if (plain !== undefined) return `{{ ${plain} | default(${toJinjaExpression(fallback)}) }}`;
    return `{{ ${toJinjaExpression(fallback)} if ${toJinjaExpression(value)} is none else ${toJinjaExpression(value)} }}`;
  }

  text(...names: readonly string[]): string {
    const value = this.valueAsText(...names);
    if (value === undefined || typeof value === "object")
      untranslatable(`${names[0]} is missing, or is not plain text`, "Write the resource by hand.");
    return String(value);
  }

  path(...names: readonly string[]): string {
    const path = this.text(...names);
    if (!/^[/{]/.test(path)) untranslatable(`the path ${path} is relative`, "Write the absolute path.");
    const settled = this.settled(...names) ?? "";
    if (/\/\/|.\/$/.test(settled) && !/\/\/|\/$/.test(path))
      return withJinjaFilters(path, "regex_replace('/+(?=/|$)', '')");
    return path.replace(/\/+(?=\/)|(?<=.)\/$/g, "");
  }

  /**
   * Returns an argument as a list. The argument may be a list, comma-separated text, or an expression that yields
   * either.
   */
  list(...names: readonly string[]): TemplateValue | undefined {
    const value = this.value(...names);
    if (value === undefined || (isList(value) && !value.some((item) => wholeExpression(item) !== undefined)))
      return value;
    if (containsJinja(value)) {
      if (
        this.possibleValues(...names).some(
          (value) => typeof value === "string" && !containsJinja(value) && value.includes(","),
        )
      )
        return withJinjaFilters([value], "flatten | join(',') | split(',') | map('trim') | select | list");

      const flat = this.#scope.flatList(ansibleList(this.raw(...names)));
      if (flat !== undefined) return this.#scope.value(flat);

      const flattened = `${toJinjaExpression(ansibleList(value))} | flatten`;
      // Preserve `none`, because an omitted list leaves the current state alone while an empty list clears it.
      return /\bnone\b/.test(String(value))
        ? `{{ none if ${toJinjaExpression(value)} is none else ${flattened} }}`
        : `{{ ${flattened} }}`;
    }

    return String(value)
      .split(",")
      .map((item) => item.trim())
      .filter((item) => item !== "");
  }

  flag(...names: readonly string[]): TemplateValue | undefined {
    const value = this.value(...names);
    return value === undefined || containsJinja(value) ? value : isAnsibleTrue(value);
  }

  possibleValues(...names: readonly string[]): readonly TemplateValue[] {
    return this.#scope.possibleValues(this.raw(...names) ?? null);
  }

  /**
   * Returns a boolean argument that must be known at import time. The task is untranslatable if it depends on a
   * variable.
   */
  isOn(name: string, fallback = false): boolean {
    const value = this.settled(name) ?? fallback;
    return !containsJinja(value)
      ? isAnsibleTrue(value)
      : untranslatable(`${name} depends on a variable`, "Write one resource for each case, with when.");
  }

  /** Returns an argument that must be one of `words`. The first word is the default. */
  choice<const Word extends string>(name: string, words: readonly Word[]): Word {
    const value = this.settled(name) ?? words[0];
    return (
      words.find((word) => word === value) ??
      untranslatable(
        `${name}: ${String(value)} has no equivalent`,
        containsJinja(value) ? "Write one resource for each case, with when." : undefined,
      )
    );
  }

  /** Returns the `state` argument, or undefined if it is the default, `present`. */
  presence(): TemplateValue | undefined {
    const state = this.value("state");
    return state === "present" ? undefined : state;
  }

  condition(text: string): string {
    return this.#scope.condition({ text });
  }

  caveat(reason: string, instead: string): void {
    this.caveats.push({ reason, instead });
  }
}

/** Returns whether an expression may evaluate to Ansible's `omit`, which is translated to `none`. */
export function mayBeOmitted(value: TemplateValue | undefined): boolean {
  return containsJinja(value) && /\bnone\b/.test(String(value));
}

/**
 * Formats command-line options, each with a leading space. `true` gives a bare flag, and `false` or undefined omits the
 * option.
 */
export function shellOptions(options: ImportedResourceFields): string {
  const words = Object.entries(options).map(([flag, value]) => {
    if (value === undefined || value === false) return "";
    if (value === true) return ` ${flag}`;
    if (!mayBeOmitted(value)) return ` ${flag} ${shellWord(value)}`;
    return `{{ '' if ${toJinjaExpression(value)} is none else ' ${flag} ' ~ (${toJinjaExpression(value)} | quote) }}`;
  });
  return words.join("");
}

export function shellWord(value: TemplateValue): string {
  if (isList(value)) return value.map(shellWord).join(" ");
  if (containsJinja(value)) return withJinjaFilters(value, "quote");
  return /^[\w@%+=:,./-]+$/.test(String(value)) ? String(value) : quote(String(value));
}

/** A template tag that builds a shell command and quotes each interpolated value. A list gives one word per item. */
export function sh(parts: TemplateStringsArray, ...values: readonly TemplateValue[]): string {
  return parts.map((part, index) => (index === 0 ? part : shellWord(values[index - 1] ?? "") + part)).join("");
}

export function guardedCommandResource(run: string, unless: string, user?: TemplateValue): ImportedResourceFields {
  return { type: "command", run, unless, user };
}

/** Returns a shell check that a path exists. As for Ansible's `creates` and `removes`, a broken link counts. */
export function existenceCheck(path: TemplateValue): string {
  return sh`{ test -e ${path} || test -L ${path}; }`;
}
