import { expect, it } from "vitest";
import { displaySecretMarks } from "../../../../src/templates/jinja/secret-marks.ts";
import { imported } from "./imported.ts";

const statusOf = (code) =>
  imported(["template: src=a.j2 dest=/a"], {
    "roles/app/templates/a.j2": `{{ ${code} }}`,
    "roles/app/defaults/main.yml": "text: 1.0.0",
  }).tasks[0].status;

it.each([
  ["text | regex_replace('a{,2}', 'x')", "text | regex_replace('a{0,2}', 'x')"],
  ['text is match("[^]]")', 'text is match("[^a]")'],
  ["[text] | select('search', '[]a]') | join", "[text] | select('search', '[a]') | join"],
  ["text is version('1.0', '==', strict=True)", "text is version('1.0', '==')"],
  ["text.isdigit()", "text.upper()"],
])("%s is reported, because templates evaluate it differently, and %s is translated", (differing, same) => {
  expect([statusOf(differing), statusOf(same)]).toEqual(["untranslated", "translated"]);
});

it.each([
  ["hunter2\n", "<secret age:api-token>\n"],
  ["hunter2", "<secret age:api-token>"],
])("a secret file with the text %j is written as %j, although the secret has no final newline", (text, written) => {
  const result = imported(["copy: src=api-token dest=/a"], { "roles/app/files/api-token": text });
  const [{ content }] = result.declared("a");
  expect(displaySecretMarks(new TextDecoder().decode(content.bytes()))).toBe(written);
});
