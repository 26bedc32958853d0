import { isMap, isNode, isScalar, isSeq } from "yaml";
import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { ansibleYamlValue, parseAnsibleYaml } from "../inventory/ansible-yaml.ts";
import { isIcon, isPublicText } from "../public-texts.ts";
import { findSuspectedSecretLines } from "../suspected-secrets.ts";

/** A line of a file, or with `line: null` the whole file. */
export interface FilePart {
  readonly path: string;
  readonly line: number | null;
}

/** A text of a YAML file, from the line of its key to its last line. */
interface PlacedValue {
  readonly name: string;
  readonly text: string;
  readonly first: number;
  readonly last: number;
}

const KEY_FILE = /\.(key|p12|pfx|jks|keytab|kdbx)$|(^|\/)(id_[a-z0-9]+|\.?(netrc|pgpass|htpasswd))$/;

/**
 * Gives each suspicion of a secret its place, and drops those that the user has settled with `--not-secret`. A
 * settlement holds for its place alone, and never for the same text elsewhere.
 */
export class SecretSearch {
  readonly #textOf: (path: string) => string;
  readonly #settled: readonly FilePart[];
  readonly #used = new Set<FilePart>();
  readonly #lines = new Map<string, readonly number[]>();
  readonly #values = new Map<string, readonly PlacedValue[]>();

  constructor(textOf: (path: string) => string, settled: readonly FilePart[]) {
    this.#textOf = textOf;
    this.#settled = settled;
  }

  /** The settlements that have met no suspicion so far. */
  get unused(): readonly FilePart[] {
    return this.#settled.filter((part) => !this.#used.has(part));
  }

  /** Returns those of a file's lines that are not settled. */
  unsettled(path: string, lines: readonly number[]): readonly FilePart[] {
    return lines.filter((line) => !this.#isSettled(path, line, line)).map((line) => ({ path, line }));
  }

  /** Returns the lines of a file that seem to contain a secret. */
  inLines(path: string): readonly FilePart[] {
    return this.unsettled(path, this.#suspectedLines(path));
  }

  /** Returns the file if its name says that it is a secret as a whole. */
  byFileName(path: string): readonly FilePart[] {
    const text = this.#textOf(path);
    const isNamed = KEY_FILE.test(path) || (isSecretName(baseName(path)) && /^\S+\s*$/.test(text));
    const isBinary = /[\0\uFFFD]/.test(text);
    return isNamed && (isBinary || !/\{\{|PUBLIC KEY/.test(text)) ? this.asWhole(path) : [];
  }

  /** Returns a file that is suspected as a whole, unless its content is public or settled. */
  asWhole(path: string): readonly FilePart[] {
    const text = this.#textOf(path);
    if (isPublicText(text) || isIcon(path, text)) return [];

    const isOneLine = !text.trimEnd().includes("\n");
    const isSettled = this.#isSettled(path, 1, isOneLine ? 1 : 0);
    return isSettled ? [] : [{ path, line: null }];
  }

  /**
   * Returns the places of a suspected value with this key. It is in one of `paths`, or else derived from what is at
   * `near`.
   */
  ofValue(name: string, text: string, paths: readonly string[], near: FilePart): readonly FilePart[] {
    const isSame = (value: PlacedValue): boolean => value.name === name && value.text === text;
    const exact = paths.flatMap((path) =>
      this.#valuesOf(path).flatMap((value) => (isSame(value) ? { path, ...value } : [])),
    );
    // An INI file and the free form of a task have several settings in one line.
    const found = exact.length > 0 ? exact : paths.flatMap((path) => this.#linesWith(path, name, text));
    if (found.length === 0) return this.#isSettled(near.path, near.line ?? 1, near.line ?? 0) ? [] : [near];

    return found.flatMap(({ path, first, last }) => {
      const inside = this.#suspectedLines(path).filter((line) => first <= line && line <= last);
      if (inside.length > 0) return this.unsettled(path, inside);
      return this.#isSettled(path, first, last) ? [] : { path, line: first };
    });
  }

  /** A settlement of the whole file also counts if the range is empty. */
  #isSettled(path: string, first: number, last: number): boolean {
    const covers = ({ line }: FilePart): boolean => line === null || (first <= line && line <= last);
    const parts = this.#settled.filter((part) => part.path === path && covers(part));
    for (const part of parts) this.#used.add(part);
    return parts.length > 0;
  }

  #suspectedLines(path: string): readonly number[] {
    return cached(this.#lines, path, () => findSuspectedSecretLines(this.#textOf(path)));
  }

  #valuesOf(path: string): readonly PlacedValue[] {
    return cached(this.#values, path, () => {
      const parsed = parseAnsibleYaml(this.#textOf(path));
      return "line" in parsed ? [] : placedValues(parsed.root, "", null, parsed.lineAt);
    });
  }

  #linesWith(path: string, name: string, text: string): readonly { path: string; first: number; last: number }[] {
    const key = name === "_raw" ? "" : `${name}=`;
    return this.#textOf(path)
      .split("\n")
      .flatMap((line, index) => {
        const hasSetting = line.includes(text) && line.replaceAll(" ", "").includes(key);
        return hasSetting ? { path, first: index + 1, last: index + 1 } : [];
      });
  }
}

function placedValues(
  node: unknown,
  name: string,
  keyOffset: number | null,
  lineAt: (offset: number) => number,
): readonly PlacedValue[] {
  if (isSeq(node)) return node.items.flatMap((item) => placedValues(item, name, null, lineAt));
  if (isMap(node))
    return node.items.flatMap(({ key, value }) => {
      const written = isScalar(key) ? String(key.value) : "";
      const offset = isNode(key) ? (key.range?.[0] ?? null) : null;
      return placedValues(value, /^\d+$/.test(written) ? name : written, offset, lineAt);
    });
  if (!isScalar(node)) return [];

  const [start = 0, end = 0] = node.range ?? [];
  const first = lineAt(keyOffset ?? start);
  // The value of an alias is above its key.
  return [{ name, text: String(ansibleYamlValue(node)), first, last: Math.max(first, lineAt(end - 1)) }];
}
