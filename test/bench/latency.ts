import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { forwardLate } from "./forward-late.mjs";

/** The same fleet behind loopback proxies that add this round-trip time. Unlike netem, they need no kernel module. */
export async function withLatency(fleet, roundTripMs, directory) {
  const proxies = fleet.nodes.map(({ address, port }) =>
    createServer({ noDelay: true }, (client) => {
      const node = connect({ host: address, port, noDelay: true });
      forwardLate(client, node, roundTripMs / 2);
      forwardLate(node, client, roundTripMs / 2);
    }).listen(0, "127.0.0.1"),
  );
  await Promise.all(proxies.map((proxy) => once(proxy, "listening")));
  const nodes = fleet.nodes.map(({ name }, index) => ({
    name,
    address: "127.0.0.1",
    port: proxies[index].address().port,
  }));

  const known = readFileSync(fleet.knownHostsFile, "utf8").split("\n");
  const lines = fleet.nodes.map(({ address }, index) =>
    known.find((line) => line.split(/[\s,[\]]/).includes(address)).replace(/^\S+/, `[127.0.0.1]:${nodes[index].port}`),
  );
  const knownHostsFile = join(directory, "known_hosts");
  writeFileSync(knownHostsFile, `${lines.join("\n")}\n`);

  const stop = () => {
    for (const proxy of proxies) proxy.close();
    return fleet.stop();
  };
  return { nodes, keyFile: fleet.keyFile, knownHostsFile, stop };
}
