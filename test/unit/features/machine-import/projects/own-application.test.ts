import { expect, it } from "vitest";
import { importMachine, NEW_FLEET } from "./imported-machine.ts";

const COMMIT = "1".repeat(40);
const URL = "git@example.org:acme/shop.git";
const TREE = "host-roles/shop/files/shop";
const ADD = `rollcall vendor add ${URL} --ref ${COMMIT} --into ${TREE}`;

const FILES = { "compose.yaml": "services: { app: { build: ., restart: always } }\n", Dockerfile: "FROM app:1\n" };
const checkout = (url = URL) => ({ "/opt/shop": [`url ${url}`, "branch main", `commit ${COMMIT}`] });

it("an application in a checkout of its own gets the commands that follow it, each on one line", async () => {
  const { text, stack } = await importMachine({ files: FILES, modes: { Dockerfile: "0664" }, probes: checkout() });
  expect(text).toContain(ADD);
  expect(text).toContain("rollcall vendor update shop --ref main");
  expect(stack().modes).toBeUndefined();
});

it.each(["/srv/git/shop.git", "https://ci:hunter2@example.org/shop.git", "--upload-pack=x:y"])(
  "the remote %s is not offered",
  async (url) => {
    const { plain } = await importMachine({ files: FILES, probes: checkout(url) });
    expect(plain).not.toMatch(/vendor add|hunter2/);
  },
);

it("an application that cannot be copied is imported once it is vendored, unless the node differs", async () => {
  const files = { ...FILES, "logo.png": "\0" };
  const first = await importMachine({ files, probes: checkout() });
  expect(first.projects).toMatchObject([{ status: "left", reason: "build", commands: [ADD] }]);

  const vendored = {
    ...NEW_FLEET,
    ...Object.fromEntries(Object.entries(files).map(([name, text]) => [`${TREE}/${name}`, text])),
    "roster/vendor.yaml": JSON.stringify({ trees: { [TREE]: { source: URL } } }),
  };
  const second = await importMachine({ files, probes: checkout() }, vendored);
  expect(second.projects, second.text).toMatchObject([{ status: "imported", role: "shop" }]);
  expect(second.stack()).toMatchObject({ source: "shop", build: ["app"] });
  expect(second.document.changed.filter((path) => path.startsWith(TREE))).toEqual([]);

  const edited = await importMachine({ files: { ...files, Dockerfile: "FROM app:2\n" }, probes: checkout() }, vendored);
  expect(edited.projects).toMatchObject([{ status: "left", detail: expect.stringContaining("Dockerfile") }]);
});

it("an origin that vendor cannot fetch gets the commands with a placeholder for its address", async () => {
  const { plain } = await importMachine({ files: FILES, probes: checkout("git://example.org/shop.git") });
  expect(plain).toContain(ADD.replace(URL, "HTTPS_OR_SSH_URL"));
});
