import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { MAIN } from "../command-line.ts";
import { startFleet } from "../fleet.ts";
import { runProcess } from "../run-process.ts";

it("a clone of a fleet in a subdirectory stops without its observed state, until workflows --write has moved that", async () => {
  const fleet = await startFleet({ id: "missing-state", nodes: 1 });
  onTestFinished(() => fleet.stop());
  const home = mkdtempSync(join(tmpdir(), "rollcall-missing-state-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const [node] = fleet.nodes;

  async function run(expected: number, script: string): Promise<string> {
    const start = `exec 2>&1; cd '${home}'; export HOME=$PWD ROLLCALL_SSH_KEY_FILE='${fleet.keyFile}'
export GIT_{AUTHOR,COMMITTER}_{NAME=reader,EMAIL=reader@example.org}; rollcall() { '${MAIN}' "$@"; }`;
    const { code, stdout } = await runProcess("bash", ["-ec", `${start}\n${script}`], { timeoutMs: 400_000 });
    expect(code, stdout).toBe(expected);
    return stdout;
  }

  await run(
    0,
    `git init -qb main --bare origin.git; git init -qb main first; rollcall init first/infra; cd first/infra
cp '${fleet.knownHostsFile}' roster/known_hosts
rollcall node add n1 --class server --address ${node.address} --port ${node.port}
git add -A; git commit -qm start; rollcall reconcile
echo '  - { type: file, path: /etc/later, content: applied }' >>host-roles/host.yaml; git commit -qam later
git remote add origin ~/origin.git; git push -qu origin main; git clone -q ~/origin.git ~/second`,
  );
  expect(await run(2, "cd second/infra; rollcall reconcile")).toContain("state-missing");
  expect((await node.exec("test -e /etc/later")).code).toBe(1);

  const write = `cd first/infra; rollcall workflows --write --action acme/rollcall@${"a".repeat(40)}`;
  expect(await run(0, write)).toContain("moved the observed state");
  await run(0, "cd second/infra; rollcall reconcile");
  expect((await node.exec("cat /etc/later")).stdout).toBe("applied");
});
