import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import type { FileContent } from "../../../src/model/file-content.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";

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
