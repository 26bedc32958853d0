import { dirname } from "node:path";

export function directoryWriter(directory: string | undefined): ((file: string, text: string) => Promise<void>) | null {
  if (directory === undefined) return null;
  return async (file, text) => {
    const { mkdir } = await import("node:fs/promises");
    const { writeFileAtomically } = await import("../adapters/files/atomic-write.ts");
    await mkdir(dirname(`${directory}/${file}`), { recursive: true });
    await writeFileAtomically(`${directory}/${file}`, text);
  };
}
