import { chmodSync, mkdirSync, writeFileSync } from "node:fs";

/**
 * Creates wrappers that shadow real programs for a locally run script. Each logs its name in `calls`, and then runs its
 * body or, if that is null, the real program. Returns the line of shell that puts them on the PATH.
 */
export function fakeTools(directory: string, bodies: Readonly<Record<string, string | null>>): string {
  const tools = `${directory}/tools`;
  mkdirSync(tools, { recursive: true });
  writeFileSync(`${directory}/calls`, "");
  for (const [name, body] of Object.entries(bodies)) {
    const run = body ?? `PATH=\${PATH#*:}; exec ${name} "$@"`;
    writeFileSync(`${tools}/${name}`, `#!/bin/sh\necho ${name} >>${directory}/calls\n${run}\n`);
    chmodSync(`${tools}/${name}`, 0o755);
  }
  return `PATH=${tools}:$PATH\n`;
}
