import { execFile, execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

export function installAnsible(): void {
  if (spawnSync("/usr/bin/python3", ["-c", "import ansible, jinja2"]).status === 0) return;
  execFileSync("sh", [
    "-c",
    "apt-get update -qq; apt-get install -y -qq -o DPkg::Lock::Timeout=300 --no-install-recommends ansible-core python3-jinja2",
  ]);
}

/** Runs one of Debian's Ansible programs in a directory, which is also its home. */
export async function ansible(folder: string, program: string, ...words: string[]): Promise<string> {
  const env = { HOME: folder, LC_ALL: "C.UTF-8", PATH: "/usr/bin:/bin", ANSIBLE_PIPELINING: "1" };
  try {
    return (await promisify(execFile)(`/usr/bin/ansible-${program}`, words, { cwd: folder, env })).stdout;
  } catch (error) {
    throw new Error(`${error.message}\n${error.stdout}`, { cause: error });
  }
}

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}
