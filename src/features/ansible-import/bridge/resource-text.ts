import type { Consents } from "../../../resources/ansible-role/analyze-role.ts";
import { VERIFY_PLACEHOLDER } from "../../../resources/ansible-role/task-entries.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import { unrenderedText } from "./bridged-variables.ts";
import type { BridgeObstacle } from "./obstacles.ts";
import type { TaskFindings } from "./task-findings.ts";

/** An `ansible_role` resource, with what the import has found out about it. */
export interface BridgedResource {
  readonly keys: object;
  readonly consents: Consents;
  readonly findings: TaskFindings;
}

/** An item of `skip` or of a list in `allow`, or a pair of `verify`. */
interface ManifestEntry {
  /** The keys that lead to it, such as `allow.on_node`. */
  readonly key: string;
  readonly value: string;
  /** The shell of an entry of `verify`. */
  readonly check?: string;
  /** Set if the entry is only offered, and so written as a comment. It says what the entry is for. */
  readonly offeredFor?: string | undefined;
}

/**
 * Writes a resource as an item of `resources`. An entry that needs the owner's decision is a comment, and while it has
 * obstacles the resource is turned off. With `isAccepted`, it is written as if the owner had accepted all that resolve them.
 */
export function resourceText({ keys, consents, findings }: BridgedResource, isAccepted: boolean): string {
  const resolving = [...findings.obstacles, ...findings.stops].flatMap(entryOf);
  const distinct = [...Map.groupBy(resolving, ({ key, value }) => `${key} ${value}`).values()].flatMap(
    ([first]) => first ?? [],
  );
  const entries = [
    ...Object.entries(consents).flatMap(([kind, names]) =>
      names.map((name) => ({ key: `allow.${kind}`, value: unrenderedText(name) })),
    ),
    ...distinct.map(({ key, value, offeredFor }) => (isAccepted ? { key, value } : { key, value, offeredFor })),
    ...findings.unchecked.flatMap(({ task, check, file, line }): readonly ManifestEntry[] => {
      if (task === null) return [];
      return [
        {
          key: "verify",
          value: task,
          ...(check === null ? { check: VERIFY_PLACEHOLDER, offeredFor: `${file}:${line}` } : { check }),
        },
      ];
    }),
  ];

  const [first] = isAccepted ? [] : findings.obstacles;
  const lines = [
    ...linesBelow(entries, 0, false).flatMap((line) => (line === "allow:" ? [CONSENTS_REMARK, line] : line)),
    ...(first === undefined ? [] : [`when: false # TODO ${onOneLine(first.file)}:${first.line}: ${ACCEPT_REMARK}`]),
  ];
  const text = yamlText([keys]) + lines.map((line) => `  ${line}\n`).join("");
  return text.replace(/(?<=^|\n)(?=[^\n])/g, "  ");
}

const CONSENTS_REMARK =
  "# The tasks, lookups and plugins really run in every check and audit. Read them before you enforce the role.";
const ACCEPT_REMARK = "uncomment the entries that you accept, and delete this line.";

function entryOf({ entry, file, line, reason }: BridgeObstacle): readonly ManifestEntry[] {
  return entry === null ? [] : [{ ...entry, offeredFor: `${file}:${line}: ${reason}` }];
}

function onOneLine(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029]/gu, " ");
}

/** Removing the first `# ` of an offered entry's line, and of the keys above it, accepts the entry. */
function linesBelow(entries: readonly ManifestEntry[], depth: number, isInComment: boolean): readonly string[] {
  return [...Map.groupBy(entries, ({ key }) => key.split(".")[depth])].flatMap(([key, group]) => {
    if (key === undefined)
      return group.map((entry) => (isInComment || entry.offeredFor === undefined ? "" : "# ") + entryLine(entry));

    const isOffered = group.every(({ offeredFor }) => offeredFor !== undefined);
    const lines = [`${key}:`, ...linesBelow(group, depth + 1, isOffered).map((line) => `  ${line}`)];
    return isOffered && !isInComment ? lines.map((line) => `# ${line}`) : lines;
  });
}

function entryLine({ value, check, offeredFor }: ManifestEntry): string {
  const line = check === undefined ? `- ${scalarText(value)}` : `${scalarText(value)}: ${scalarText(check)}`;
  return offeredFor === undefined ? line : `${line} # ${onOneLine(offeredFor)}`;
}

/** Writes a text on one line, with quotes only where YAML needs them. */
function scalarText(text: string): string {
  const plain = yamlText(text).trimEnd();
  return plain === text ? plain : JSON.stringify(text);
}
