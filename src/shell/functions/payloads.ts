import { directoryOf } from "../../kit/paths.ts";
import { PAYLOAD_DIRECTORY } from "../../model/node/state-directory.ts";
import type { Payload } from "../../model/node/step.ts";
import { placeFiles } from "../batch-steps.ts";
import { quote } from "../text.ts";

const OWNED = { mode: "0755", owner: "root", group: "root" } as const;

/**
 * Returns shell that copies a parcel's payload to the node. It may fail partway, so callers must check with
 * `payloadPresentCondition`.
 */
export function shipPayload({ digest, files }: Payload): string {
  const directory = `${PAYLOAD_DIRECTORY}/${digest}`;
  const written = files.map(({ name, content }) => ({ path: `${directory}/${name}`, content }));
  const directories = new Set([
    PAYLOAD_DIRECTORY,
    directory,
    ...written.flatMap(({ path }) => directoriesBelow(directory, path)),
  ]);

  // Only root can write here, so a node without GNU tools needs none of the checks against redirected paths.
  const portable = written.map(
    ({ path, content }) =>
      `mkdir -p ${quote(directoryOf(path))} && rc_text_${content.sha256} >${quote(path)} && chmod 755 ${quote(path)}`,
  );

  return placeFiles(
    [
      ...[...directories].map((path) => ({ do: "make-directory", path, ...OWNED }) as const),
      ...written.map((file) => ({ do: "write-file", ...file, ...OWNED }) as const),
    ],
    portable.join("\n"),
  );
}

/** Returns the directories between `directory` and `path`, outermost first. */
function directoriesBelow(directory: string, path: string): readonly string[] {
  const above = directoryOf(path);
  return above === directory ? [] : [...directoriesBelow(directory, above), above];
}

/** Returns a shell condition that holds if every payload file is on the node with its signed checksum. */
export function payloadPresentCondition({ digest, files }: Payload): string {
  const sums = files.map(({ content }) => content.sha256).join("\n");
  const names = files.map(({ name }) => quote(`./${name}`)).join(" ");
  // Options for checking a list differ between systems. GNU marks an escaped name with a backslash before its checksum.
  return `[ "$({ cd ${PAYLOAD_DIRECTORY}/${digest} && sha256sum ${names}; } 2>/dev/null | sed 's/ .*//; s/[^0-9a-f]//')" = '${sums}' ]`;
}

/** Returns shell that removes all payloads from the node except those with the given digests. */
export function prunePayloads(digests: readonly string[]): string {
  return `for rc_my_old in ${PAYLOAD_DIRECTORY}/*; do
case \${rc_my_old##*/} in ${[...digests, "'*'"].join(" | ")}) ;; *) rm -rf -- "$rc_my_old" ;; esac
done`;
}
