/**
 * Escapes control characters, invisible characters and lookalike letters, so that untrusted text can neither control a
 * terminal nor impersonate other text.
 */
export function escapeUnprintable(text: string): string {
  if (/^[ -~]*$/.test(text)) return text;
  return text.replace(UNSEEN, escapeCharacter).replace(/\p{L}+/gu, withoutLookAlikes);
}

/** Matches control and invisible characters, unusual spaces, and lookalikes of `-`, `.`, `/` and `:`. */
const UNSEEN =
  /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}\u00a0\u1680\u2000-\u200a\u202f\u205f\u2800\u3000\u2010\u2011\u2024\u2044\u2215\u2236\u29f8\ua789\uff01-\uff5e\u{1d400}-\u{1d7ff}]/gu;

/** Matches a word made only of Cyrillic and Greek letters that look like Latin ones. */
const LOOK_ALIKE = /^[аеорсухіјѕһԁԛԝӏАВЕКМНОРСТУХІЈЅονΑΒΕΖΗΙΚΜΝΟΡΤΥΧѵ]{2,}$/u;

/** Escapes the non-Latin letters of a word that mixes scripts or only looks Latin, since it may be meant to deceive. */
function withoutLookAlikes(word: string): string {
  const isMixed =
    /\p{Script=Latin}/u.test(word) && /[\p{Script=Cyrillic}\p{Script=Greek}\p{Script=Armenian}]/u.test(word);
  if (!isMixed && !LOOK_ALIKE.test(word)) return word;
  return word.replace(/\P{Script=Latin}/gu, escapeCharacter);
}

function escapeCharacter(character: string): string {
  if (character === "\n") return "\\n";
  if (character === "\t") return "\\t";
  if (character === "\r") return "\\r";
  const code = character.codePointAt(0) ?? 0;
  if (code > 0xffff) return `\\u{${code.toString(16)}}`;
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, "0")}` : `\\u${code.toString(16).padStart(4, "0")}`;
}

/**
 * Serializes a document for `--json`, also escaping the control and invisible characters that `JSON.stringify` leaves
 * as they are.
 */
export function terminalSafeJson(document: unknown): string {
  return JSON.stringify(document, null, 2).replace(
    /[\u007f-\u009f\p{Cf}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]/gu,
    escapeInJson,
  );
}

function escapeInJson(character: string): string {
  const units = Array.from({ length: character.length }, (_, index) => character.charCodeAt(index));
  return units.map((unit) => `\\u${unit.toString(16).padStart(4, "0")}`).join("");
}

/** Splits a program's output into lines that are safe to print. Tabs are kept, because they align its columns. */
export function escapeOutputLines(output: string): readonly string[] {
  const lines = output === "" ? [] : output.replace(/\r?\n$/, "").split(/\r?\n/);
  return lines.map((line) => line.split("\t").map(escapeUnprintable).join("\t"));
}
