import { nodeWork } from "../../../../src/engine/node/node-work.ts";
import { firstDigestsOf } from "../../../../src/features/migration/nodes/first-digests.ts";
import { stackRecordPath } from "../../../../src/model/node/stack-facts.ts";
import { modelOf } from "../../../../src/resources/compose/compose-spec.ts";
import { findStack } from "../../../../src/resources/compose/find-stack.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { recordLines } from "../../../../src/simulation/stacks/read-stacks.ts";
import type { Shop } from "./memory-shop.ts";

/** Rewrites the record of the installed shop as that release would have written it. */
export function recordAsOf(release: "0.4.0" | "0.10.0", shop: Shop): void {
  const { roles } = nodeWork(shop.state, shop.state.nodes[0], null, shop.world.secrets);
  const spec = findStack(
    roles.flatMap(({ resources }) => resources),
    "shop",
  );
  const node = shop.world.node("n1");
  const lines = recordLines(node, "shop").map((line) => {
    const words = line.split(" ");
    if (words[0] !== "service") return line;
    const service = modelOf(spec).services.find(({ name }) => name === words[1]);
    const older = words.with(2, firstDigestsOf(spec).ofService(service).digest);
    return (release === "0.4.0" ? older.slice(0, 8) : older).join(" ");
  });
  putFile(node, stackRecordPath("shop"), `${lines.join("\n")}\n`);
}
