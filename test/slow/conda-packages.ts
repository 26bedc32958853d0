import { existsSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { runProcess } from "../fleet/run-process.ts";

/**
 * Installs packages such as `act=0.2.87` from conda-forge into a cached prefix, and returns the prefix. Returns null
 * if neither micromamba nor conda can install them.
 */
export async function installCondaPackages(packages: readonly string[]): Promise<string | null> {
  const prefix = join(homedir(), ".cache/rollcall-tools", packages.join("-").replaceAll("=", "-"));
  const marker = join(prefix, ".complete");
  const words = ["create", "--yes", "--prefix", prefix, "--override-channels", "--channel", "conda-forge", ...packages];
  for (const installer of ["micromamba", "conda"]) {
    if (existsSync(marker)) break;
    const result = await runProcess(installer, words, { timeoutMs: 1_500_000 }).catch(() => null);
    if (result?.code === 0) writeFileSync(marker, "");
  }
  return existsSync(marker) ? prefix : null;
}
