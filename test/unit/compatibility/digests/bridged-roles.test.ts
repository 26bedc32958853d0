import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../src/observed/observed-state.ts";
import { reviewTasks } from "../../../../src/resources/ansible-role/review-tasks.ts";
import { unitsOf } from "../../../../src/units/index.ts";
import { BRIDGED_FLEET } from "../../../compatibility/digests/bridged-roles.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const RECORDED = new URL("../../../compatibility/digests/bridged-roles.json", import.meta.url);

it("the roles that release 0.9.0 bridged keep their digests and listings, and run as they are written", () => {
  const { state, diagnostics } = loadDesired(textFiles(BRIDGED_FLEET));
  expect(diagnostics).toEqual([]);

  const found = unitsOf(state, EMPTY_OBSERVED_STATE).map(({ id, digest, spec, targets }) => {
    const [resource] = state.roles.get(id.replace("role:", "")).resources;
    expect(reviewTasks(resource.files, resource.spec).copy).toBe(resource.files);
    const { directory, sha256: files } = resource.spec;
    return [id, { digest, spec, node: targets[0].digest, directory, files, listing: resource.content.sha256 }];
  });
  expect(Object.fromEntries(found)).toEqual(JSON.parse(readFileSync(RECORDED, "utf8")));
});
