import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { runBootstrap } from "../../../../src/features/roster/access/bootstrap.ts";
import { bootstrapSteps } from "../../../../src/features/roster/access/render-bootstrap-steps.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { DesiredEditor } from "../../../../src/ports/desired-editor.ts";
import type { Repository } from "../../../../src/ports/repository.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { emptyDirectory } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";

it("the git command that bootstrap prints commits the new node, but not the user-data with its private key", () => {
  const directory = emptyDirectory();
  gitIn(directory, "init", "--quiet");
  gitIn(directory, "config", "user.name", "Test");
  gitIn(directory, "config", "user.email", "test@example.org");
  mkdirSync(join(directory, "roster/nodes"), { recursive: true });
  for (const path of ["roster/known_hosts", "roster/nodes/web-04.yaml", "user-data.yaml", "staged.yaml"])
    writeFileSync(join(directory, path), "x\n");
  gitIn(directory, "add", "staged.yaml");
  const printed = bootstrapSteps({ name: "web-04", port: 22, replaced: null }, [], PLAIN);
  const commit = printed.split("\n").find((line) => line.includes("git commit")) ?? "";
  execFileSync("sh", ["-ec", commit], { cwd: directory });
  expect(gitIn(directory, "ls-tree", "-r", "--name-only", "HEAD").split("\n")).toEqual([
    "roster/known_hosts",
    "roster/nodes/web-04.yaml",
  ]);
});

it("bootstrap warns when it replaces a node's existing host key", async () => {
  const files = {
    "roster/fleet.yaml": "version: 3\ngeneration: 1\n",
    "roster/nodes/a.yaml": "name: a\nclass: x\naddress: a.example.org\n",
    "host-roles/host.yaml": "role: host\nversion: 1\ndescription: x\nresources: []\n",
  };
  const asideWith = async (knownHosts: string) => {
    const tree = textFiles({ ...files, "roster/known_hosts": knownHosts });
    const editor: DesiredEditor = {
      exclusively: async (edit) => ({ kind: "done", result: edit(tree, "0".repeat(32)).result }),
    };
    const repository = { workingTree: async () => tree } as unknown as Repository;
    const hostKey = { private: "x\n", public: "ssh-ed25519 NEW a" };
    const answer = await runBootstrap({ repository, editor }, { name: "a", generation: null, opens: [], hostKey });
    return answer.aside?.(PLAIN);
  };
  const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDJVuyQ5VxJbz0HAjoXZmDlmuPpVrqODmYpkOS8Q2Vog";
  expect(await asideWith(`other,A.example.org ${key}\n`)).toMatch(
    new RegExp(
      `the host key that a had is replaced: user-data that was printed before is void.*\n.*was: other,A.example.org ${key}\n`,
    ),
  );
  expect(await asideWith(`other ${key}\n`)).not.toContain("is replaced");
});
