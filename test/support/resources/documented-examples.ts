import { parse } from "yaml";
import { RESOURCE_CATALOGUE } from "../../../src/resources/index.ts";

/** Returns the example from the page of each type that is not listed, so that a new type needs no line in other tests. */
export function examplesExcept(listed: readonly string[]) {
  return RESOURCE_CATALOGUE.filter(({ type }) => !listed.includes(type)).flatMap(({ docs }) =>
    parse(docs.example, { schema: "failsafe" }),
  );
}
