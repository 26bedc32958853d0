import { afterAll, beforeAll, describe } from "vitest";
import { sampled } from "../../tiers.ts";
import { RICH_IMAGE } from "../fleet.ts";
import { installedVersions, withRepository } from "../parcels/apt-repository.ts";
import { bringContainers, mergeImage } from "../parcels/container-fleet.ts";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { bringService, mergeUpgrade, program } from "../parcels/upgrade-fleet.ts";
import { type Change, FILE_SYSTEMS, installCounter, PowerCuts, prepare, SETTINGS } from "./power-cuts.ts";
import { testPowerCuts } from "./seeded-cuts.ts";

/** A kind of parcel. `merge` declares the one with this number, which is 2 or more. */
interface Kind {
  readonly name: string;
  readonly extraPackages?: readonly string[];
  start(fleet: ParcelFleet): Promise<{ look(): Promise<string>; merge(number: number): ReturnType<Change["merge"]> }>;
}

const ask = async ({ canary }: ParcelFleet, command: string) =>
  (await canary.exec(command)).stdout.trim().replace(/\s+/g, " ");

const KINDS: readonly Kind[] = [
  {
    name: "command",
    async start(fleet) {
      await prepare(fleet.canary, "echo 1 >/etc/level; echo 1 >/data/level");
      return {
        look: () => ask(fleet, "cat /etc/level /data/level"),
        async merge(number) {
          fleet.merge(`level-${number}`, {
            payload: { level: `${number}\n` },
            apply: 'cp "$PAYLOAD/level" /etc/level && cp "$PAYLOAD/level" /data/level',
            verify: `test "$(cat /etc/level)" -ge ${number} && test "$(cat /data/level)" -ge ${number}`,
            backup: ["/etc/level", "/data/level"],
            rollback: 'cp "$STATE/before/etc/level" /etc/level && cp "$STATE/before/data/level" /data/level',
            on_failure: "rollback",
          });
          return { unit: `parcel:level-${number}`, state: `${number} ${number}` };
        },
      };
    },
  },
  {
    name: "patch",
    async start(fleet) {
      await withRepository(
        fleet.canary,
        "release main app 1; use_suites main; apt-get -q update; apt-get -qy install app",
      );
      return {
        look: async () => `${await installedVersions(fleet.canary, "app")}${await ask(fleet, "dpkg --verify app")}`,
        async merge(number) {
          await withRepository(fleet.canary, `release main app ${number}`);
          fleet.merge(`patch-${number}`, { kind: "patch", updates: "all" });
          return { unit: `parcel:patch-${number}`, state: `app=${number}` };
        },
      };
    },
  },
  {
    name: "service-upgrade",
    async start(fleet) {
      await bringService(fleet, {});
      return {
        look: () => ask(fleet, "busybox wget -qO- http://127.0.0.1:8000/; cat /etc/api.conf"),
        async merge(number) {
          const version = `2.${number}.0`;
          await fleet.canary.exec(`cat >/srv/releases/${version}`, { stdin: program(version) });
          mergeUpgrade(fleet, version, program(version), { greeting: `hi-${number}` });
          return { unit: `parcel:${version}`, state: `${version} hi-${number} hi-${number}` };
        },
      };
    },
  },
  {
    name: "container-upgrade",
    extraPackages: RICH_IMAGE,
    async start(fleet) {
      const images = await bringContainers(fleet, ["run --restart always"]);
      return {
        look: () =>
          ask(fleet, "docker ps -a --format '{{.Names}} {{.State}}'; docker inspect -f '{{.Config.Image}}' api"),
        async merge(number) {
          const version = number % 2 === 0 ? "2.0.0" : "3.0.0";
          mergeImage(fleet, version, images[version], { id: `image-${number}` });
          return { unit: `parcel:image-${number}`, state: `api running ${images[version]}` };
        },
      };
    },
  },
];

const MATRIX = KINDS.flatMap((kind) => FILE_SYSTEMS.map((disk) => ({ ...kind, disk })));

describe.each(sampled(MATRIX, ({ name, disk }) => name === "command" && disk === "xfs"))(
  "a $name parcel on $disk",
  ({ name, extraPackages, start, disk }) => {
    let fleet: ParcelFleet;
    let cuts: PowerCuts;
    let change: Change;

    beforeAll(async () => {
      fleet = await ParcelFleet.startOnDisks({ id: `power-${name}-${disk}`, nodes: 1, disk, extraPackages });
      fleet.repository.write({ "roster/fleet.yaml": SETTINGS });
      const { look, merge } = await start(fleet);
      await installCounter(fleet.canary);
      let number = 1;
      change = { name, merge: () => merge(++number) };
      cuts = new PowerCuts(fleet, look);
    });
    afterAll(() => fleet?.stop());

    testPowerCuts(
      () => cuts,
      () => [change, change],
    );
  },
);
