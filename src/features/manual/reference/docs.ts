import { type CommandResult, EXIT } from "../../../output/result.ts";
import { parcelPages } from "./parcel-pages.ts";
import { resourcePages } from "./resource-pages.ts";
import { rosterPages } from "./roster-pages.ts";

/** Runs `docs`, which generates the reference pages from the schemas. If `write` is null, the pages are only listed. */
export async function runDocs(write: ((file: string, text: string) => Promise<void>) | null): Promise<CommandResult> {
  const pages = new Map([...resourcePages(), ...parcelPages(), ...rosterPages()]);
  if (write !== null) for (const [file, text] of pages) await write(file, text);
  return { exitCode: EXIT.ok, document: Object.fromEntries(pages), text: () => [...pages.keys(), ""].join("\n") };
}
