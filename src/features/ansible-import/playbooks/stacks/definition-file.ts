import { stringify } from "yaml";
import { isList, isMap, mapValues, type TemplateValue } from "../../../../templates/jinja/value.ts";
import { containsJinja, withJinjaFilters } from "../values.ts";

export interface DefinitionFile {
  readonly text: string;
  readonly isTemplate: boolean;
  /** The secrets that were written in the definition, by the variables that now stand for them. */
  readonly env: Readonly<Record<string, TemplateValue>>;
}

/** Writes an inline `definition` as a Compose file. Each computed value becomes JSON, so that no text breaks the YAML. */
export function definitionFile(definition: TemplateValue): DefinitionFile {
  const env: Record<string, TemplateValue> = {};
  const tags: string[] = [];
  const placeholder = (text: string): string =>
    containsJinja(text) ? `rollcall-tag-${tags.push(withJinjaFilters(text, "to_json")) - 1}` : text;

  const convert = (value: TemplateValue): TemplateValue => {
    if (isList(value)) return value.map(convert);
    if (!isMap(value)) return typeof value === "string" ? placeholder(value) : value;
    if (!("secret_ref" in value))
      return Object.fromEntries(
        Object.entries(mapValues(value, convert)).map(([key, item]) => [placeholder(key), item]),
      );
    const name = `SECRET_${Object.keys(env).length + 1}`;
    env[name] = value;
    return `\${${name}}`;
  };
  const yaml = stringify(convert(definition), { aliasDuplicateObjects: false, compat: "yaml-1.1", lineWidth: 0 });
  const text = yaml.replace(/rollcall-tag-(\d+)/g, (whole, index: string) => tags[Number(index)] ?? whole);
  return { text, isTemplate: tags.length > 0, env };
}
