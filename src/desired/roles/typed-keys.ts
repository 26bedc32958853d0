import type { Diagnostic } from "../../kit/diagnostic.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import { problemAt } from "../problem-at.ts";
import { writtenTypeOf } from "./written-keys.ts";

/** Returns the keys of a written resource whose values keep the types that variables have. */
export function typedKeysOf(written: unknown): readonly string[] {
  return writtenTypeOf(written)?.templating?.typedKeys ?? [];
}

/** Without `syntax: jinja` every value is text, and a program would read the text `false` as true. */
export function untypedKeyProblems(source: YamlSource, index: number, written: unknown): readonly Diagnostic[] {
  const typed = typedKeysOf(written);
  return (typed.length === 0 ? [] : [...typed, "inherit_vars"])
    .filter((key) => Object.hasOwn(Object(written), key))
    .map((key) =>
      problemAt(source, ["resources", index, key], "key", {
        code: "jinja-not-enabled",
        message: `${key} needs syntax: jinja, which gives values their types`,
        hint: "Add syntax: jinja to this role.",
      }),
    );
}
