import { untranslatable } from "../findings.ts";
import {
  guardedCommandResource,
  type ImportedResourceFields,
  type ModuleArguments,
  mayBeOmitted,
  sh,
  shellOptions,
  shellWord,
} from "./module.ts";

const TARGETS = { allow: "ACCEPT", deny: "DROP", reject: "REJECT" };
const CHAINS = { incoming: "INPUT", outgoing: "OUTPUT", routed: "FORWARD" };

/** A dry run also skips the IPv6 half of a `limit` rule, as unsupported. */
const SKIPS_RULE = `echo "$answer" | grep -q '^Skipping adding existing rule' && ! echo "$answer" | grep -v ^Skipping\n`;

/** The dry run of a deletion prints the remaining rules, for each IP version that it concerns. */
const KEEPS_ALL_RULES = `echo "$answer" | grep -q '^:ufw' && ! for version in '' 6; do
  echo "$answer" | grep -q "^:ufw$version-user-input" && grep '^### tuple' "/etc/ufw/user$version.rules"
done | grep -vxF "$answer"
`;

function state(args: ModuleArguments): ImportedResourceFields {
  const isActive = "ufw status | grep -qx 'Status: active'";
  const isEnabled = "grep -qx ENABLED=yes /etc/ufw/ufw.conf";
  return args.choice("state", ["enabled", "disabled"]) === "enabled"
    ? { ...guardedCommandResource("ufw --force enable", `${isEnabled} && ${isActive}`), undo: "ufw disable" }
    : guardedCommandResource("ufw disable", `! ${isEnabled} && ufw status | grep -qx 'Status: inactive'`);
}

function policy(args: ModuleArguments): ImportedResourceFields {
  const wanted = args.choice(args.raw("policy") === undefined ? "default" : "policy", ["allow", "deny", "reject"]);
  const direction = args.choice("direction", ["incoming", "outgoing", "routed"]);
  const setting = `DEFAULT_${CHAINS[direction]}_POLICY="${TARGETS[wanted]}"`;
  return guardedCommandResource(`ufw default ${wanted} ${direction}`, sh`grep -qxF ${setting} /etc/default/ufw`);
}

function rule(args: ModuleArguments): ImportedResourceFields {
  const direction = args.value("direction");
  if (mayBeOmitted(direction) || mayBeOmitted(args.value("rule")))
    untranslatable("the rule or its direction may be omitted", "Write one command for each rule.");

  // An empty argument counts as missing.
  const optional = (...names: readonly string[]): string | undefined =>
    args.raw(...names) === undefined || args.settled(...names) === "" ? undefined : String(args.valueAsText(...names));
  const isDeleted = args.isOn("delete");
  const words =
    shellOptions({ route: args.isOn("route"), delete: isDeleted }) +
    ` ${shellWord([args.text("rule"), ...(direction === undefined ? [] : [direction])])}` +
    shellOptions({
      on: optional("interface", "if"),
      "in on": optional("interface_in", "if_in"),
      "out on": optional("interface_out", "if_out"),
      log: args.isOn("log"),
      from: args.valueOr("any", "from_ip", "from", "src"),
      port: optional("from_port"),
    }) +
    shellOptions({
      to: args.valueOr("any", "to_ip", "dest", "to"),
      port: optional("to_port", "port"),
      proto: optional("proto", "protocol"),
      app: optional("name", "app"),
      comment: optional("comment"),
    });

  return guardedCommandResource(
    `ufw${words}`,
    `answer=$(ufw --dry-run${words}) || exit\n${isDeleted ? KEEPS_ALL_RULES : SKIPS_RULE}`,
  );
}

function logging(args: ModuleArguments): ImportedResourceFields {
  const level = args.choice("logging", ["on", "true", "off", "false", "low", "medium", "high", "full"]);
  const hasLevel = (name: string): string => `grep -qx LOGLEVEL=${name} /etc/ufw/ufw.conf`;
  if (level === "on" || level === "true") return guardedCommandResource("ufw logging on", `! ${hasLevel("off")}`);
  const name = level === "false" ? "off" : level;
  return guardedCommandResource(`ufw logging ${name}`, hasLevel(name));
}

/** Translates `ufw` to the commands that the module runs, in its order. */
export function ufwModule(args: ModuleArguments): readonly ImportedResourceFields[] {
  const parts = [
    [state, "state"],
    [policy, "default", "policy"],
    [rule, "rule"],
    [logging, "logging"],
  ] as const;
  return parts.flatMap(([translate, ...names]) =>
    args.raw(...names) === undefined ? [] : { ...translate(args), confirm: true },
  );
}
