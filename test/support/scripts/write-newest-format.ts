// This is part of `npm run schemas`, and runs once the list of resource types is written.
import { writeFileSync } from "node:fs";
import { RELEASED_FORMATS } from "../../../src/model/observed/stored-format.ts";
import { unreleasedNames } from "../../compatibility/stored-names.ts";

writeFileSync(
  "src/model/observed/newest-format.ts",
  `// Generated from the stored schemas by \`npm run schemas\`.

/** The newest stored format that this build reads and writes, in git and on nodes. */
export const NEWEST_FORMAT = ${RELEASED_FORMATS.length + Math.min(unreleasedNames().length, 1)};
`,
);
