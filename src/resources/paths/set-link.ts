import { FILE_FUNCTIONS } from "../../shell/functions/files.ts";
import { defineOperation, restoreFile } from "../../shell/operations/contract.ts";
import { quoteWords } from "../../shell/text.ts";
import { putLink } from "../../simulation/files/file-operations.ts";
import script from "./set-link.sh";

export const setLink = defineOperation<{ readonly path: string; readonly target: string }>("set-link", {
  shell: ({ path, target }) => `rc_my_at 1 rc_my_set_link ${quoteWords(path, target)}`,
  functions: [FILE_FUNCTIONS, script],
  simulate: (node, { path, target }) => {
    putLink(node, path, target);
    return null;
  },
  inverse: ({ path }) => [restoreFile(path)],
  writes: ({ path }) => [path],
  overwrites: ({ path }) => ({ path, sums: [], saves: "foreign" }),
  flush: "itself",
});
