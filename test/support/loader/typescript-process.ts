import { fileURLToPath } from "node:url";

/** What `node` is started with to run a file of TypeScript. */
export function typescriptArguments(file: URL): string[] {
  return ["--import", new URL("register.mjs", import.meta.url).href, fileURLToPath(file)];
}
