import type { NodeOperation } from "../../model/node/node-operation.ts";
import { DIRECTORY_FUNCTIONS } from "../../shell/functions/directories.ts";
import { defineOperation, restoreFile } from "../../shell/operations/contract.ts";
import { quote, quoteWords } from "../../shell/text.ts";
import { currentLink, SERVED_ROOT, servedDirectory } from "./certificate-spec.ts";
import { certificateState } from "./certificate-state.ts";
import COPIES from "./copies.sh";
import LINEAGE from "./lineage.sh";
import MAKE_DIRECTORY from "./make-directory.sh";
import PLACE from "./place.sh";
import { placeSimulated, updateSimulated } from "./simulated-certbot.ts";

const functions = [COPIES, LINEAGE, PLACE];

interface Readers {
  readonly name: string;
  readonly group: string;
}

/** Gives services an existing certificate, or else a placeholder, unless they already have one. */
export const placeCertificate = defineOperation<Readers & { readonly domains: readonly string[] }>(
  "place-certificate",
  {
    shell: ({ name, group, domains }) => `rc_my_cert_make_directory ${quote(servedDirectory(name))} || return 1
rc_my_cert_place ${quoteWords(name, group, ...domains)}`,
    functions: [...functions, DIRECTORY_FUNCTIONS, MAKE_DIRECTORY],
    simulate: (node, { name }) => placeSimulated(node, name),
    inverse: ({ name }, facts) =>
      facts.paths.get(servedDirectory(name))?.found === null
        ? [
            {
              phase: "gone",
              operation: discardCopies({ name, withParent: facts.paths.get(SERVED_ROOT)?.found === null }),
            },
          ]
        : [restoreFile(currentLink(name))],
  },
);

const discardCopies = defineOperation<{ readonly name: string; readonly withParent: boolean }>(
  "discard-certificate-copies",
  {
    shell: ({ name, withParent }) =>
      `rm -rf -- ${quote(servedDirectory(name))} || return 1${withParent ? `\nrmdir ${SERVED_ROOT} 2>/dev/null || :` : ""}`,
    simulate: (node, { name }) => {
      for (const [path] of node.files.subtree(servedDirectory(name))) node.files.remove(path);
      return null;
    },
    inverse: () => [],
  },
);

export const setKeyReaders: (input: Readers) => NodeOperation = defineOperation<Readers>("set-key-readers", {
  shell: ({ name, group }) => `rc_my_cert_set_readers ${quoteWords(name, group)}`,
  functions,
  simulate: (node, { name, group }) => updateSimulated(node, name, { group }),
  inverse: ({ name }, facts) => {
    const gid = certificateState(name, facts)?.keys[0]?.gid;
    return gid === undefined ? [] : [{ phase: "path", operation: setKeyReaders({ name, group: gid }) }];
  },
});
