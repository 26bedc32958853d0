import type { Node } from "../../desired/desired-state.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import type { Assignment } from "../../units/contract.ts";
import { type AccessFile, findAccessFiles } from "./access-files.ts";

/** Who gets a right, and which: a command for sudo, a member of an alias, or a key for one file. */
type Grant = readonly [holder: string, right: string];

/** Returns the files of a deployed version that admit a key or allow a sudo command which main's units no longer do. */
export function findWithdrawnGrants(
  node: Node,
  deployed: Assignment,
  main: readonly Assignment[],
): readonly DeclaredResource[] {
  const earlier = [...findAccessFiles(node, [deployed])];
  if (earlier.length === 0) return [];

  const present = new Set([...findAccessFiles(node, main)].flatMap(([path, file]) => grantsOf(path, file).map(String)));
  const remains = ([holder, right]: Grant): boolean =>
    present.has(`${holder},${right}`) || present.has(`${holder},ALL`);
  return earlier.flatMap(([path, file]) =>
    grantsOf(path, file).every(remains)
      ? []
      : file.writes.flatMap(({ effect, resource }) => (effect.kind === "content" ? resource : [])),
  );
}

function grantsOf(path: string, { code, statements }: AccessFile): readonly Grant[] {
  const lines = statements.map(({ text }) => text).join("\n");
  if (code === "ssh-keys") return [...lines.matchAll(/SHA256:\S+/g)].map(([key]) => [path, key]);
  return code === "sudo" ? lines.replaceAll("\\\n", " ").split("\n").flatMap(sudoGrants) : [];
}

/** Hosts, target users and tags are left out, so that a change of them raises no alarm. */
function sudoGrants(line: string): readonly Grant[] {
  const [left = "", ...right] = line.replace(/\([^()]*\)|\b[A-Z_]+:| #\D.*/g, " ").split("=");
  const [first = "", second = ""] = left.replace(/ ?, ?/g, ",").trim().split(/ +/);
  if (right.length === 0 || first.startsWith("Defaults")) return [];

  const holders = first.endsWith("_Alias") ? [`${first} ${second}`] : first.split(",");
  const rights = right
    .join("=")
    .split(",")
    .map((right) => right.trim().replace(/ +/g, " "));
  return holders.flatMap((holder) =>
    rights.flatMap((right): Grant[] => (right.startsWith("!") ? [] : [[holder, right]])),
  );
}
