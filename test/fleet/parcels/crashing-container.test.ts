import { afterAll, beforeAll, expect, it } from "vitest";
import { RICH_IMAGE } from "../fleet.ts";
import { bringContainers, mergeImage } from "./container-fleet.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.start("crashing-container", 1, RICH_IMAGE);
});
afterAll(() => fleet?.stop());

/** Docker doubles its delay with each restart. After the eighth, the container does little but wait for the next. */
const CRASH = `docker exec api sh -c 'printf "#!/bin/sh\\nexit 3\\n" >/api.new; busybox chmod 755 /api.new; busybox mv /api.new /api'
docker restart -t 1 api
until [ "$(docker container inspect -f '{{.RestartCount}}' api)" -ge 8 ]; do sleep 1; done`;

it("an upgraded container that Docker keeps restarting fails the audit, also without a health check", async () => {
  const images = await bringContainers(fleet, ["run --restart always"]);
  mergeImage(fleet, "2.0.0", images["2.0.0"]);
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });

  await fleet.canary.exec(CRASH);
  expect(await fleet.run("audit")).toEqual({ code: 1, text: expect.stringContaining("unhealthy") });
});
