import { afterAll, beforeAll, describe } from "vitest";
import { isDeep, sampled } from "../../tiers.ts";
import { startAuthority } from "../authority.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { CONTRACT_PACKAGES, contractCases } from "../resources/catalogue-contract.ts";
import { RoleFleet } from "../role-fleet.ts";
import { FILE_SYSTEMS, prepare } from "./power-cuts.ts";
import { prepareResourceCuts } from "./resource-cuts.ts";
import { testPowerCuts } from "./seeded-cuts.ts";

const CASES = contractCases("apt");

/** A case without a rollback would keep the others from being rolled back. */
const GROUPS = [
  { name: "types with a rollback", cases: CASES.filter((one) => !one.isFinal && (isDeep || !one.needsAuthority)) },
  { name: "types without one", cases: CASES.filter((one) => one.isFinal) },
];

const MATRIX = GROUPS.flatMap((group, index) => FILE_SYSTEMS.map((disk) => ({ ...group, index, disk })));

/** The cases do not enable their services: the servers of their set-up, and the one that runs while its file exists. */
const START_AT_BOOT = `cd /etc/systemd/system; mkdir -p /run/systemd/transient
find /run/systemd/transient -name '*.service' ! -name 'rollcall-*' -exec cp -t . {} +
mkdir demo.service.d; printf '[Unit]\\nConditionPathExists=/srv/unit.conf\\n' >demo.service.d/boot.conf
for unit in demo.service $(ls /run/systemd/transient); do [ ! -e $unit ] || ln -s ../$unit multi-user.target.wants/; done
systemctl daemon-reload`;

function proxyUnits(listen: string, target: string): string {
  return `cd /etc/systemd/system
printf '[Socket]\\nListenStream=${listen}\\n[Install]\\nWantedBy=sockets.target\\n' >authority.socket
printf '[Service]\\nExecStart=/lib/systemd/systemd-socket-proxyd ${target}\\n' >authority.service
systemctl -q enable --now authority.socket`;
}

/** Pebble forgets its accounts when it stops, so the node uses that of another, which keeps its power. */
async function useAuthorityOf(other: FleetNode, node: FleetNode): Promise<void> {
  for (const one of [other, node]) await startAuthority(one, { validates: false });
  const [address] = (await prepare(other, `${proxyUnits("14001", "127.0.0.1:14000")}\nhostname -I`)).split(" ");
  await node.exec("cat >>/etc/ssl/certs/ca-certificates.crt", {
    stdin: await prepare(other, "cat /opt/pebble/api.crt"),
  });
  await prepare(
    node,
    `systemctl disable -q certbot.timer; systemctl stop pebble\n${proxyUnits("127.0.0.1:14000", `${address}:14001`)}`,
  );
}

describe.each(sampled(MATRIX, ({ index, disk }) => index === 0 && disk === "xfs"))(
  "$name on $disk",
  ({ cases, index, disk }) => {
    let fleet: Fleet;
    let host: RoleFleet;
    let prepared: Awaited<ReturnType<typeof prepareResourceCuts>>;

    beforeAll(async () => {
      const nodes = cases.some(({ needsAuthority }) => needsAuthority) ? 2 : 1;
      fleet = await startFleet({ id: `power-types-${index}-${disk}`, nodes, disk, extraPackages: CONTRACT_PACKAGES });
      const [node, other] = fleet.nodes;
      if (other !== undefined) await useAuthorityOf(other, node);
      host = new RoleFleet(new ParcelFleet({ ...fleet, nodes: [node] }));
      prepared = await prepareResourceCuts(host, cases);
      await prepare(node, START_AT_BOOT);
    });
    afterAll(async () => {
      host?.fleet.repository.remove();
      await fleet?.stop();
    });

    testPowerCuts(
      () => prepared.cuts,
      () => prepared.cycle,
    );
  },
);
