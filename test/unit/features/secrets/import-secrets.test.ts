import { expect, it } from "vitest";
import { runSecretImport } from "../../../../src/features/secrets/import-secrets.ts";
import { FLEET } from "../../../support/desired/text-files.ts";
import { MemoryTree, shown } from "../../../support/workspace/memory-editor.ts";

const FILES = {
  "roster/fleet.yaml": FLEET,
  "roster/secrets/recipients": "age1test\n",
  "roster/secrets/shop_old.age": "kept",
};

async function importText(input: string, prefix = "shop") {
  const tree = new MemoryTree(FILES);
  const ports = { ...tree, cipher: { encrypt: async (value: string) => value } };
  const running = runSecretImport(ports, async () => input, { prefix, generation: null });
  const output = await running.then((result) => JSON.stringify(shown(result)), String);
  return { output, files: tree.all };
}

it.each([
  ['"a b"', "a b"],
  ["'$2y$10$abc'", "$2y$10$abc"],
  ["a$$b", "a$b"],
  ["x$PLAIN", "xhunter2"],
  ["a #b", "a"],
  ["a\\nb", "a\\nb"],
  ['"a\\nb"', "a\nb"],
])("the value %s is stored as Compose reads it, and is not shown", async (written, value) => {
  const { files, output } = await importText(`export PLAIN=hunter2\r\nEMPTY=\nKEY=first\nKEY = ${written}\n`);
  expect(files["roster/secrets/shop_key.age"]).toBe(value);
  expect(output).toContain('{"name":"EMPTY","secret":null},{"name":"KEY","secret":"shop_key"}');
  expect(output).not.toContain("hunter2");
});

it.each([
  ["# Nothing\nA=\n", "has no value"],
  ["A=ENC[AES256_GCM,data:abc]", "still encrypted"],
  ["A=1\nB=x$hunter2", "line 2 has a $"],
  ["A=1\nhunter2", "line 2 is not NAME=value"],
  ["A='hunter2", "line 1 is not NAME=value"],
  ["db:\n  password: hunter2", "line 1 is not NAME=value"],
  [`${"A".repeat(100)}=1`, "is too long"],
  [`A=1\n${"A=$A$A\n".repeat(60)}`, "line 19 is too long"],
  ["NEW=1\nOLD=hunter2", "exists already"],
  ["A=1", "a prefix has only", "../x"],
])("%j stores nothing: %s", async (input, message, prefix = "shop") => {
  const { files, output } = await importText(input, prefix);
  expect(output).toContain(message);
  expect(output).not.toContain("hunter2");
  expect(files).toEqual(FILES);
});

it("accepts a byte-order mark, and names that differ only in case", async () => {
  const { output } = await importText("\uFEFFHTTP_PROXY=a\nhttp_proxy=b\n", "shop");
  expect(output).toContain('"HTTP_PROXY","secret":"shop_http_proxy"');
  expect(output).toContain('"http_proxy","secret":"shop_http_proxy_2"');
});
