import { fileURLToPath } from "node:url";

/** Returns the arguments with which `node` runs a TypeScript file. */
export function typescriptArguments(file: URL): string[] {
  return ["--import", new URL("register.mjs", import.meta.url).href, fileURLToPath(file)];
}
