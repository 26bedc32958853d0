import { MAX_TEXT_BYTES } from "../model/node/node-query.ts";
import type { Payload } from "../model/node/step.ts";
import { linkTarget } from "../simulation/files/file-tree.ts";
import type { PathWrite } from "./path-write.ts";

const PATH_WORD = /(?<![\w./:~$}-])(?:~[\w-]*|\$\{?HOME\}?)?\/[^\s"'`;|&<>()]+/g;

/**
 * Returns a possible write for each absolute path that a script or its payload names. This finds the ordinary case, and
 * misses a path that the script computes.
 */
export function scriptWrites(script: string, payload: Payload["files"] = []): readonly PathWrite[] {
  const texts = payload.flatMap(({ content }) =>
    content.size > MAX_TEXT_BYTES ? [] : new TextDecoder().decode(content.bytes()),
  );
  const words = [script, ...texts].flatMap((text) => text.match(PATH_WORD) ?? []);

  const paths = words.map((word) =>
    linkTarget(
      "/",
      word.replace(/^[^/]+/, (home) => `/${home}`),
    ),
  );
  return [...new Set(paths)].map((path) => ({ path, effect: { kind: "script", script, payload } }));
}
