import { untranslatable } from "./findings.ts";

/** Stands for all hosts in `hostvars[…].name`, which then means a map from each host to its value. */
export const EVERY_HOST = "*";

const EXTRACT = /\bmap\(\s*["']extract["']\s*,\s*hostvars\s*,\s*(["']\w+["']|\[[\w\s"',]+\])\s*\)/g;
const MEMBERSHIP =
  /(?<=(?:\{\{|\(|\b(?:if|elif|and|or|not))\s*)(["']\w+["'])\s+(not\s+)?in\s+(hostvars\[[\w."'-]+\])(?!\s*[.[|])/g;

/** Rewrites the uses of `hostvars` that name their variable elsewhere, so that it follows the host. */
export function withFixedHostVariables(tag: string): string {
  if (!tag.includes("hostvars")) return tag;
  return tag
    .replace(
      EXTRACT,
      (_whole, keys: string) => `map('extract', hostvars['${EVERY_HOST}'].${keys.match(/\w+/g)?.join(".")})`,
    )
    .replace(MEMBERSHIP, "($3[$1] is $2defined)");
}

/** Returns an expression that maps the name of each node that has it to an attribute such as `.vars.port`. */
export function attributeByNode(attribute: string): string {
  if (!/^(\.[a-z_]\w*)+$/i.test(attribute))
    untranslatable(
      "a computed fact is extracted from hostvars",
      "Loop over nodes('group:NAME'), whose items have facts.",
    );

  const path = attribute.slice(1);
  // `selectattr` accepts only a last key that is missing.
  const tests = path
    .split(".")
    .map((_key, index, keys) => ` | selectattr('${keys.slice(0, index + 1).join(".")}', 'defined')`);
  const found = `nodes('all')${tests.slice(1).join("")}`;
  return `${found} | map(attribute='name') | zip(${found} | map(attribute='${path}')) | items2dict(0, 1)`;
}
