import { existsSync, readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";

interface JsonSchema {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: JsonSchema | boolean;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
}

const ACTIONS = [".github/action/action.yml", ".github/actions/rollcall/action.yml"];

/**
 * Lists a checkout's public interface apart from commands: keys, JSON fields, action inputs and environment variables.
 */
export function surfaceOf(root: string): readonly string[] {
  const read = (path: string): string => readFileSync(`${root}/${path}`, "utf8");
  const schemas = readdirSync(`${root}/schemas`).filter((file) => file.endsWith(".json"));
  const sources = readdirSync(`${root}/src`, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(".ts"),
  );
  return [
    // A value that is no longer printed breaks no reader, so only the values of input files count.
    ...schemas.flatMap((file) => keysOf(JSON.parse(read(`schemas/${file}`)), `${file} `, !/\.v\d/.test(file))),
    ...ACTIONS.filter((path) => existsSync(`${root}/${path}`)).flatMap((path) =>
      ["inputs", "outputs"].flatMap((part) =>
        Object.keys(parse(read(path))[part]).map((name) => `${path} ${part}.${name}`),
      ),
    ),
    ...sources
      .flatMap((file) => read(`src/${file}`).match(/\bROLLCALL_[A-Z_]*[A-Z]\b/g) ?? [])
      .map((name) => `variable ${name}`),
  ];
}

/** The path of every key that a JSON schema allows, and with `withValues` each enumerated value. */
export function keysOf(schema: JsonSchema | boolean | undefined, path: string, withValues: boolean): readonly string[] {
  if (typeof schema !== "object") return [];
  const type = schema.properties?.type?.const ?? (withValues ? schema.properties?.event?.const : undefined);
  const own = type === undefined ? path : `${path}<${type}>`;
  return [
    ...(withValues ? (schema.enum ?? [schema.const]) : []).flatMap((value) =>
      typeof value === "string" ? `${path} = ${value}` : [],
    ),
    ...Object.entries(schema.properties ?? {}).flatMap(([key, inner]) => [
      `${own}.${key}`,
      ...keysOf(inner, `${own}.${key}`, withValues),
    ]),
    ...keysOf(schema.items, `${path}[]`, withValues),
    ...keysOf(schema.additionalProperties, `${path}.*`, withValues),
    ...[schema.anyOf, schema.oneOf, schema.allOf].flat().flatMap((inner) => keysOf(inner, path, withValues)),
  ];
}
