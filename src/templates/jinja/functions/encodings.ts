import { md5, sha1 } from "@noble/hashes/legacy.js";
import { sha256, sha512 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
import { Document, isCollection, isPair, visit } from "yaml";
import { containsSecret, filterMark } from "../secret-marks.ts";
import { typeError } from "../template-error.ts";
import { isList, isMap, pythonText, type TemplateValue } from "../value.ts";
import { asWidth, compareTemplateValues, type FunctionTable } from "./signature.ts";

const HASHES: Readonly<Record<string, (bytes: Uint8Array) => Uint8Array>> = { md5, sha1, sha256, sha512 };
const JSON_PARAMETERS = ["indent", "sort_keys", "ensure_ascii"];
const YAML_PARAMETERS = ["indent", "width", "sort_keys", "default_flow_style"];

export const ENCODING_FUNCTIONS: FunctionTable = {
  quote: { secrets: "deferred", run: (input) => shellWord(pythonText(input ?? "")) },
  b64encode: {
    secrets: "deferred",
    run: (input) => btoa(Array.from(bytesOf(input), (byte) => String.fromCharCode(byte)).join("")),
  },
  b64decode: {
    secrets: "deferred",
    run: (input) =>
      new TextDecoder("utf-8", { fatal: true }).decode(
        Uint8Array.from(atob(pythonText(input)), (letter) => letter.charCodeAt(0)),
      ),
  },
  urlencode: {
    secrets: "deferred",
    run: (input) =>
      isMap(input)
        ? Object.entries(input)
            .map((pair) => pair.map(percentEncoded).join("="))
            .join("&")
            .replaceAll("%20", "+")
        : percentEncoded(input).replaceAll("%2F", "/"),
  },
  to_json: {
    secrets: "kept",
    parameters: JSON_PARAMETERS,
    run: (input, indent = null, sorts = false, isAscii = true) => json(input, { indent, sorts, isAscii }),
  },
  to_nice_json: {
    secrets: "kept",
    parameters: JSON_PARAMETERS,
    run: (input, indent = 4, sorts = true, isAscii = true) => json(input, { indent, sorts, isAscii }),
  },
  tojson: {
    parameters: ["indent"],
    run: (input, indent = null) =>
      json(input, { indent, sorts: true, isAscii: true }).replace(/[<>&']/g, unicodeEscape),
  },
  from_json: { run: (input) => JSON.parse(pythonText(input)) as TemplateValue },
  to_yaml: {
    parameters: YAML_PARAMETERS,
    run: (input, indent = 2, _width = null, sorts = true, flow = null) =>
      yaml(input, asWidth(indent), Boolean(sorts), flow !== false),
  },
  to_nice_yaml: {
    parameters: YAML_PARAMETERS,
    run: (input, indent = 4, _width = null, sorts = true) => yaml(input, asWidth(indent), Boolean(sorts), false),
  },
  hash: { parameters: ["hashtype"], run: hash },
  md5: { run: (input) => hash(input, "md5") },
  sha1: { run: (input) => hash(input) },
  checksum: { run: (input) => hash(input) },
};

function bytesOf(input: TemplateValue): Uint8Array {
  return new TextEncoder().encode(pythonText(input));
}

function hash(input: TemplateValue, name: TemplateValue = "sha1"): string {
  const digest = HASHES[String(name)];
  if (digest === undefined)
    throw typeError(`there is no hash ${name}`, `Use one of ${Object.keys(HASHES).join(", ")}.`);
  return bytesToHex(digest(bytesOf(input)));
}

function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'"'"'`)}'`;
}

function percentEncoded(input: TemplateValue): string {
  return encodeURIComponent(pythonText(input)).replace(
    /[!'()*]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function unicodeEscape(letter: string): string {
  return `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Serializes a value as JSON with Python's separators. */
function json(
  value: TemplateValue,
  options: { indent: TemplateValue; sorts: TemplateValue; isAscii: TemplateValue },
  margin = "\n",
): string {
  if (typeof value === "string" && containsSecret(value)) return filterMark(["to_json"], value);
  if (!isList(value) && !isMap(value))
    return options.isAscii ? JSON.stringify(value).replace(/[^ -~]/g, unicodeEscape) : JSON.stringify(value);

  const inner = margin + " ".repeat(asWidth(options.indent ?? 0));
  const entries = Object.entries(value);
  if (options.sorts && isMap(value)) entries.sort(([a], [b]) => compareTemplateValues(a, b));

  const members = entries.map(
    ([key, member]) => `${isMap(value) ? `${json(key, options)}: ` : ""}${json(member, options, inner)}`,
  );
  const body =
    options.indent === null || members.length === 0
      ? members.join(", ")
      : `${inner}${members.join(`,${inner}`)}${margin}`;
  return isList(value) ? `[${body}]` : `{${body}}`;
}

/** Serializes a value as YAML like PyYAML, which writes the innermost collections on one line by default. */
function yaml(value: TemplateValue, indent: number, sortMapEntries: boolean, hasFlowLeaves: boolean): string {
  const document = new Document(value, { version: "1.1", sortMapEntries, aliasDuplicateObjects: false });
  visit(document, {
    Collection(_, collection) {
      collection.flow =
        collection.items.length === 0 ||
        (hasFlowLeaves && !collection.items.some((item) => isCollection(isPair(item) ? item.value : item)));
    },
  });

  return document.toString({
    indent,
    indentSeq: false,
    singleQuote: true,
    flowCollectionPadding: false,
    lineWidth: 0,
    directives: false,
  });
}
