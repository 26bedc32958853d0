import { expect } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { LOGIN } from "../measured-fleet.ts";
import { attributesOf, contentOf, sshOptions } from "./peer.ts";

function install(resource) {
  const { type, path } = resource;
  const { mode, owner, group } = attributesOf(resource);
  const options = `-o ${owner} -g ${group} -m ${mode}`;
  return type === "directory"
    ? `install -d ${options} ${path}`
    : `printf %s '${contentOf(resource)}' | install ${options} /dev/stdin ${path}`;
}

/** The lower bound: one `ssh` per node, all at once, with a script that already knows what has to change. */
export function scriptTool(fleet) {
  const everywhere = async (lines) => {
    const runs = fleet.nodes.map(({ address, port }) =>
      runProcess(
        "ssh",
        [...sshOptions(fleet), "-p", String(port), `${LOGIN}@${address}`, LOGIN === "root" ? "sh -es" : "sudo sh -es"],
        {
          stdin: lines.join("\n"),
          timeoutMs: 120_000,
        },
      ),
    );
    for (const { code, stderr } of await Promise.all(runs)) expect(code, stderr).toBe(0);
  };
  let check = [];
  return {
    name: "Shell script",
    check: () => everywhere(check),
    prepare(services, changed) {
      const units = Object.keys(services).join(" ");
      const entries = Object.values(services)
        .flat()
        .filter(({ path }) => path !== undefined);
      check = [
        `sha256sum ${entries.flatMap(({ type, path }) => (type === "directory" ? [] : path)).join(" ")}`,
        `stat -c '%n %a %U %G' ${entries.map(({ path }) => path).join(" ")}`,
        `systemctl show -p ActiveState -p SubState -p UnitFileState -p NeedDaemonReload ${units}`,
      ];
      const steps =
        changed === undefined
          ? [...entries.map(install), "systemctl daemon-reload", `systemctl enable --now ${units}`]
          : [install(entries.find(({ path }) => path === changed.path)), `systemctl restart ${changed.service}`];
      return () => everywhere([...steps, ...check]);
    },
  };
}
