import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";

/** Installs Ansible with its collections. Test files run in parallel, so a lock keeps one from using a half-finished installation. */
export function installAnsible(): void {
  const script = `dpkg -s ansible 2>/dev/null | grep -q 'ok installed' && exit
apt-get update -qq
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq -o DPkg::Lock::Timeout=300 --install-recommends ansible-core ansible`;
  execFileSync("flock", [join(tmpdir(), "rollcall-ansible.lock"), "sh", "-c", script]);
}

/** Runs one of Debian's Ansible programs in a directory, which is also its home. */
export async function ansible(directory: string, program: string, ...words: string[]): Promise<string> {
  const env = { HOME: directory, LC_ALL: "C.UTF-8", PATH: "/usr/bin:/bin", ANSIBLE_PIPELINING: "1" };
  try {
    return (await promisify(execFile)(`/usr/bin/ansible-${program}`, words, { cwd: directory, env })).stdout;
  } catch (error) {
    throw new Error(`${error.message}\n${error.stdout}`, { cause: error });
  }
}

export function writeFiles(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
}
