import { folderOf } from "../../kit/paths.ts";
import { PAYLOAD_FOLDER } from "../../model/node/state-folder.ts";
import type { Payload } from "../../model/node/step.ts";
import { quote } from "../text.ts";
import { placeFiles } from "../together.ts";

const OWNED = { mode: "0755", owner: "root", group: "root" } as const;

/** Puts its files on the node. Some may be missing afterwards: whoever needs them looks whether all are there (`hasPayload`). */
export function shipPayload({ digest, files }: Payload): string {
  const folder = `${PAYLOAD_FOLDER}/${digest}`;
  const written = files.map(({ name, content }) => ({ path: `${folder}/${name}`, content }));
  const folders = new Set([PAYLOAD_FOLDER, folder, ...written.flatMap(({ path }) => foldersBelow(folder, path))]);
  // Only root can write here, so a node without GNU tools needs none of the checks against redirected paths.
  const portable = written.map(
    ({ path, content }) =>
      `mkdir -p ${quote(folderOf(path))} && rc_text_${content.sha256} >${quote(path)} && chmod 755 ${quote(path)}`,
  );
  return placeFiles(
    [
      ...[...folders].map((path) => ({ do: "make-directory", path, ...OWNED }) as const),
      ...written.map((file) => ({ do: "write-file", ...file, ...OWNED }) as const),
    ],
    portable.join("\n"),
  );
}

/** From the top. */
function foldersBelow(folder: string, path: string): readonly string[] {
  const above = folderOf(path);
  return above === folder ? [] : [...foldersBelow(folder, above), above];
}

/** True on the node where the payload's files are there, each as it was signed. */
export function hasPayload({ digest, files }: Payload): string {
  const sums = files.map(({ content }) => content.sha256).join("\n");
  const names = files.map(({ name }) => quote(`./${name}`)).join(" ");
  // Options for checking a list differ between systems. GNU marks an escaped name with a backslash before its checksum.
  return `[ "$({ cd ${PAYLOAD_FOLDER}/${digest} && sha256sum ${names}; } 2>/dev/null | sed 's/ .*//; s/[^0-9a-f]//')" = '${sums}' ]`;
}

/** Takes away what no parcel of the node ships any more. */
export function prunePayloads(digests: readonly string[]): string {
  return `for rc_my_old in ${PAYLOAD_FOLDER}/*; do
case \${rc_my_old##*/} in ${[...digests, "'*'"].join(" | ")}) ;; *) rm -rf -- "$rc_my_old" ;; esac
done`;
}
