// This is part of `npm run schemas`. The model layer cannot import the catalogue, so it gets a generated list.
import { writeFileSync } from "node:fs";
import { TYPE_NAMES } from "../../../src/resources/index.ts";

writeFileSync(
  "src/model/node/resource-types.ts",
  `// Generated from src/resources/ by \`npm run schemas\`.
export const RESOURCE_TYPES = [
${TYPE_NAMES.map((name) => `  "${name}",`).join("\n")}
] as const;
`,
);
