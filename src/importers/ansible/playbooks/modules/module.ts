import { quote } from "../../../../shell/text.ts";
import { isList, type Value, type ValueMap } from "../../../../templates/jinja/value.ts";
import type { EarlierTasks } from "../earlier-tasks.ts";
import { type Obstacle, untranslatable } from "../findings.ts";
import { fillIn } from "../plays.ts";
import type { ShippedFiles } from "../shipped-files.ts";
import type { TaskScope } from "../task-scope.ts";
import { ansibleList, expressionOf, filtered, isAnsibleTrue, isComputed } from "../values.ts";

/** The keys of a resource to write into a role manifest. Undefined values are omitted. */
export type Fields = Record<string, Value | undefined>;

/** Translates a task of one Ansible module into resources. An empty result means that the task is not needed. */
export type Module = (args: ModuleArguments) => readonly Fields[];

export type Modules = Readonly<Record<string, Module>>;

interface TaskContext {
  readonly scope: TaskScope;
  readonly files: ShippedFiles;
  readonly earlier: EarlierTasks;
  /** The untranslated name of the user who runs the task, or undefined for root. */
  readonly user: Value | undefined;
  /** The loop variable with each value that it is known to take. */
  readonly iterations: readonly ValueMap[];
}

/** The arguments of a task, translated when they are read. An argument that the module does not read stops the translation. */
export class ModuleArguments {
  readonly files: ShippedFiles;
  /** The user who runs the task, or undefined for root. */
  readonly user: Value | undefined;
  /** The primary group of the user who runs the task. */
  readonly group: Value | undefined;
  readonly earlier: EarlierTasks;
  /** The ways in which the translation behaves differently from the task. */
  readonly caveats: Obstacle[] = [];
  readonly #written: ValueMap;
  readonly #scope: TaskScope;
  readonly #iterations: readonly ValueMap[];
  readonly #unread: Set<string>;

  constructor(written: ValueMap, { scope, files, earlier, user, iterations }: TaskContext) {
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

  /** Marks boolean arguments as handled if they have the given values. */
  allow(switches: Readonly<Record<string, boolean>>): void {
    for (const [name, value] of Object.entries(switches))
      if (!isComputed(this.#written[name]) && isAnsibleTrue(this.#written[name]) === value) this.ignore(name);
  }

  /** The untranslated value of an argument or one of its aliases. */
  raw(...names: readonly string[]): Value | undefined {
    this.ignore(...names);
    return names.map((name) => this.#written[name] ?? undefined).find((value) => value !== undefined);
  }

  value(...names: readonly string[]): Value | undefined {
    const value = this.raw(...names);
    return value === undefined ? undefined : this.#scope.value(value);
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
      : this.#iterations.map((one) => this.#scope.settled(fillIn(text, one)));
  }

  everyPath(...names: readonly string[]): readonly string[] {
    return this.everyText(...names).map((path) => path.replace(/\/+(?=\/|$)/g, ""));
  }

  /** Returns an argument's value, or `fallback` if it is missing or evaluates to `omit`. */
  valueOr(fallback: Value, ...names: readonly string[]): Value {
    const value = this.value(...names) ?? fallback;
    if (!mayBeOmitted(value)) return value;
    const plain = /^\{\{\s*([\w.]+)\s*\|\s*(?:default|d)\(none\)\s*\}\}$/.exec(String(value))?.[1];
    if (plain !== undefined) return `{{ ${plain} | default(${expressionOf(fallback)}) }}`;
    return `{{ ${expressionOf(fallback)} if ${expressionOf(value)} is none else ${expressionOf(value)} }}`;
  }

  text(...names: readonly string[]): string {
    const value = this.value(...names);
    if (value === undefined || typeof value === "object")
      untranslatable(`${names[0]} is missing, or is not plain text`, "Write the resource by hand.");
    return String(value);
  }

  path(...names: readonly string[]): string {
    const path = this.text(...names);
    if (!/^[/{]/.test(path)) untranslatable(`the path ${path} is relative`, "Write the absolute path.");
    const settled = this.settled(...names) ?? "";
    if (/\/\/|.\/$/.test(settled) && !/\/\/|\/$/.test(path)) return filtered(path, "regex_replace('/+(?=/|$)', '')");
    return path.replace(/\/+(?=\/)|(?<=.)\/$/g, "");
  }

  /**
   * Returns an argument as a list. The argument may be a list, comma-separated text, or an expression that yields
   * either.
   */
  list(...names: readonly string[]): Value | undefined {
    const value = this.value(...names);
    if (value === undefined || (isList(value) && !value.some((item) => /^\{\{[^}]*\}\}$/.test(String(item)))))
      return value;
    if (isComputed(value)) {
      if (this.possibleValues(...names).some((one) => typeof one === "string" && !isComputed(one) && one.includes(",")))
        return filtered([value], "flatten | join(',') | split(',') | map('trim') | select | list");
      const flat = this.#scope.flatList(ansibleList(this.raw(...names)));
      if (flat !== undefined) return this.#scope.value(flat);
      const flattened = `${expressionOf(ansibleList(value))} | flatten`;
      // Preserve `none`, because an omitted list leaves the current state alone while an empty list clears it.
      return /\bnone\b/.test(String(value))
        ? `{{ none if ${expressionOf(value)} is none else ${flattened} }}`
        : `{{ ${flattened} }}`;
    }
    return String(value)
      .split(",")
      .map((item) => item.trim())
      .filter((item) => item !== "");
  }

  flag(...names: readonly string[]): Value | undefined {
    const value = this.value(...names);
    return value === undefined || isComputed(value) ? value : isAnsibleTrue(value);
  }

  possibleValues(...names: readonly string[]): readonly Value[] {
    return this.#scope.possibleValues(this.raw(...names) ?? null);
  }

  /**
   * Returns a boolean argument that must be known at import time. The task is untranslatable if it depends on a
   * variable.
   */
  isOn(name: string, fallback = false): boolean {
    const value = this.settled(name) ?? fallback;
    return !isComputed(value)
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
        isComputed(value) ? "Write one resource for each case, with when." : undefined,
      )
    );
  }

  /** Returns the `state` argument, or undefined if it is the default, `present`. */
  presence(): Value | undefined {
    const state = this.value("state");
    return state === "present" ? undefined : state;
  }

  caveat(reason: string, instead: string): void {
    this.caveats.push({ reason, instead });
  }
}

/** Returns whether an expression may evaluate to Ansible's `omit`, which is translated to `none`. */
export function mayBeOmitted(value: Value | undefined): boolean {
  return isComputed(value) && /\bnone\b/.test(String(value));
}

/**
 * Formats command-line options, each with a leading space. `true` gives a bare flag, and `false` or undefined omits the
 * option.
 */
export function shellOptions(options: Fields): string {
  const words = Object.entries(options).map(([flag, value]) => {
    if (value === undefined || value === false) return "";
    if (value === true) return ` ${flag}`;
    if (!mayBeOmitted(value)) return ` ${flag} ${shellWord(value)}`;
    return `{{ '' if ${expressionOf(value)} is none else ' ${flag} ' ~ (${expressionOf(value)} | quote) }}`;
  });
  return words.join("");
}

export function shellWord(value: Value): string {
  if (isList(value)) return value.map(shellWord).join(" ");
  if (isComputed(value)) return filtered(value, "quote");
  return /^[\w@%+=:,./-]+$/.test(String(value)) ? String(value) : quote(String(value));
}

/** A template tag that builds a shell command and quotes each interpolated value. A list gives one word per item. */
export function sh(parts: TemplateStringsArray, ...values: readonly Value[]): string {
  return parts.map((part, index) => (index === 0 ? part : shellWord(values[index - 1] ?? "") + part)).join("");
}

export function checkedCommand(run: string, unless: string, user?: Value): Fields {
  return { type: "command", run, unless, user };
}
