import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { isWithin } from "../../../kit/paths.ts";
import { boolean } from "../../../model/scalar.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { MAIN_FILES, OVERRIDE_FILES } from "../../../resources/compose/project/read-stack.ts";
import { diagnosticAtEntry, type ResourceRule } from "../rule.ts";
import { type PlacedResource, writtenKeysOf } from "./placed-service.ts";
import { findTrackedPath } from "./tracked-paths.ts";

interface ImplicitFile {
  readonly path: string;
  /** Its name for `ship`, or null if it is outside the stack's directory. */
  readonly name: string | null;
  /** The key with which the stack leaves it out on purpose. */
  readonly waiver: string;
}

/**
 * Refuses to leave out a tracked file that Compose would read unasked in a checkout. Shipping it by default would change
 * nodes, and once it is on main it only causes a warning.
 */
export const checkImplicitFiles: ResourceRule = ({ roles, files }) => {
  if (!files.storedAs?.size) return [];

  const entries = roles.flatMap((role) =>
    role.value.resources.filter(({ declared }) => presentStack(declared)).map((resource) => ({ role, ...resource })),
  );
  return entries.flatMap((entry) =>
    listUnreadFiles(entry).flatMap(({ path, name, waiver }) => {
      const tracked = findTrackedPath(entry, path, files);
      if (tracked === null || tracked.paths[0] !== path) return [];

      const addition = name === null ? `declare it above the stack: ${tracked.entry}` : `add ${name} to ship.`;
      return diagnosticAtEntry(entry.role, ["resources", entry.index, name === null ? "source" : "ship"], {
        code: "mount-unshipped",
        message: `Compose would read ${tracked.source}, which git tracks and nodes do not get`,
        hint: `To leave it out, give the stack ${waiver}. To deploy it, ${addition}`,
        about: tracked.source,
        ...ERROR_IF_NEW,
      });
    }),
  );
};

/** Lists the files that Compose looks for, and that the stack has neither got nor waived. */
function listUnreadFiles(entry: PlacedResource): readonly ImplicitFile[] {
  const stack = presentStack(entry.declared);
  if (stack === undefined || modelOf(stack).files.length === 0) return [];

  const { directory } = stack;
  const { files, sources, includedDotenvs, defaultsFile } = modelOf(stack);
  const { ship, dotenv } = writtenKeysOf(entry);

  const preferred = MAIN_FILES.slice(0, MAIN_FILES.indexOf(files[0] ?? ""));
  const names =
    stack.files === undefined ? [...preferred, ...OVERRIDE_FILES].filter((name) => !files.includes(name)) : [];
  const composeFiles = names.map((name) => ({ path: `${directory}/${name}`, waiver: `files: [${files.join(", ")}]` }));

  const unread = includedDotenvs.filter((path) => !sources.includes(path));
  if (defaultsFile === undefined) unread.push(`${directory}/.env`);
  const dotenvs =
    boolean.safeParse(dotenv).data === false ? [] : unread.map((path) => ({ path, waiver: "dotenv: false" }));

  // Without `ship`, the stack has every tracked file of its directory.
  return [...composeFiles, ...dotenvs]
    .map((file) => ({ ...file, name: isWithin(file.path, directory) ? file.path.slice(directory.length + 1) : null }))
    .filter(({ name }) => name === null || ship !== undefined);
}
