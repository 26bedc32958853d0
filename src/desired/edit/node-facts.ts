import { parseDocument } from "yaml";
import type { Facts } from "../../model/node/declared-facts.ts";
import { type EditedYamlText, formatYamlString, hasKey, parseYamlRoot, setYamlMapEntry } from "./yaml-text.ts";

/** A node's file with these facts set. Comments and the other lines stay as they are. */
export function withFacts(text: string, facts: Facts): string {
  const entries = Object.entries(facts);
  if (entries.length === 0) return text;
  if (!hasKey(text, "facts") && parseYamlRoot(text)?.flow !== true) {
    const lines = entries.map(
      ([name, value]) => `  ${name}: ${typeof value === "number" ? value : formatYamlString(value)}\n`,
    );
    return `${text.replace(/\n?$/, "\n")}facts:\n${lines.join("")}`;
  }

  const edited = entries.reduce<EditedYamlText>(
    (result, [name, value]) => result && setYamlMapEntry(result, "facts", name, String(value), []),
    text,
  );
  if (edited !== null) return edited;

  // A file in flow style has no line to add, so it is laid out again.
  const document = parseDocument(text, { schema: "failsafe" });
  for (const [name, value] of entries) document.setIn(["facts", name], String(value));
  return document.toString();
}
