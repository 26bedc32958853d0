import type { PathFact, PathType } from "../../model/node/node-facts.ts";
import type { PathQuery } from "../../model/node/node-query.ts";
import type { QueryBlock } from "../block.ts";
import { latin1ToText, quote, textToLatin1 } from "../text.ts";

/**
 * Queries the type, attributes, checksum and emptiness of paths, with at most five processes for each {@link BATCH}.
 * Only regular files are opened, because reading a pipe or device could block. The output has these parts:
 *
 *     stat: `<hex mode>:<size>:<uid>:<gid>:<owner>:<group>:<path>`, then a line with the name and link target
 *     acl: the output of getfacl or ls, only if some path has an ACL
 *     sha256: the output of sha256sum
 *     empty: the empty directories, followed by `find <status>`
 */
export const pathsQueryBlock: QueryBlock<PathQuery, PathFact> = {
  render: (queries) => batches(inOrder(queries)).map(renderBatch).join("\n"),
  parse(section, queries) {
    const batch = readBatches(section);
    // The root directory always exists. If `stat` does not list it, the output is unreliable and yields no facts.
    if (!batch.stats.has("/")) return new Map();
    return new Map(queries.map((query) => [query.path, factOf(query, batch)]));
  },
};

/** The maximum bytes of paths in one command, which stays below every kernel's argument limit (128 KiB). */
const BATCH = 96 * 1024;

const FORMAT = "%f:%s:%u:%g:%U:%G:%n\n%N";

/**
 * Shell that runs `stat` on its positional parameters. C-style quoting keeps a link target with a newline on one line,
 * though busybox ignores it.
 */
export const STAT_PATHS_SHELL = `echo stat\nQUOTING_STYLE=c stat -c '${FORMAT}' -- / "$@" 2>/dev/null`;

/** Sorts the paths to hash first, so that the script can identify them by a single count. */
function inOrder(queries: readonly PathQuery[]): readonly PathQuery[] {
  return [...queries.filter(({ hash }) => hash), ...queries.filter(({ hash }) => !hash)];
}

function batches(queries: readonly PathQuery[]): readonly (readonly PathQuery[])[] {
  const all: PathQuery[][] = [];
  let size = Number.POSITIVE_INFINITY;
  for (const query of queries) {
    // Each argument also takes a terminating NUL.
    const length = textToLatin1(query.path).length + 1;
    size += length;
    if (size > BATCH) {
      all.push([]);
      size = length;
    }
    all.at(-1)?.push(query);
  }
  return all;
}

/**
 * Shell that prints ACLs. `stat` does not show them and `ls` only shows that one exists, so getfacl is used where it is
 * installed.
 */
const READ_ACLS = `rc_said=$(ls -ldgo --time-style=+@ -- "$@" 2>/dev/null)
case $rc_said in *'+ '*)
echo acl
if command -v getfacl >/dev/null; then getfacl -snpP -- "$@" 2>/dev/null; else printf '%s\\n' "$rc_said"; fi
esac`;

/**
 * Renders the queries for one batch of paths. `eval` sees only numbered positional parameters, so no path is
 * interpreted as shell.
 */
function renderBatch(queries: readonly PathQuery[]): string {
  const hashed = queries.filter(({ hash }) => hash).length;
  const directories = queries.flatMap(({ entries }, index) => (entries ? [`"\${${index + 1}}"`] : []));
  const lines = [`set -- ${queries.map(({ path }) => quote(path)).join(" ")}`, STAT_PATHS_SHELL, READ_ACLS];
  if (hashed > 0) {
    lines.push(
      "rc_number=0 rc_files=''",
      `for rc_path do
rc_number=$((rc_number + 1))
[ "$rc_number" -le ${hashed} ] || break
[ ! -f "$rc_path" ] || [ -L "$rc_path" ] || rc_files="$rc_files \\"\\\${$rc_number}\\""
done`,
      "echo sha256",
      '[ -z "$rc_files" ] || eval "sha256sum $rc_files" 2>/dev/null',
    );
  }

  if (directories.length > 0) {
    lines.push("echo empty", `find ${directories.join(" ")} -maxdepth 0 -type d -empty 2>/dev/null`, 'echo "find $?"');
  }
  return lines.join("\n");
}

interface Batch {
  /** The `stat` fields of each path. All keys and values in a batch are Latin-1 strings. */
  readonly stats: Map<string, readonly string[]>;
  readonly names: Map<string, string>;
  readonly sums: Map<string, string>;
  readonly empty: Set<string>;
  readonly acls: Map<string, string[]>;
  emptyKnown: boolean;
}

function readBatches(section: string): Batch {
  const batch: Batch = {
    stats: new Map(),
    names: new Map(),
    sums: new Map(),
    acls: new Map(),
    empty: new Set(),
    emptyKnown: false,
  };

  let part = "";
  let last = "";
  for (const line of section.split("\n")) {
    if (["stat", "acl", "sha256", "empty"].includes(line)) part = line;
    else if (part === "acl") last = readAcl(line, last, batch.acls);
    else if (part === "sha256") readSum(line, batch.sums);
    else if (part === "empty" && line.startsWith("/")) batch.empty.add(line);
    // GNU find exits 1 if one of its paths is missing, which the absent stat line already shows.
    else if (part === "empty" && /^find [01]$/.test(line)) batch.emptyKnown = true;
    else if (part === "stat" && line !== "") last = readStat(line, last, batch);
  }
  return batch;
}

/** Parses one line of `stat` output, and returns the path to which the following line belongs. */
function readStat(line: string, last: string, { stats, names }: Batch): string {
  const fields = /^([0-9a-f]+):(\d+):(\d+):(\d+):([^:]*):([^:]*):(\/.*)$/.exec(line);
  const path = fields?.[7];
  if (fields === null || path === undefined) names.set(last, line);
  else stats.set(path, fields.slice(1, 7));
  return path ?? last;
}

function readAcl(line: string, last: string, acls: Map<string, string[]>): string {
  const path =
    /^# file: (\/.*)$/.exec(line)?.[1]?.replaceAll("\\\\", "\\") ?? /^\S{10}\+ [\d, ]+ @ (\/.*)$/.exec(line)?.[1];
  if (path !== undefined) acls.set(path, []);
  else if (/^(?:(?:user|group):[^:]+|group:):[r-][w-][x-]/.test(line)) acls.get(last)?.push(line.replace(/\s.*$/, ""));
  return path ?? last;
}

/**
 * Parses one line of sha256sum output. A leading backslash means that the name is escaped, which busybox never does.
 */
function readSum(line: string, sums: Map<string, string>): void {
  const [, escaped, sum, name] = /^(\\?)([0-9a-f]{64}) [ *](.*)$/.exec(line) ?? [];
  if (sum === undefined || name === undefined) return;
  sums.set(escaped === "" ? name : name.replace(/\\([\\nr])/g, (_all, letter: string) => ESCAPED[letter] ?? ""), sum);
}

const ESCAPED: Readonly<Record<string, string>> = { "\\": "\\", n: "\n", r: "\r" };

function factOf(query: PathQuery, batch: Batch): PathFact {
  const path = textToLatin1(query.path);
  const [hex, size, uid, gid, owner, group] = batch.stats.get(path) ?? [];
  if (hex === undefined) return { found: null };

  const bits = Number.parseInt(hex, 16);
  const type = TYPES.get(bits & 0o170000) ?? "other";
  const acl = batch.acls.get(path);
  return {
    found: {
      type,
      mode: (bits & 0o7777).toString(8).padStart(4, "0"),
      owner: account(owner, uid),
      group: account(group, gid),
      uid: Number(uid),
      gid: Number(gid),
      size: Number(size),
      sha256: type === "file" && query.hash ? (batch.sums.get(path) ?? null) : null,
      target: type === "link" ? targetOf(path, batch.names.get(path) ?? "") : null,
      empty: type === "directory" && query.entries && batch.emptyKnown ? batch.empty.has(path) : null,
      ...(acl === undefined ? {} : { acl }),
    },
  };
}

// A map, since biome 2.6 rewrites octal numbers that are keys of an object into other numbers.
const TYPES: ReadonlyMap<number, PathType> = new Map([
  [0o100000, "file"],
  [0o040000, "directory"],
  [0o120000, "link"],
]);

/** Returns a user or group name, or its number if `stat` printed UNKNOWN or nothing. */
function account(name: string | undefined, number: string | undefined): string {
  return name === undefined || name === "" || name === "UNKNOWN" ? (number ?? "") : latin1ToText(name);
}

/** Parses a link's target from `"/a" -> "b"` (with C escapes) or `'/a' -> 'b'` (without). */
function targetOf(path: string, line: string): string | null {
  const quoted = /^"(?:[^"\\]|\\.)*" -> "((?:[^"\\]|\\.)*)"$/.exec(line)?.[1];
  if (quoted !== undefined) return latin1ToText(unescapeC(quoted));
  // The `stat` of uutils chooses the quotes of each name separately, and escapes nothing.
  const start = [`"${path}" -> `, `'${path}' -> `].find((prefix) => line.startsWith(prefix));
  const target = start === undefined ? undefined : /^(["'])(.*)\1$/s.exec(line.slice(start.length))?.[2];
  return target === undefined ? null : latin1ToText(target);
}

const C_ESCAPES: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  t: "\t",
  n: "\n",
  v: "\v",
  f: "\f",
  r: "\r",
};

function unescapeC(text: string): string {
  return text.replace(/\\([0-7]{3}|.)/g, (_all, code: string) =>
    code.length === 3 ? String.fromCharCode(Number.parseInt(code, 8)) : (C_ESCAPES[code] ?? code),
  );
}
