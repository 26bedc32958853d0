// node delay-proxy.mjs ROUND_TRIP_MS PORT TARGET_PORT: delays TCP. It is started in the network namespace of a test node.
import { connect, createServer } from "node:net";
import { forwardLate } from "./forward-late.mjs";

const [roundTripMs, port, targetPort] = process.argv.slice(2).map(Number);

createServer({ noDelay: true }, (client) => {
  const target = connect({ host: "127.0.0.1", port: targetPort, noDelay: true });
  forwardLate(client, target, roundTripMs / 2);
  forwardLate(target, client, roundTripMs / 2);
}).listen(port, () => console.log("listening"));
