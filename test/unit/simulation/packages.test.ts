import { describe, expect, it } from "vitest";
import { contentText, textContent } from "../../../src/model/text-content.ts";
import { simulateOperation } from "../../../src/shell/operations/index.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { putFile, putLink } from "../../../src/simulation/files/file-operations.ts";
import { FileTree } from "../../../src/simulation/files/file-tree.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { repositoryPackage } from "../../../src/simulation/packages/package-repository.ts";
import { asking, node, PROBER_UNIT, path, REPOSITORY, unit } from "../../support/simulation/fixture.ts";

const install = (of: MemoryNode, name: string, version: string | null = null) =>
  simulateOperation(of, { do: "install-package", name, version, repair: false });
const remove = (of: MemoryNode, name: string) => simulateOperation(of, { do: "remove-package", name });
const fact = (of: MemoryNode, name: string) => answerQueries(of, asking({ packages: [name] })).packages.get(name);
const text = (of: MemoryNode, at: string) => {
  const entry = of.files.follow(at);
  return entry?.type === "file" ? contentText(entry.content) : undefined;
};

describe("packages on a simulated node", () => {
  it("install at the newest version by default, and upgrade or downgrade to a requested one", () => {
    const web = node();
    for (const [version, expected] of [
      [null, "1.10"],
      ["1.2", "1.2"],
      [null, "1.2"],
      ["1.10", "1.10"],
    ] as const) {
      expect(install(web, "tool", version)).toBeNull();
      expect(fact(web, "tool")?.instances.map((one) => one.version)).toEqual([expected]);
    }
  });

  it("keep an edited conffile, replace an unedited one, and leave it behind on removal", () => {
    const web = node();
    install(web, "conf", "1.0");
    install(web, "conf", "2.0");
    expect(text(web, "/etc/conf.conf")).toBe("two\n");
    putFile(web, "/etc/conf.conf", "mine\n");
    install(web, "conf", "1.0");
    expect(text(web, "/etc/conf.conf")).toBe("mine\n");
    expect(remove(web, "conf")).toBeNull();
    expect(fact(web, "conf")?.instances).toMatchObject([{ want: "deinstall", flag: "ok", status: "config-files" }]);
    expect(text(web, "/etc/conf.conf")).toBe("mine\n");
    expect(remove(web, "conf")).toBeNull();
    expect(install(web, "conf")).toBeNull();
    expect(fact(web, "conf")?.instances).toMatchObject([{ want: "install", status: "installed", version: "2.0" }]);
    expect(text(web, "/etc/conf.conf")).toBe("mine\n");
  });

  it("install their dependencies", () => {
    const web = node();
    expect(install(web, "needs-tool")).toBeNull();
    expect(fact(web, "tool")?.instances).toHaveLength(1);
  });

  it("can be installed by a virtual name, and are reported as its provider", () => {
    const web = node();
    expect(fact(web, "mta")).toEqual({ instances: [], providedBy: [] });
    expect(install(web, "mta")).toBeNull();
    expect(fact(web, "mta")).toEqual({ instances: [], providedBy: ["mta-a"] });
  });

  it("have one instance per architecture, and the bare name removes only the native one", () => {
    const web = node();
    install(web, "arch");
    expect(fact(web, "arch")?.instances).toMatchObject([{ architecture: "amd64", native: true }]);
    install(web, "arch:i386");
    expect(fact(web, "arch")?.instances).toMatchObject([{ native: true }, { architecture: "i386", native: false }]);
    expect(fact(web, "arch:i386")).toEqual(fact(web, "arch"));
    expect(remove(web, "arch")).toBeNull();
    expect(fact(web, "arch")?.instances).toMatchObject([{ architecture: "i386" }]);
  });

  it("stay held after an install that changes nothing", () => {
    const web = node();
    install(web, "tool", "1.2");
    const held = web.packages.get("tool:all");
    if (held === undefined) throw new Error("not installed");
    web.packages.set("tool:all", { ...held, want: "hold" });
    expect(install(web, "tool")).toBeNull();
    expect(install(web, "tool", "1.2")).toBeNull();
    expect(fact(web, "tool")?.instances).toMatchObject([{ want: "hold", flag: "ok", status: "installed" }]);
  });

  it("start their systemd units on install and stop them on removal", () => {
    const starts = ["gyrum-prober.service"];
    const files = [
      {
        path: "/lib/systemd/system/gyrum-prober.service",
        content: textContent(PROBER_UNIT),
        mode: "0644",
        conffile: false,
      },
    ];
    const repository = [repositoryPackage({ name: "eager", version: "1", starts, files })];
    const web = debianNode({ name: "web", repository, installed: ["eager"] });
    const prober = () =>
      answerQueries(web, asking({ units: [unit("gyrum-prober.service")] })).units.get("gyrum-prober.service");
    expect(prober()).toMatchObject({ activeState: "active", unitFileState: "enabled" });
    remove(web, "eager");
    expect(prober()).toMatchObject({ activeState: "inactive", needDaemonReload: true });
    simulateOperation(web, { do: "reload-daemon", user: null });
    expect(prober()).toMatchObject({ activeState: "inactive", loadState: "not-found" });
  });
});

describe("debianNode", () => {
  it("derives the same machine id from the same name, and a different one from another name", () => {
    const id = (name: string) =>
      answerQueries(debianNode({ name, repository: REPOSITORY }), asking({})).identity.machineId;
    expect(id("a")).toMatch(/^[0-9a-f]{64}$/);
    expect([id("a"), id("b")]).toEqual([id("a"), id("b")]);
    expect(id("a")).not.toBe(id("b"));
  });

  it("creates the requested files, users and groups, and throws for an unknown package", () => {
    const web = debianNode({ name: "web", files: { "/srv/a/b": "c" }, users: ["ann"], groups: ["crew"] });
    expect(
      simulateOperation(web, { do: "make-directory", path: "/srv/a", owner: "ann", group: "crew", mode: "0600" }),
    ).toBeNull();
    expect(() => debianNode({ name: "web", installed: ["nothing"] })).toThrow("no package nothing");
  });
});

describe("the file tree of a simulated node", () => {
  it("follows symlinks in parent directories, but not in the last path component", () => {
    const web = node();
    putFile(web, "/srv/data/x", "x");
    putLink(web, "/etc/data", "../srv/./data");
    putLink(web, "/etc/loop", "loop");
    expect(web.files.get("/etc/data")).toMatchObject({ type: "link" });
    expect(text(web, "/etc/data/x")).toBe("x");
    expect(web.files.get("/etc/loop/x")).toBeUndefined();
    expect(web.files.follow("/etc/loop")).toBeUndefined();
    const facts = answerQueries(
      web,
      asking({ paths: [path("/etc/data"), path("/etc/data/x"), path("/etc/hostname/x")] }),
    );
    expect([...facts.paths.values()].map((fact) => fact.found?.type)).toEqual(["link", "file", undefined]);
    web.files.remove("/etc/data");
    expect(text(web, "/etc/data/x")).toBeUndefined();
  });

  it("lists only the direct children of a directory", () => {
    const tree = new FileTree();
    const directory = { type: "directory", mode: "0755", owner: "root", group: "root", immutable: false } as const;
    for (const at of ["/b", "/a", "/a/x", "/a/x/y"]) tree.put(at, directory);
    expect([tree.list("/"), tree.list("/a"), tree.list("/b")]).toEqual([["a", "b"], ["x"], []]);
  });
});
