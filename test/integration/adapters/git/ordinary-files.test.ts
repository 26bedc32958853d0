import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { desiredEditor } from "../../../../src/adapters/files/desired-editor.ts";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { runEdit } from "../../../../src/workspace/edit-result.ts";
import { gitFleet } from "../../../support/desired/git-fleet.ts";
import { FLEET, textFiles } from "../../../support/desired/text-files.ts";

it.each([
  ["true", ""],
  ["input", "*.bat -text"],
  ["false", ""],
  ["false", "* text=auto"],
  ["false", "*.bat eol=crlf\nold text"],
])(
  "working tree files are read as git would commit them, with autocrlf=%s and the attributes %j",
  async (autocrlf, attributes) => {
    const fleet = gitFleet();
    fleet.commit({ "roster/old": "a\r\n", "roster/tracked.log": "1" });
    fleet.git("config", "core.autocrlf", autocrlf);
    fleet.git("config", "core.safecrlf", "false");
    fleet.write({
      ".gitattributes": attributes,
      ".gitignore": "*.log",
      "roster/new.log": "1",
      "roster/old": "ab\r\n",
      "roster/a b.bat": "a\r\nb\n",
      "roster/binary": "\0\r\n",
      "roster/large": "line\r\n".repeat(300_000),
    });
    const digests = (files) => files.paths.map((path) => [path, files.read(path).sha256]);
    const before = digests(await gitRepository(fleet.root).workingTree());
    fleet.commit();
    expect(before).toEqual(digests(await gitRepository(fleet.root).at("HEAD")));
  },
);

it("fleet files with a .yml extension are loaded, edited and reported under that name", async () => {
  const fleet = gitFleet();
  fleet.commit({ "roster/fleet.yml": FLEET, "roster/nodes/a.yml": "name: a\nclass: b\naddress: c\n" });
  expect(loadDesired(await gitRepository(fleet.root).at("HEAD")).state?.nodes).toMatchObject([{ name: "a" }]);
  await runEdit(desiredEditor(fleet.root), { generation: null, above: 70 }, () => ({ writes: [] }));
  expect(readFileSync(join(fleet.root, "roster/fleet.yml"), "utf8")).toContain("generation: 71");
  expect(existsSync(join(fleet.root, "roster/fleet.yaml"))).toBe(false);
  fleet.write({ "roster/nodes/a.yml": "name: a\nclass: b\n" });
  expect(loadDesired(await gitRepository(fleet.root).workingTree()).diagnostics).toMatchObject([
    { file: "roster/nodes/a.yml" },
  ]);
});

it("fleet files may use YAML anchors, merge keys, unquoted octal modes and yes/False", () => {
  const { state, diagnostics } = loadDesired(
    textFiles({
      "roster/fleet.yaml": FLEET,
      "roster/nodes/a.yaml": 'name: a\nclass: b\naddress: c\nvars: { a: &a { text: "1", n: 1 }, b: { <<: *a } }\n',
      "host-roles/web.yaml":
        "role: web\nversion: 1\ndescription: A.\nresources:\n- &file { type: file, path: /a, content: a, mode: 0640, create_only: yes }\n- { path: /b, <<: *file, template: False }\n",
    }),
  );
  expect(diagnostics).toEqual([]);
  expect(state?.nodes[0]?.vars.b).toEqual({ text: "1", n: 1 });
  expect(state?.roles.get("web")?.resources[1]?.spec).toMatchObject({
    path: "/b",
    mode: "0640",
    create_only: true,
    template: false,
  });
});

it.each([
  ["roster/known_hosts", "# keys\ngarbage\n", /2 this line is not a host key/],
  ["roster/known_hosts", "a\0b\0", /not UTF-8 text Save it as UTF-8/],
  ["parcels/p1/parcel.yml", "id: p1\n", /parcels\/p1\/parcel.yaml/],
  ["roster/nodes/a.yaml", "name: a\nclass:\u00a0b\naddress: c\n", /U\+00A0/],
])("the loader explains a common mistake in %s", (path, text, expected) => {
  const [first] = loadDesired(textFiles({ "roster/fleet.yaml": FLEET, [path]: text })).diagnostics;
  expect(`${first?.line} ${first?.message} ${first?.hint}`).toMatch(expected);
});
