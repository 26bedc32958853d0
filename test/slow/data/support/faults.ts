import type { FleetNode } from "../../../fleet/fleet-node.ts";
import { sh } from "../../compose/support/docker-node.ts";

export type Repair = () => Promise<unknown>;

export async function fillDisk(node: FleetNode): Promise<Repair> {
  await sh(
    node,
    "fallocate -l $(($(df -B1 --output=avail / | tail -n 1) - 65536)) /filler; ! cat /dev/zero >>/filler 2>/dev/null",
  );
  return () => sh(node, "rm /filler");
}

export async function cutLink(node: FleetNode): Promise<Repair> {
  await node.cut();
  return () => node.heal();
}

export async function cutPower(node: FleetNode): Promise<void> {
  await node.kill({ afterCommit: true });
  await node.start();
}

/** Makes a swap fail once the present files have been moved aside. */
export async function breakSwaps(node: FleetNode): Promise<Repair> {
  await sh(
    node,
    `cd /usr/local/sbin; printf '#!/bin/sh\\ncase $* in */stage/*) exit 1 ;; esac\\nexec /usr/bin/mv "$@"\\n' >mv; chmod +x mv`,
  );
  return () => sh(node, "rm /usr/local/sbin/mv");
}
