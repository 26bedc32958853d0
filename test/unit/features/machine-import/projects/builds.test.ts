import { expect, it } from "vitest";
import { composeFile, importMachine } from "./imported-machine.ts";

const building = (more: string): string => composeFile(more).replace("    image: app:1\n", "");
const DOCKERFILE = "FROM caddy:2\nCOPY . /srv\n";

it("a build is declared, and its context is copied without what Docker ignores", async () => {
  const { projects, stack, after, read, document } = await importMachine({
    files: {
      "compose.yaml": building("build: { context: image, dockerfile: ../Proxy.dockerfile }"),
      "Proxy.dockerfile": DOCKERFILE,
      "image/.dockerignore": "*.key\n",
      "image/.gitignore": "*\n",
      "image/site/index.html": "hello",
      "image/a.key": "opensesame",
    },
    needs: ["unpublished shop-app:latest"],
  });
  expect([projects[0].status, stack().build, document.rebuild_lacks]).toEqual(["imported", ["app"], []]);
  const source = Object.keys(after).flatMap((path) => path.split("/files/shop/").slice(1));
  expect(source.sort()).toEqual(["Proxy.dockerfile", "compose.yaml", "image/.dockerignore", "image/site/index.html"]);
  expect(read).not.toContain("/opt/shop/image/a.key");
});

it.each([
  ["came from no registry", { Dockerfile: DOCKERFILE }, ["unpublished app:1"], ["app"]],
  ["came from a registry", { Dockerfile: DOCKERFILE }, [], undefined],
  ["has lost its Dockerfile", {}, ["unpublished app:1"], undefined],
])(
  "a named image that %s is imported, and built only if that is needed and possible",
  async (_case, files, needs, build) => {
    const { projects, stack } = await importMachine({
      files: { "compose.yaml": composeFile("build: ."), ...files },
      needs,
    });
    expect([projects[0].status, stack().build]).toEqual(["imported", build]);
  },
);

it.each([
  ["is outside the project", "build: ../other", {}],
  ["is outside the project", "build: https://example.org/app.git", {}],
  ["is missing, or lacks its Dockerfile", "build: .", {}],
  ["holds a writable mount", "build: .\nvolumes: [./data:/data]", { Dockerfile: DOCKERFILE, "data/a": "opensesame" }],
  ["seems to hold a secret", "build: .", { Dockerfile: `${DOCKERFILE}CMD ["redis-cli", "-a", "opensesame"]\n` }],
  ["seems to hold a secret", "build: .", { Dockerfile: DOCKERFILE, a: "opensesame", ".env": "FLAVOUR=opensesame" }],
])("a project is left if its context %s: %s", async (why, service, files) => {
  const { projects, plain } = await importMachine({ files: { "compose.yaml": building(service), ...files } });
  expect(projects[0]).toMatchObject({ status: "left", reason: "build", detail: expect.stringContaining(why) });
  expect(plain).not.toContain("sesame");
});

it("a second machine shares the role only if its context is equal", async () => {
  const files = { "compose.yaml": building("build: ."), Dockerfile: DOCKERFILE };
  const { after } = await importMachine({ files });
  expect((await importMachine({ name: "n2", files }, after)).projects[0].status).toBe("shared");
  const other = await importMachine({ name: "n2", files: { ...files, extra: "1" } }, after);
  expect(other.projects[0]).toMatchObject({
    role: "shop-n2",
    notes: expect.arrayContaining([expect.stringContaining("differs in extra")]),
  });
});

it("placeholders and other dot files are copied, and what git cannot hold is named", async () => {
  const copied = { "uploads/.gitkeep": "", "sessions/.gitignore": "*\n!.gitignore\n", ".gitconfig": "[core]\n" };
  const omitted = { ".gitattributes": "* text\n", ".gitignore": "Dockerfile\n", "logs/.gitignore": "*\n" };
  const { projects, source } = await importMachine({
    files: { "compose.yaml": building("build: ."), Dockerfile: DOCKERFILE, ...copied, ...omitted },
    directories: [".git", "cache", "cache/views", "logs", "uploads"],
  });
  expect(Object.keys(copied).map(source)).toEqual(Object.values(copied));
  expect(Object.keys(omitted).filter((name) => source(name) !== undefined)).toEqual([]);
  expect(projects[0].notes).toEqual([
    expect.stringContaining("Nothing checks"),
    expect.stringContaining("does not get .git, .gitattributes, .gitignore, cache, logs."),
  ]);
});

it("a context that cannot be copied is named with the file and line, also if its service has an image", async () => {
  const files = { "app/Dockerfile": `${DOCKERFILE}RUN true && \\\n  htpasswd -bc /a admin opensesame\n` };
  const cause = "the build context /opt/shop/app of app seems to hold a secret (Dockerfile, line 4)";
  const alone = await importMachine({ files: { "compose.yaml": building("build: app"), ...files } });
  expect(alone.projects[0].detail).toBe(cause);
  const named = await importMachine({
    files: { "compose.yaml": composeFile("build: app"), ...files },
    needs: ["unpublished app:1"],
  });
  expect(named.projects[0]).toMatchObject({
    status: "imported",
    notes: expect.arrayContaining([expect.stringContaining(cause)]),
  });
  expect(named.plain).not.toContain("sesame");
});

it("in the containerd store, an image that Compose did not build here has an unknown origin", async () => {
  const { document } = await importMachine({ files: { "compose.yaml": composeFile() }, needs: ["store containerd"] });
  expect(document.rebuild_lacks).toEqual([{ kind: "origin", name: "app:1", detail: "" }]);
});
