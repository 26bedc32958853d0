import { RESOURCE_TYPES } from "../../../src/model/node/resource-types.ts";

/** These are also kinds of file system entries, so they count only when compared with the type of a resource. */
const ENTRY_KINDS = ["file", "directory", "link"];
const OTHER_NAMES = RESOURCE_TYPES.filter((name) => !ENTRY_KINDS.includes(name));

const TESTS_OF_A_NAME = [
  new RegExp(`\\btype [!=]== "(${OTHER_NAMES.join("|")})"`),
  /\b(spec|resource|item|fields)\.type [!=]== "/,
  /switch \((\w+\.)*(spec|resource|item|fields)\.type\)/,
  /(Set|Map)<ResourceTypeName\b/,
];

/** The playbook importer writes manifests as a user does, and rearranges what it has written. */
const EXEMPT = ["src/resources/", "src/features/ansible-import/playbooks/"];

/** Finds code that decides by the name of a resource type, and would therefore miss a new one. */
export function typeNameViolations(files) {
  return files
    .filter(({ path }) => path.startsWith("src/") && !EXEMPT.some((directory) => path.startsWith(directory)))
    .flatMap(({ path, text }) =>
      text
        .split("\n")
        .filter((line) => TESTS_OF_A_NAME.some((pattern) => pattern.test(line)))
        .map((line) => `${path}: ${line.trim()} (add a member to ResourceType instead)`),
    );
}
