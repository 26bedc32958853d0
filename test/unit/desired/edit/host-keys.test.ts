import { expect, it } from "vitest";
import type { EditRequest } from "../../../../src/desired/edit/guarded-edit.ts";
import { removeNode, renameNode, setNode, withHostKeys } from "../../../../src/desired/edit/node-edits.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";
import { FLEET, node, textFiles } from "../../../support/desired/text-files.ts";

const KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIH3YQ1Yf5f2QBTqv2KmoY1eMfzFRqP4XDZ2fmvUiTcZc";
const HOSTS = `# ours\na.example.org ${KEY}\nB.example.org,old ${KEY}\n[c.example.org]:2222 ${KEY}\n`;
const FILES = textFiles({
  "roster/fleet.yaml": FLEET,
  "roster/known_hosts": HOSTS,
  "roster/nodes/a.yaml": node("a"),
  "roster/nodes/b.yaml": node("b"),
  "roster/nodes/c.yaml": node("c", "port: 2222\n"),
});

function hostsAfter(edit: (files: DesiredFiles) => EditRequest) {
  const wish = withHostKeys(edit)(FILES);
  if ("diagnostics" in wish) throw new Error(wish.diagnostics[0]?.message);
  return wish.writes.find(({ path }) => path === "roster/known_hosts")?.text ?? HOSTS;
}

it("a node's known_hosts entry follows its address and port, and is removed with the node", () => {
  expect(hostsAfter(removeNode("a"))).toBe(HOSTS.replace(`a.example.org ${KEY}\n`, ""));
  expect(hostsAfter(removeNode("b"))).toBe(HOSTS.replace("B.example.org,old", "old"));
  expect(hostsAfter(renameNode("a", "web"))).toBe(HOSTS);
  expect(hostsAfter(setNode("a", [{ do: "set", key: "class", value: "other" }]))).toBe(HOSTS);
  expect(hostsAfter(setNode("c", [{ do: "remove", key: "port" }]))).toBe(
    HOSTS.replace("[c.example.org]:2222", "c.example.org"),
  );
  const moved = setNode("a", [{ do: "set", key: "address", value: "192.0.2.7" }]);
  expect(hostsAfter(moved)).toBe(HOSTS.replace("a.example.org", "192.0.2.7"));
});
