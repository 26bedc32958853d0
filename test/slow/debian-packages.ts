import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { runProcess } from "../fleet/run-process.ts";

const SCRIPT = fileURLToPath(new URL("debian-packages.sh", import.meta.url));

/** Nodes have no route out, so each gets Debian's packages as a local apt source. Nothing is installed. */
export async function offerDebianPackages(nodes, packages) {
  const base = nodes[0].disk.image.at(-1);
  const { code, stdout, stderr } = await runProcess("bash", [SCRIPT, base, ...packages], { timeoutMs: 900_000 });
  if (code !== 0) throw new Error(`could not download ${packages.join(", ")}: ${stderr}`);
  for (const node of nodes) {
    cpSync(stdout.trim(), `${node.root}/srv/debian`, { recursive: true });
    await node.exec("echo 'deb [trusted=yes] file:/srv/debian ./' >/etc/apt/sources.list.d/debian.list");
  }
}
