import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import type { FleetNode } from "./fleet-node.ts";

/** Copies this machine's Node.js to a node, with the libraries that a minimal Debian lacks, such as libatomic. */
export function installNodejs(node: FleetNode): void {
  copyFileSync(process.execPath, `${node.root}/usr/local/bin/node`);

  const libraries = execFileSync("ldd", [process.execPath], { encoding: "utf8" }).match(/(?<==> )\/\S+/g) ?? [];
  for (const library of libraries.filter((path) => !existsSync(node.root + path))) {
    mkdirSync(dirname(node.root + library), { recursive: true });
    copyFileSync(library, node.root + library);
  }
}
