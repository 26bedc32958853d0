import { startAuthority } from "../../fleet/authority.ts";
import { count, describeMeetings, needsEngine, runName, seed } from "../../fleet/pairs/describe-meetings.ts";
import { allMeetings, draw } from "../../fleet/pairs/meetings.ts";
import { loadShapes } from "../../fleet/pairs/shapes.ts";
import { ParcelFleet } from "../../fleet/parcels/parcel-fleet.ts";
import { CONTRACT_PACKAGES } from "../../fleet/resources/catalogue-contract.ts";
import { startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn } from "./support/registry.ts";

// Without PAIRS_COUNT, only meetings with a file are drawn, because those need no packages beyond the engine.
const chosen = allMeetings(loadShapes())
  .filter((one) => needsEngine(one) && (count !== undefined || [one.first.type, one.second.type].includes("file")))
  .toSorted((one, other) => draw(seed, one.title) - draw(seed, other.title))
  .slice(0, count === "all" ? undefined : Number(count ?? 2));

describeMeetings(chosen, async () => {
  const fleet = await startComposeFleet(`compose-pairs-${runName}`, 1, count === undefined ? [] : CONTRACT_PACKAGES);
  const { reference } = await fleet.registry.pushApp("1.0");
  await logIn(fleet.nodes[0]);
  await sh(fleet.nodes[0], `docker pull -q ${reference}`);
  if (count !== undefined) await startAuthority(fleet.nodes[0], { validates: false });
  return new ParcelFleet(fleet);
});
