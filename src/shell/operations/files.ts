import * as simulatedCommands from "../../simulation/commands.ts";
import * as simulatedFiles from "../../simulation/files/file-operations.ts";
import type { OperationBlock } from "../block.ts";
import { FILE_FUNCTIONS } from "../functions/files.ts";
import ownFile from "../functions/own-file.sh";
import { STEP_FUNCTIONS } from "../functions/steps.ts";
import { candidateValidation } from "../functions/validation.ts";
import { renderMakeDirectory, renderWriteFile } from "../functions/write-file.ts";
import { quote } from "../text.ts";
import type { OperationDefinitions } from "./contract.ts";
import { restoreDirectory, restoreFile } from "./contract.ts";

/** Renders the removal of a file or link. It fails for anything else. */
const removeFile: OperationBlock<"remove-file"> = ({ path, safeguard }) =>
  `${safeguard === "only-own" ? refuseForeignFile(path) : ""}${remove("rc_my_remove_file", path)}`;

/** The file may have changed since the node was read. */
function refuseForeignFile(path: string): string {
  const target = quote(path);
  const message = quote(`${path} changed after it was read, so it was not removed; apply again`);
  return `[ ! -f ${target} ] || [ -L ${target} ] || { rc_has_written_content ${target} && [ -z "$(rc_packaged_paths ${target})" ]; } ||
rc_fail content-mismatch ${message} || return
`;
}

/** Renders the removal of a directory, which must be empty so that no user data is lost. */
const removeDirectory: OperationBlock<"remove-directory"> = ({ path }) => remove("rc_my_remove_folder", path);

/** Renders a removal that is skipped if the path does not exist, since its parent directory may be gone too. */
function remove(verb: string, path: string): string {
  const target = quote(path);
  return `[ -e ${target} ] || [ -L ${target} ] || return 0\nrc_my_at 0 ${verb} ${target}`;
}

export const FILE_OPERATIONS = {
  "write-file": {
    shell: (operation) =>
      `${operation.validate === undefined ? "" : candidateValidation(operation.validate)}${renderWriteFile(operation)}`,
    functions: [FILE_FUNCTIONS, STEP_FUNCTIONS],
    simulate: (node, operation) =>
      simulatedCommands.simulateValidation(node, operation.validate) ?? simulatedFiles.writeFile(node, operation),
    // A directory at the path is moved away by an earlier operation, whose own rollback brings it back.
    inverse: ({ path, inPlace }, facts) =>
      facts.paths.get(path)?.found?.type === "directory"
        ? [{ phase: "path", operation: { do: "remove-file", path } }]
        : [restoreFile(path, inPlace)],
    writes: ({ path }) => [path],
    overwrites: ({ path, content, onlyNew, onlyAdds }) => ({
      path,
      sums: [content.sha256],
      saves: onlyNew || onlyAdds ? "preserved" : "foreign",
    }),
    flush: "itself",
  },
  "make-directory": {
    shell: renderMakeDirectory,
    functions: [FILE_FUNCTIONS],
    simulate: simulatedFiles.makeDirectory,
    inverse: ({ path }, facts) => [restoreDirectory(path, facts)],
    flush: "itself",
  },
  "remove-file": {
    shell: removeFile,
    functions: [FILE_FUNCTIONS, ownFile],
    simulate: (node, { path }) => simulatedFiles.removeFile(node, path),
    inverse: ({ path }) => [restoreFile(path)],
    writes: ({ path }) => [path],
    // Only edits of files that rollcall wrote are saved. Any other file may be declared absent to destroy it, such as a
    // leaked key.
    overwrites: ({ path, safeguard }) => ({ path, sums: [], saves: safeguard === "copy" ? "foreign" : "edited" }),
    flush: "itself",
  },
  "remove-directory": {
    shell: removeDirectory,
    functions: [FILE_FUNCTIONS],
    simulate: (node, { path }) => simulatedFiles.removeDirectory(node, path),
    inverse: ({ path }, facts) => [restoreDirectory(path, facts)],
    flush: "itself",
  },
} satisfies Partial<OperationDefinitions>;
