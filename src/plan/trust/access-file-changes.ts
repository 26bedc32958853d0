import { diffArrays } from "diff";
import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { addToGroup } from "../../kit/add-to-group.ts";
import { anonymize } from "../../kit/anonymize.ts";
import type { FileTrustCode, TrustChange } from "../../model/document/trust-change.ts";
import type { Assignment } from "../../units/contract.ts";
import { assignmentsOf } from "../../units/index.ts";
import { type AccessFile, findAccessFiles } from "./access-files.ts";
import { maskPasswords, type Statement } from "./file-statements.ts";
import { ORDINARY_ATTRIBUTES } from "./write-statements.ts";

/** How one path changes on the nodes that have the same units before and after. */
interface FileChange {
  readonly code: FileTrustCode;
  readonly path: string;
  readonly nodes: readonly Node[];
  readonly before: string | null;
  readonly after: string | null;
  /** The statements that go and come, each after a `-` or a `+`. */
  readonly lines: readonly string[];
}

/** Nodes that had the same units and get the same units, so that one of them represents all. */
interface Cohort {
  readonly nodes: readonly Node[];
  readonly before: ReadonlyMap<string, AccessFile>;
  readonly after: ReadonlyMap<string, AccessFile>;
}

/**
 * Returns the changes to files that grant access, as the nodes of `head` get them. `renamed` maps the former name of a
 * node to its present one.
 */
export function accessFileChanges(
  base: DesiredState | null,
  head: DesiredState,
  renamed: ReadonlyMap<string, string>,
): readonly TrustChange[] {
  const earlier = new Map(base?.nodes.map((node) => [renamed.get(node.name) ?? node.name, node]));
  const sides = head.nodes.flatMap((node) => {
    if (node.inactive === "retired") return [];
    const was = earlier.get(node.name);
    return [{ node, before: sideOf(was, base), after: sideOf(node, head) }];
  });

  const filesOf = cachedAccessFiles();
  const cohorts = [...Map.groupBy(sides, ({ before, after }) => `${before.key}\n${after.key}`).values()].flatMap(
    (alike): Cohort[] => {
      const [first] = alike;
      if (first === undefined || first.before.key === first.after.key) return [];
      return [{ nodes: alike.map(({ node }) => node), before: filesOf(first.before), after: filesOf(first.after) }];
    },
  );

  let holders: ReadonlyMap<string, string> | undefined;
  const holderOf = (path: string, { digest }: AccessFile): string | undefined => {
    holders ??= new Map(
      sides
        .toReversed()
        .flatMap(({ node, before }) =>
          [...filesOf(before)].map(([own, file]) => [`${file.digest} ${own}`, node.name] as const),
        ),
    );
    return holders.get(`${digest} ${path}`);
  };
  const changes = cohorts.flatMap((cohort) => changesOf(cohort, holderOf));

  const exposed = [...(base?.exposedSecrets ?? []), ...head.exposedSecrets];
  return [...Map.groupBy(changes, ({ code, path }) => `${code} ${path}`).values()].flatMap((alike) =>
    mergeFileChanges(alike, exposed),
  );
}

/** The units that one revision enforces on a node. Equal keys mean equal files. */
interface Side {
  readonly node: Node | undefined;
  readonly units: readonly Assignment[];
  readonly key: string;
}

function sideOf(node: Node | undefined, state: DesiredState | null): Side {
  const isActive = node !== undefined && state !== null && node.inactive !== "retired";
  const units = isActive ? assignmentsOf(node, state) : [];
  return { node, units, key: units.map(({ unit, digest }) => `${unit}=${digest}`).join(" ") };
}

function cachedAccessFiles(): (side: Side) => ReadonlyMap<string, AccessFile> {
  const known = new Map<string, ReadonlyMap<string, AccessFile>>();
  return ({ node, units, key }) => {
    const files = known.get(key) ?? (node === undefined ? new Map() : findAccessFiles(node, units));
    known.set(key, files);
    return files;
  };
}

/** A longer file that another node already has is named instead of repeated, so that adding a node stays reviewable. */
const MAX_REPEATED_STATEMENTS = 12;

function changesOf(
  { nodes, before, after }: Cohort,
  holderOf: (path: string, file: AccessFile) => string | undefined,
): readonly FileChange[] {
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((path): FileChange[] => {
    const was = unlessCleanup(before.get(path));
    const is = was === undefined ? unlessCleanup(after.get(path)) : after.get(path);
    const code = (is ?? was)?.code;
    if (code === undefined || was?.digest === is?.digest) return [];
    const change = { code, path, nodes, before: was?.digest ?? null, after: unlessCleanup(is)?.digest ?? null };
    const isLongAndNew = was === undefined && is !== undefined && is.statements.length > MAX_REPEATED_STATEMENTS;
    const holder = isLongAndNew ? holderOf(path, is) : undefined;
    if (holder !== undefined) return [{ ...change, lines: [`+(the same content as on ${holder})`] }];
    return [{ ...change, lines: [...differingLines(was, is), ...undeclaredNotes(was, is)] }];
  });
}

function unlessCleanup(file: AccessFile | undefined): AccessFile | undefined {
  return file?.writes.every(({ effect }) => effect.kind === "absent" && effect.isCleanup) ? undefined : file;
}

function differingLines(was: AccessFile | undefined, is: AccessFile | undefined): readonly string[] {
  const comparator = (one: Statement, other: Statement): boolean => one.exact === other.exact;
  const lines = diffArrays([...(was?.statements ?? [])], [...(is?.statements ?? [])], { comparator }).flatMap(
    ({ added, removed, value }) => (added || removed ? value.map(({ text }) => `${added ? "+" : "-"}${text}`) : []),
  );
  const isRemoved = is?.writes.every(({ effect }) => effect.kind === "absent") ?? true;
  const essential = lines.filter((line) => !ORDINARY_ATTRIBUTES.test(line.slice(1)));
  return (was === undefined || isRemoved) && essential.length > 0 ? essential : lines;
}

/** Marks a write that is no longer declared. The items of the plan say what becomes of it on each node. */
function undeclaredNotes(was: AccessFile | undefined, is: AccessFile | undefined): readonly string[] {
  const now = is?.writes ?? [];
  if (now.some(({ effect }) => effect.kind === "content" || effect.kind === "absent")) return [];

  const notes = (was?.writes ?? []).flatMap(({ resource: { spec }, effect }) => {
    if (effect.kind === "home" || now.some(({ resource }) => resource.spec.id === spec.id)) return [];
    const hasLostMode =
      is === undefined && was?.code === "setuid" && effect.kind !== "absent" && effect.kind !== "script";
    return hasLostMode ? "+(no longer declared with this mode)" : "+(no longer declared)";
  });
  return [...new Set(notes)];
}

/** Lists each line of one path once, with all the nodes that get it. Lines with the same nodes form one entry. */
function mergeFileChanges(changes: readonly FileChange[], exposed: readonly string[]): readonly TrustChange[] {
  const [first] = changes;
  if (first === undefined) return [];

  const byLine = new Map<string, FileChange[]>();
  for (const change of withNodePlaceholders(changes)) {
    const seen = new Map<string, number>();
    for (const line of change.lines) {
      seen.set(line, (seen.get(line) ?? 0) + 1);
      addToGroup(byLine, `${seen.get(line)} ${line}`, change);
    }
  }

  const namesOf = (those: readonly FileChange[]): string[] =>
    those.flatMap(({ nodes }) => nodes.map(({ name }) => name)).sort();
  return [...Map.groupBy([...byLine], ([, those]) => namesOf(those).join(" ")).values()].map((entries) => {
    const those = entries[0]?.[1] ?? [];
    const lines = entries.map(([key]) => key.slice(key.indexOf(" ") + 1));
    const side = (sign: string): string | null =>
      lines.flatMap((line) => (line[0] === sign ? maskPasswords(line.slice(1), exposed, first.code) : [])).join("\n") ||
      null;

    const versions = [...Map.groupBy(those, ({ before, after }) => `${before} ${after}`).values()].map((alike) => ({
      nodes: namesOf(alike),
      from: alike[0]?.before ?? null,
      to: alike[0]?.after ?? null,
    }));
    return { code: first.code, nodes: namesOf(those), subject: first.path, from: side("-"), to: side("+"), versions };
  });
}

/** Replaces a node's own name and address in the lines that thereby become the same for several nodes. */
function withNodePlaceholders(changes: readonly FileChange[]): readonly FileChange[] {
  const general = (line: string, { nodes: [node, other] }: FileChange): string =>
    node === undefined || other !== undefined
      ? line
      : anonymize(line, node).replaceAll("\u0001", "<node address>").replaceAll("\u0002", "<node name>");

  const literal = Map.groupBy(
    changes.flatMap(({ lines }) => [...new Set(lines)]),
    (line) => line,
  );

  const shared = Map.groupBy(
    changes.flatMap((change) => [...new Set(change.lines.map((line) => general(line, change)))]),
    (line) => line,
  );

  return changes.map((change) => ({
    ...change,
    lines: change.lines.map((line) => {
      const isOwn = literal.get(line)?.length === 1 && (shared.get(general(line, change))?.length ?? 0) > 1;
      return isOwn ? general(line, change) : line;
    }),
  }));
}
