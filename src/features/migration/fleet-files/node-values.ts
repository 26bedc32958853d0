import { currentFiles } from "../../../desired/current-files.ts";
import { readNodeEntry } from "../../../desired/draft.ts";
import { nodeFile, nodeNamesInPaths } from "../../../desired/layout.ts";
import { cached, once } from "../../../kit/cached.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";

/** Returns the value that each node's own file gives a variable, by the node's name. */
export type NodeValues = (variable: string) => ReadonlyMap<string, unknown>;

/** The nodes' files are parsed only once a template asks for a variable. */
export function readNodeValues(stored: DesiredFiles): NodeValues {
  const nodes = once(() => {
    const files = currentFiles(stored);
    return nodeNamesInPaths(files.paths).flatMap((name) => readNodeEntry(files, nodeFile(name), name).value ?? []);
  });

  const known = new Map<string, ReadonlyMap<string, unknown>>();
  return (variable) =>
    cached(known, variable, () => {
      const defining = nodes().filter(({ value }) => Object.hasOwn(value.vars, variable));
      return new Map(defining.map(({ stem, value }) => [stem, value.vars[variable]]));
    });
}

/** Returns the values of `now`, with those of `before` wherever `after` has changed them. */
export function valuesAfterUndoing(before: NodeValues, after: NodeValues, now: NodeValues): NodeValues {
  return (variable) => {
    const values = new Map(now(variable));
    for (const node of new Set([...before(variable).keys(), ...after(variable).keys()])) {
      const earlier = before(variable).get(node);
      if (earlier === after(variable).get(node)) continue;

      if (earlier === undefined) values.delete(node);
      else values.set(node, earlier);
    }
    return values;
  };
}
