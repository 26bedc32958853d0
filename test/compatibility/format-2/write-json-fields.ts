// Saves the JSON fields that release 0.2.0 prints for the fleet of `write-fixture.ts`:
//   ROLLCALL_FLEET_MAIN=BUILD/dist/main.js node --import ./test/support/loader/register.mjs THIS_FILE
import { writeFileSync } from "node:fs";
import { fixturePath } from "../releases/fixture.ts";
import { FixtureFleet, RELEASE } from "./fixture-fleet.ts";
import { printedJsonFields } from "./json-fields.ts";

const fleet = await FixtureFleet.start();
try {
  await fleet.restore();
  writeFileSync(fixturePath(RELEASE, "json-fields.txt"), `${(await printedJsonFields(fleet)).join("\n")}\n`);
} finally {
  await fleet.stop();
}
process.exit(0);
