import { jsonSchemas } from "../../../desired/schema/json-schemas.ts";
import { type CommandResult, EXIT } from "../../../output/result.ts";

/**
 * Runs `schemas`, which generates the JSON Schemas of the repository's files. If `write` is null, they are only listed.
 */
export async function runSchemas(
  write: ((file: string, text: string) => Promise<void>) | null,
): Promise<CommandResult> {
  const schemas = jsonSchemas();
  if (write !== null) for (const [file, text] of schemas) await write(file, text);
  const document = Object.fromEntries([...schemas].map(([file, text]) => [file, JSON.parse(text)]));
  return { exitCode: EXIT.ok, document, text: () => [...schemas.keys(), ""].join("\n") };
}
