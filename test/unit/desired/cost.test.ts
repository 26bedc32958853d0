import { describe, expect, it, onTestFinished, vi } from "vitest";
import { guardedEdit } from "../../../src/desired/edit/guarded-edit.ts";
import { overlayWrites } from "../../../src/desired/edit/overlay.ts";
import { RoleTemplate } from "../../../src/desired/expansion/role-template.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import type { FileContent } from "../../../src/model/file-content.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";
import { expectLinearGrowth } from "../../support/linear-growth.ts";

/** Returns a fleet with one role for every fifty nodes, and one source file per role. */
function fleetOf(nodes: number) {
  const files: Record<string, string> = { "roster/fleet.yaml": FLEET, "host-roles/host.yaml": role("host") };
  for (let index = 0; index < nodes; index++) {
    const group = index % Math.ceil(nodes / 50);
    files[`roster/nodes/n${index}.yaml`] = node(`n${index}`, `roles: [r${group}]\nlabels: { rack: r${index % 40} }\n`);
    const resources = `\n  - { type: package, name: curl }\n  - { type: file, path: /etc/r${group}, source: conf }`;
    files[`host-roles/r${group}.yaml`] = role(`r${group}`, "", resources);
    files[`host-roles/r${group}/files/conf`] = `conf of ${group}\n`;
  }
  return textFiles(files);
}

// These tests count operations instead of measuring time, so that results do not depend on the machine.
describe("loading the desired state", () => {
  it("reads each YAML file once, and source files no more often in a large fleet than in a small one", () => {
    const often = (nodes: number) => {
      const files = fleetOf(nodes);
      expect(loadDesired(files).diagnostics).toEqual([]);
      const yaml = [...files.reads].filter(([path]) => path.endsWith(".yaml"));
      expect(yaml.length).toBe(files.paths.filter((path) => path.endsWith(".yaml")).length);
      // Digests read one key of fleet.yaml without the parser, so that a typo elsewhere in it does not change them.
      expect(yaml.filter(([, count]) => count !== 1)).toEqual([["roster/fleet.yaml", 2]]);
      return Math.max(...files.reads.values());
    };
    expect(often(500)).toBe(often(50));
  });

  it("loads the same files, and the same edit of them, only once", () => {
    const files = fleetOf(50);
    const writes = [{ path: "host-roles/r0/files/conf", text: "other\n" }];
    const edited = loadDesired(overlayWrites(files, writes));

    expect(loadDesired(files)).toBe(loadDesired(files));
    expect(loadDesired(overlayWrites(files, [...writes]))).toBe(edited);
    expect(loadDesired(overlayWrites(files, [{ ...writes[0], text: "third\n" }])).state).not.toBe(edited.state);
  });

  it.each([
    ["a secret", "roster/secrets/token.age", false],
    ["a role's file", "host-roles/r0/files/conf", true],
  ])("for an edit of %s, renders the roles only if they can depend on it", (_what, path, rendersRoles) => {
    const check = vi.spyOn(RoleTemplate.prototype, "check");
    onTestFinished(() => check.mockRestore());
    const edit = () => ({ writes: [{ path, text: "new\n" }] });

    expect(guardedEdit(fleetOf(50), { generation: null, above: null }, edit, "7c1f0a3b5d7e9f10").ok).toBe(true);
    expect(check.mock.calls.length > 0).toBe(rendersRoles);
  });

  it("validates a Compose file in linear time", () => {
    expectLinearGrowth(12_000, (size) => {
      const services = Array.from({ length: size }, (_, index) => `  s${index}: { image: "app:1" }\n`);
      const stack = "\n  - { type: compose, name: app, source: app, holds_data: [] }";
      const files = textFiles({
        "roster/fleet.yaml": FLEET,
        "roster/nodes/a.yaml": node("a", "roles: [app]\n"),
        "host-roles/app.yaml": role("app", "", stack),
        "host-roles/app/files/app/compose.yaml": `services:\n${services.join("")}`,
      });
      return () => expect(loadDesired(files).state).not.toBeNull();
    });
  });

  it("compares a file that many roles declare in linear, not quadratic, time", () => {
    const digests = (roles: number) => {
      const files: Record<string, string> = { "roster/fleet.yaml": FLEET };
      for (let index = 0; index < roles; index++) {
        files[`host-roles/r${index}.yaml`] = role(`r${index}`, "", "\n  - { type: file, path: /etc/all, source: all }");
        files[`host-roles/r${index}/files/all`] = "the same\n";
      }
      const given = textFiles(files);
      let asked = 0;
      const counted = (content: FileContent | undefined) =>
        content && {
          ...content,
          get sha256() {
            asked++;
            return content.sha256;
          },
        };
      const loaded = loadDesired({ ...given, read: (path) => counted(given.read(path)) });
      expect(loaded.diagnostics).toEqual([]);
      return asked;
    };
    expect(digests(20)).toBeGreaterThanOrEqual(20);
    expect(digests(40)).toBe(2 * digests(20));
  });
});
