import { World } from "../run/reconcile-world.ts";

/** Creates one node, on which the health check `pg_isready` fails while /etc/app contains "bad". */
export function checkedNode(secrets = {}) {
  const world = new World(["n1"], secrets);
  const node = world.node("n1");
  const text = () => new TextDecoder().decode(node.files.get("/etc/app")?.content.bytes());
  const resultOf = node.commands.get.bind(node.commands);
  node.commands.get = (run) =>
    resultOf(run) ?? (run === "pg_isready" && text().includes("bad") ? { exitCode: 1, output: "refused" } : undefined);
  const reconcile = async (state, settings) => (await world.reconcile(state, settings)).result;
  return { world, node, text, reconcile };
}
