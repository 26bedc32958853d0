import { secretReason } from "../../../model/secret/secret.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { composeMap } from "../../../resources/compose/project/compose-value.ts";
import type { Span } from "../../../resources/compose/project/dotenv.ts";
import { findSecretInLine } from "../secrets/secret-in-file.ts";
import { hasRandomWord, isHarmlessValue, isSensitiveName } from "./harmless-value.ts";
import type { Passage } from "./passages.ts";
import type { ProjectObstacle } from "./project-obstacle.ts";
import type { ReadProject, SourceFile } from "./read-project.ts";
import { findAllReferences, findReferences, MAX_NESTING, spansAround, type VariableReference } from "./references.ts";

/** A part of a file that must be encrypted. */
export interface SecretSpan extends Span {
  readonly name: string;
}

export interface ProjectSecrets {
  /** The names of the variables of `.env` that must be encrypted. */
  readonly variables: ReadonlySet<string>;
  /** The secrets of each source file, in order. */
  readonly spans: ReadonlyMap<string, readonly SecretSpan[]>;
  /** The values that no other imported file may contain. */
  readonly values: readonly string[];
  /** The names of passwords that equal a public word, such as the name of an image. */
  readonly guessable: readonly string[];
}

const MAX_SECRETS = 500;

/** Finds everything in a project that must not be committed as plain text. */
export function findSecrets(project: ReadProject): ProjectSecrets | ProjectObstacle {
  const { variables, sources } = project;
  const services = Object.keys(composeMap(project.value.services));
  const settings = [...sources.values()].flatMap(({ text, passages }) =>
    passages.flatMap((passage) => (passage.kind === "setting" ? { key: passage.name, text, passage: passage } : [])),
  );
  const needed = new Map(
    settings.flatMap(({ key, text, passage }) => findAllReferences(text, passage).map(({ name }) => [name, key])),
  );
  for (const name of variables.keys()) if (/^COMPOSE_(PROJECT_NAME|FILE|PROFILES)$/.test(name)) needed.set(name, name);
  const publicTexts = [
    ...settings.map(({ key, text, passage }) => [key, text.slice(passage.start, passage.end)] as const),
    ...[...variables].filter(([name]) => needed.has(name)),
  ];
  const exposed = publicTexts.find(([name, text]) => isCertainSecret(variables.has(name) ? name : "", text));
  if (exposed !== undefined) return exposedSecretObstacle(exposed[0], needed.get(exposed[0]) ?? exposed[0]);

  const own = [...variables].filter(([name, value]) => !needed.has(name) && !isHarmlessValue(name, value, services));
  const finders = [...sources].map(([path, file]) => [path, new SecretFinder(file, variables, services)] as const);
  const found = [...own, ...finders.flatMap(([, finder]) => finder.valuesOfVariables())];
  if (found.length > MAX_SECRETS) return TOO_MANY;
  const everyone = [project.running.directory, ...services, ...publicTexts.map(([, text]) => text)].join("\n");
  const distinct = found.filter(([name, value]) => isDistinct(name, value));
  const known = new Map(distinct.flatMap(([name, value]) => (everyone.includes(value) ? [] : [[value, name]])));
  const values = [...known.keys()];
  const repeating = [...variables].filter(
    ([name, value]) => !needed.has(name) && values.some((v) => value.includes(v)),
  );
  const spans = new Map(finders.map(([path, finder]) => [path, finder.spans(known)]));
  if ([...spans.values()].flat().length > MAX_SECRETS) return TOO_MANY;
  return {
    variables: new Set([...own, ...repeating].map(([name]) => name)),
    spans,
    values,
    guessable: [...new Set(distinct.flatMap(([name, value]) => (isSecretName(name) && !known.has(value) ? name : [])))],
  };
}

/** Returns whether a value is unlikely to occur elsewhere by chance. */
function isDistinct(name: string, value: string): boolean {
  if (hasRandomWord(value)) return true;
  return isSecretName(name) ? value.length >= 4 : value.length >= 8 && !value.includes("/");
}

/** A setting may name a file or a port after a secret, as in `${SECRETS_DIR}`. */
function isCertainSecret(name: string, value: string): boolean {
  return secretReason(name, value) !== null && !/^\.\.?\//.test(value) && !/:\$[{\w][^@]*@/.test(value);
}

function exposedSecretObstacle(name: string, key: string): ProjectObstacle {
  return {
    reason: "secret",
    detail: `${name} seems to be a secret, and plans must be able to read ${key}`,
    next: "Pass it under environment instead, or give the variable another name if it is none. Then import again.",
  };
}

const TOO_MANY: ProjectObstacle = {
  reason: "limit",
  detail: `it has more than ${MAX_SECRETS} values to encrypt`,
  next: "Remove the variables that it does not need. Then import again.",
};

/** Finds the secrets of one file. */
class SecretFinder {
  readonly #file: SourceFile;
  readonly #defined: ReadonlySet<string>;
  readonly #services: readonly string[];

  constructor(file: SourceFile, variables: ReadonlyMap<string, string>, services: readonly string[]) {
    this.#file = file;
    const own = file.kind === "variables" ? file.passages.map(({ name }) => name) : [];
    this.#defined = new Set([...variables.keys(), ...own]);
    this.#services = services;
  }

  /** Returns the names and values of the variables that are secrets by themselves. */
  valuesOfVariables(): readonly (readonly [string, string])[] {
    return this.#file.passages
      .flatMap((passage) => (passage.kind === "variable" ? this.#inVariable(passage, [passage.name]) : []))
      .map((span) => [span.name, this.#textOf(span)]);
  }

  /** `known` maps the values of secrets to their names, so that their copies are found as well. */
  spans(known: ReadonlyMap<string, string>): readonly SecretSpan[] {
    const all = this.#file.passages.flatMap((passage) => {
      if (passage.kind === "setting") return [];
      const copies = this.#copiesIn(passage, known);
      const own =
        passage.kind === "variable" ? this.#inVariable(passage, [passage.name]) : this.#inText(passage, copies);
      return [...own, ...copies];
    });

    const merged: SecretSpan[] = [];
    for (const span of all.sort((a, b) => a.start - b.start || b.end - a.end)) {
      const last = merged.at(-1);
      if (last === undefined || span.start >= last.end) merged.push(span);
      else if (span.end > last.end) merged[merged.length - 1] = { ...last, end: span.end };
    }
    return merged;
  }

  #textOf({ start, end }: Span): string {
    return this.#file.text.slice(start, end);
  }

  /** Compose reads the `$word` in `pass$word` as a variable, but its name is then a part of the password. */
  #referencesIn(passage: Passage): readonly VariableReference[] {
    const { text } = this.#file;
    const isMeant = ({ name, start }: VariableReference): boolean =>
      this.#defined.has(name) ||
      text[start + 1] === "{" ||
      (/^[A-Z_]+$/.test(name) && !/\w/.test(text[start - 1] ?? ""));
    return passage.isInterpolated ? findReferences(text, passage).filter(isMeant) : [];
  }

  /** References stay, so that a change of their variables still reaches the service. */
  #literalsIn(passage: Passage): readonly SecretSpan[] {
    const references = this.#referencesIn(passage);
    return spansAround(passage, references)
      .filter((span) => (references.length === 0 ? /\S/ : /[\p{L}\d]/u).test(this.#textOf(span)))
      .map(({ start, end }) => ({ start, end, name: passage.name }));
  }

  /** `names` are the variable's own, and those whose default the passage is. */
  #inVariable(passage: Passage, names: readonly string[]): readonly SecretSpan[] {
    if (names.length > MAX_NESTING) return [passage];

    const references = this.#referencesIn(passage);
    // A reference stands for a value that is judged where it is set.
    const outline = spansAround(passage, references)
      .map((span, index) => this.#textOf(span) + "1".repeat((references[index]?.end ?? span.end) - span.end))
      .join("");
    const [, before = "", password = ""] = URL_PASSWORD.exec(outline) ?? [];
    const rest = (password === "" ? outline : outline.replace(`:${password}@`, "@")).replace(/1{2,}/g, (ones) =>
      references.length === 0 ? ones : "1",
    );

    const start = passage.start + before.length;
    const secret = this.#isHarmless(names, rest, references.length > 0)
      ? { ...passage, start, end: start + password.length }
      : passage;
    return [...this.#literalsIn(secret), ...this.#inDefaults(passage, names)];
  }

  #isHarmless(names: readonly string[], value: string, hasReferences: boolean): boolean {
    const [sensitive] = names.filter(isSensitiveName);
    if (sensitive !== undefined) return isHarmlessValue(sensitive, value, this.#services);
    // What surrounds a reference in an address is a scheme or a path. As a secret it would be masked in every log.
    if (hasReferences && value.includes("/")) return !isSuspectedText(value);
    return names.some((name) => isHarmlessValue(name, value, this.#services));
  }

  #inDefaults(passage: Passage, names: readonly string[]): readonly SecretSpan[] {
    return this.#referencesIn(passage).flatMap(({ name, operator, operand }) =>
      /[-+]$/.test(operator) ? this.#inVariable({ ...passage, ...operand, name }, [...names, name]) : [],
    );
  }

  #inText(passage: Passage, copies: readonly Span[]): readonly SecretSpan[] {
    const lines = Array.from(this.#textOf(passage).matchAll(/\S.*/g), ({ 0: line, index }): Passage => {
      const start = passage.start + index;
      return { ...passage, start, end: start + line.trimEnd().length };
    });

    const suspected = lines.filter((line) => {
      const inLine = copies.filter(({ start, end }) => start >= line.start && end <= line.end);
      const rest = spansAround(line, inLine).map((span) => this.#textOf(span));
      return isSuspectedText(rest.join("$_").replaceAll("$$", "$"));
    });
    return [...suspected.flatMap((line) => this.#literalsIn(line)), ...this.#inDefaults(passage, [])];
  }

  #copiesIn(passage: Passage, known: ReadonlyMap<string, string>): readonly SecretSpan[] {
    const literals = this.#literalsIn(passage).map((span) => [span.start, this.#textOf(span)] as const);
    const copies: SecretSpan[] = [];
    for (const [offset, text] of literals)
      for (const [value, name] of known)
        for (const form of new Set([value, value.replaceAll("$", "$$$$")]))
          for (let at = text.indexOf(form); at !== -1; at = text.indexOf(form, at + form.length))
            copies.push({ start: offset + at, end: offset + at + form.length, name });
    return copies.sort((a, b) => a.start - b.start);
  }
}

const URL_PASSWORD = /^([a-z][\w+]*:\/\/[^\s:@/]*:)(\S+)@/;
const LOGIN_IN_ADDRESS = /:[^\s:@/$]{2,}@/;

function isSuspectedText(line: string): boolean {
  return LOGIN_IN_ADDRESS.test(line) || hasRandomWord(line) || findSecretInLine(line) !== null;
}
