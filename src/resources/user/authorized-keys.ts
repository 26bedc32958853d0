import { directoryOf } from "../../kit/paths.ts";
import { isCompleteKey } from "../../kit/ssh/authorized-key.ts";
import type { Account } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { textContent } from "../../model/text-content.ts";
import type { ResourceFinding } from "../contract.ts";
import { nonRegularFileFinding, pathExistsOnNode } from "../paths/path-comparison.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { defaultHome, defaultKeyFile, type KeyFile, type SshLoginSettings, violatesStrictModes } from "./login.ts";

interface KeyHolder {
  readonly name: string;
  readonly group?: string | undefined;
  readonly home?: string | undefined;
  readonly authorized_keys?: readonly string[] | undefined;
}

export function isSameSet(one: readonly string[], other: readonly string[]): boolean {
  return [...new Set(one)].sort().join("\n") === [...new Set(other)].sort().join("\n");
}

/** Returns an error finding if the declared SSH keys cannot be installed, and otherwise null. */
export function keyObstacle({ authorized_keys: keys }: KeyHolder, login: SshLoginSettings): ResourceFinding | null {
  if (keys === undefined) return null;
  if (!keys.every(isCompleteKey)) return unsatisfiableFinding("invalid-key");
  if (login.own.length === 0 && keys.length > 0) return unsatisfiableFinding("no-key-file");
  const [first] = login.own;
  const obstacle = first?.keys === null && first.found !== null ? nonRegularFileFinding(first.found) : null;
  return obstacle === null ? null : { ...obstacle, reasons: [...obstacle.reasons, "key-files"] };
}

/** Returns the authorized_keys files that must change, each with its reason code. */
export function differingKeyFiles(
  spec: KeyHolder,
  login: SshLoginSettings,
  facts: NodeFacts,
): readonly { readonly file: KeyFile; readonly reason: string }[] {
  const declared = spec.authorized_keys?.map((key) => key.trim());
  if (declared === undefined) return [];

  return login.own.flatMap((file, index) => {
    const { path, keys } = file;
    if (keys === null) return { file, reason: "key-files" };
    if (index > 0) return keys.every((key) => declared.includes(key)) ? [] : { file, reason: "key-files" };
    if (!isSameSet(declared, keys))
      return { file, reason: path === defaultKeyFile(spec) ? "authorized_keys" : "key-files" };
    const isRefused = [...ownDirectory(spec, path), path].some((checked) =>
      violatesStrictModes(spec.name, checked, login, facts),
    );
    return isRefused && keys.length > 0 ? { file, reason: "key-permissions" } : [];
  });
}

/** Returns a key file's directory if it is inside the account's home, and otherwise an empty list. */
function ownDirectory(spec: KeyHolder, path: string): readonly string[] {
  return directoryOf(path).startsWith(`${defaultHome(spec)}/`) ? [directoryOf(path)] : [];
}

export function keyOperations(
  spec: KeyHolder,
  account: Account | null,
  login: SshLoginSettings,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const [first] = login.own;
  if (spec.authorized_keys === undefined || first === undefined) return [];

  const differing = differingKeyFiles(spec, login, facts).map(({ file }) => file);
  const others = differing.filter((file) => file !== first);
  const text = spec.authorized_keys.map((key) => `${key}\n`).join("");

  // useradd may copy keys from /etc/skel, so a new account always gets its file.
  const isWritten = account === null || differing.includes(first);
  return [
    ...(isWritten ? writeKeyFile(spec, spec.group ?? account?.group ?? spec.name, first.path, text, facts) : []),
    ...others.map(({ path }): NodeOperation => ({ do: "remove-file", path })),
  ];
}

/**
 * Returns the operations that write a key file. A file outside the home belongs to root, because such locations exist
 * to keep users from adding keys.
 */
export function writeKeyFile(
  holder: KeyHolder,
  group: string,
  path: string,
  text: string,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const isInHome = path.startsWith(`${defaultHome(holder)}/`);
  const owned = isInHome ? { owner: holder.name, group } : { owner: "root", group: "root" };
  // Another resource may declare the directory, so its group is left alone.
  const isPrivate = (directory: string): boolean => {
    const found = facts.paths.get(directory)?.found;
    return found?.type === "directory" && found.owner === holder.name && found.mode === "0700";
  };
  const directories = isInHome
    ? ownDirectory(holder, path).filter((directory) => !isPrivate(directory))
    : [directoryOf(path)].filter((directory) => !pathExistsOnNode(directory, facts));

  return [
    ...directories.map(
      (directory): NodeOperation => ({
        do: "make-directory",
        path: directory,
        mode: isInHome ? "0700" : "0755",
        ...owned,
      }),
    ),
    { do: "write-file", path, content: textContent(text), mode: isInHome ? "0600" : "0644", ...owned },
  ];
}
