import path from "node:path/posix";
import type { FileEntry } from "../../../../src/simulation/files/file-tree.ts";
import type { NodeFileSystem } from "../machine/file-system.ts";
import { DONE, failed, type NodeCommand } from "./command.ts";
import { readOptions } from "./options.ts";

const LONG = ["archive", "link", "parents", "recursive", "force", "attributes-only", "preserve=", "no-preserve="];

/** Adds `-a`, which just-bash lacks. A hard link becomes a copy. */
const cp: NodeCommand = async (args, shell, { files }) => {
  const options = readOptions(args, { short: "aflprRT", long: LONG });
  if (options.unknown !== null) return failed(`cp: unrecognized option '${options.unknown}'`);
  const names = options.operands.map((name) => path.resolve(shell.cwd, name));
  const [target = "/"] = names.splice(-1);
  const isDirectory = (await files.stat(target).catch(() => null))?.isDirectory === true;
  for (const source of names) {
    const entry = files.entry(source);
    if (entry === undefined) return failed(`cp: cannot stat '${source}': No such file or directory`);
    const inside = options.has("parents") ? source : path.basename(source);
    const copy = isDirectory && !options.has("T") ? path.join(target, inside) : target;
    if (options.has("parents")) await files.mkdir(path.dirname(copy), { recursive: true });
    if (!options.has("attributes-only")) await files.cp(source, copy, { recursive: options.has("a", "r", "R") });
    if (options.has("a", "archive", "l", "p", "preserve")) await alike(files, entry, copy);
  }
  return DONE;
};

async function alike(files: NodeFileSystem, { type, mode, owner, group }: FileEntry, copy: string): Promise<void> {
  if (type !== "link") await files.change(copy, { mode, owner, group });
}

export const COPY_COMMANDS = { cp };
