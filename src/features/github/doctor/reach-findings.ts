import type { DesiredState } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { RepoFinding } from "./repo-finding.ts";
import { ruleFinding } from "./repo-findings.ts";

/** Loopback, private, link-local and carrier-grade addresses, the last of which Tailscale uses. */
const PRIVATE_IPV4 =
  /^(10|127|192\.168|169\.254|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))(\.\d+){2,3}$/;
/** Names that no public DNS server resolves. */
const PRIVATE_NAME = /^[^.]+$|\.(local|localhost|localdomain|internal|lan|home\.arpa|ts\.net)\.?$/i;

/**
 * Finds the nodes whose address GitHub's own runners cannot reach. It is only advice, because a step of the workflow may
 * connect a VPN. `workflow` is the text of reconcile.yml.
 */
export function reachFindings({ nodes }: DesiredState, workflow: string): readonly RepoFinding[] {
  if (!/^ +runs-on: ubuntu-/m.test(workflow)) return [];

  const jumps = new Set(nodes.map(({ jump }) => jump));
  const direct = nodes.filter(
    ({ name, jump, inactive }) => jump === null && (inactive === undefined || jumps.has(name)),
  );

  const rule = {
    code: "runner-reach",
    about: "GitHub's runners can reach the nodes",
    change:
      "use a jump host with a public IPv4 address, or connect a VPN in the workflows; see rollcall manual github#network-access",
    advice: true,
  };

  return [...Map.groupBy(direct, ({ address }) => obstacleOf(address))].flatMap(([obstacle, those]) => {
    const names = abbreviateList(those.map(({ name }) => name));
    return obstacle === "" ? [] : ruleFinding(rule, false, `GitHub's runners cannot reach ${names} at ${obstacle}`);
  });
}

function obstacleOf(address: string): string {
  if (address.includes(":")) return "an IPv6 address";
  return PRIVATE_IPV4.test(address) || PRIVATE_NAME.test(address) ? "a private address" : "";
}
