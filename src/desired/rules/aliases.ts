import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Checks that each alias identifies exactly one node, because commands accept an alias in place of a name. */
export const checkAliases: ValidationRule = ({ nodes, names }) => {
  const owners = new Map<string, string>();
  return nodes.flatMap((entry) =>
    entry.value.aliases.flatMap((alias, index) => {
      const owner = names.nodes.has(alias) ? alias : owners.get(alias);
      owners.set(alias, entry.stem);
      // `checkDuplicateNames` reports an alias that is listed twice on one node.
      if (owner === undefined || (owner === entry.stem && owner !== alias)) return [];

      const whose = owner === alias ? "is the name of a node" : `is already an alias of ${owner}`;
      return diagnosticAtEntry(entry, ["aliases", index], {
        code: "alias-clash",
        message: `the alias ${alias} ${whose}`,
        hint: "Choose another alias.",
      });
    }),
  );
};
