import { gitDirectoryOf } from "../../../adapters/git/git-directory.ts";
import { objectReaderFor } from "../../../adapters/git/object-reader.ts";
import { needsMigration } from "../../../desired/current-files.ts";
import { readFleet } from "../../../desired/draft.ts";
import { FLEET_FILE } from "../../../desired/layout.ts";
import { loadDesired } from "../../../desired/load-desired.ts";
import type { Diagnostic } from "../../../kit/diagnostic.ts";
import { endSentence } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { CommandResult } from "../../../output/result.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { validationResult } from "../../../workspace/validate.ts";
import { convertFiles } from "../first-layout/convert-files.ts";
import { MIGRATION_RECORD } from "../first-layout/legacy-format.ts";
import { JOURNAL_FILE } from "../fleet-files/journal.ts";
import { yamlSourceOf } from "../fleet-files/yaml-values.ts";

/**
 * The top-level keys of fleet.yaml in the first release. Later releases add `fleet` on `init` and on the first edit.
 */
const LEGACY_KEYS = [
  "version",
  "generation",
  "observed_branch",
  "signatures",
  "defaults",
  "rollout",
  "drift",
  "agents",
  "github",
  "withdrawn",
];

export function mayBeLegacy(files: DesiredFiles): boolean {
  return Object.keys(yamlSourceOf(files, FLEET_FILE)?.value ?? {}).every((key) => LEGACY_KEYS.includes(key));
}

/**
 * Points to `migrate` when a command rejects a first-release fleet. For `validate`, errors that `migrate` would fix
 * become warnings.
 */
export async function withMigrationAdvice(
  result: CommandResult,
  isValidate: boolean,
  ports: Pick<Ports, "repository" | "clock"> & { readonly directory: string },
): Promise<CommandResult> {
  const tree = await ports.repository.workingTree();
  if (tree.paths.includes(JOURNAL_FILE)) return { ...result, text: (paint) => `${result.text(paint)}${RESUME}\n` };
  if (!needsMigration(tree) || !(await isLegacyFleet(tree, ports.directory))) return result;

  const errorsOf = (files: DesiredFiles): ReadonlySet<string> =>
    new Set(
      loadDesired(files)
        .diagnostics.filter(({ severity }) => severity === "error")
        .map(nameOf),
    );
  const before = errorsOf(tree);

  const after = errorsOf(convertFiles(tree, { now: ports.clock.now() }).files);
  const isFixed = (diagnostic: Diagnostic): boolean => before.has(nameOf(diagnostic)) && !after.has(nameOf(diagnostic));
  if ([...before].every((name) => after.has(name))) return result;
  if (!isValidate) return { ...result, text: (paint) => `${result.text(paint)}${ADVICE}\n` };

  const { generation, diagnostics } = result.document as {
    generation: number | null;
    diagnostics: readonly Diagnostic[];
  };

  return validationResult(
    generation,
    diagnostics.map((diagnostic) =>
      isFixed(diagnostic)
        ? { ...diagnostic, severity: "warning", hint: `${endSentence(diagnostic.hint)} ${ADVICE}` }
        : diagnostic,
    ),
  );
}

const RESUME = `A migration was interrupted. To complete it, run: ${formatCommand("migrate")}`;
const ADVICE = `To convert a fleet of the early 0.1.0, run: ${formatCommand("migrate")}`;

function nameOf({ code, file, key }: Diagnostic): string {
  return [code, file, key].join("\n");
}

/**
 * Detects a first-release fleet without network access. Only later releases have a lock branch next to the observed
 * branch.
 */
async function isLegacyFleet(tree: DesiredFiles, directory: string): Promise<boolean> {
  const fleet = readFleet(tree).value;
  if (fleet === null || "migrated" in fleet.source.value) return false;
  if (gitDirectoryOf(directory) === null) return mayBeLegacy(tree);

  const reader = objectReaderFor(directory);
  const exists = async (suffix: string): Promise<boolean> => {
    const name = `${fleet.value.observedBranch}${suffix}`;
    return (
      ((await reader.ask("info", `refs/remotes/origin/${name}`)) ??
        (await reader.ask("info", `refs/heads/${name}`))) !== undefined
    );
  };
  if (await exists("-lock")) return exists(`:${MIGRATION_RECORD}`);
  return mayBeLegacy(tree) || exists("");
}
