// Saves the JSON fields that a release prints for the fleet of `write-fixture.ts`:
//   ROLLCALL_FLEET_MAIN=BUILD/dist/main.js node --import ./test/support/loader/register.mjs THIS_FILE VERSION
import type { ReleaseVersion } from "../releases/fixture.ts";
import { FixtureFleet } from "./fixture-fleet.ts";
import { printedJsonFields } from "./json-fields.ts";
import { writeJsonFields } from "./recorded-json-fields.ts";

const fleet = await FixtureFleet.start(process.argv[2] as ReleaseVersion);
try {
  await fleet.restore();
  writeJsonFields(fleet.version, await printedJsonFields(fleet));
} finally {
  await fleet.stop();
}
process.exit(0);
