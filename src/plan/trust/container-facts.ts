import type { DesiredState } from "../../desired/desired-state.ts";
import { answerOf } from "../../desired/leftover-answers.ts";
import { roleNamesOf } from "../../desired/roles/roles-of.ts";
import { resourceName } from "../../model/node/resource-name.ts";
import type { ContainerSettings } from "../../resources/compose/container-settings.ts";
import { declaredContainers } from "../../resources/compose/container-settings.ts";
import { presentStack } from "../../resources/compose/find-stack.ts";
import { declaredStackNames } from "../../resources/compose/undeclared-stack.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import {
  containsTrustPaths,
  conventionalHomeOwner,
  isCronPath,
  realPathOf,
  trustCodeOf,
} from "../../resources/paths/trust-paths.ts";
import { assignmentsOf, declarationsOf } from "../../units/index.ts";
import type { TrustFact } from "./trust-facts.ts";

/** Whoever can even read these can take over the node: sockets, the kernel's files, and the data of engines and of rollcall. */
const CONTROL_PATH =
  /\.sock(et)?$|^\/(var\/)?run(\/(docker|containerd|podman|systemd|dbus|user)(\/|$)|$)|^\/(proc|sys|dev)(\/|$)|^\/var(\/lib)?$|^\/var\/lib\/(docker|containerd|containers|rollcall)(\/|$)/;

/** Whoever can write these decides what root runs. */
const PROGRAM_PATH = /^\/(etc|usr|s?bin|lib\w*|boot|var\/spool)(\/|$)|^\/root\/\./;

/** Many images mount these to match the node, and they hold nothing private. */
const PUBLIC_PATH =
  /^\/etc\/(localtime|timezone|passwd|group|ssl\/certs|ca-certificates|pki\/ca-trust)(\/|$)|^\/dev\/(null|u?random|log)$/;

/** Returns what the containers of stacks may do to their nodes. */
export function containerFacts(
  state: DesiredState,
  isSelected = (_resource: DeclaredResource) => true,
): readonly TrustFact[] {
  return [...declarationsOf(state).values()].flatMap(({ name: role, resources }) =>
    resources.filter(isSelected).flatMap(({ spec }) =>
      declaredContainers(spec).flatMap(({ name, privileges, mounts }) =>
        [...privileges, ...mounts.filter(mountGrantsAccess).map(describeMount)].map(
          (value): TrustFact => ({
            code: "container",
            node: null,
            subject: `${resourceName(spec, spec)}/${name} (${role})`,
            value,
          }),
        ),
      ),
    ),
  );
}

/** A stack that its role leaves running does not lose its access. */
export function unrevokedContainerFacts(base: DesiredState, head: DesiredState): readonly TrustFact[] {
  return containerFacts(base, (resource) => {
    const stack = presentStack(resource);
    return stack !== undefined && isLeftRunning(stack.name, resource.role, base, head);
  });
}

/** Only an enforced role of the same node changes or removes a stack that its former role no longer enforces. */
function isLeftRunning(stack: string, role: string, base: DesiredState, head: DesiredState): boolean {
  const own = declarationsOf(head).get(role);
  if (own !== undefined && declaredStackNames([own]).includes(stack)) return false;

  const policy = head.roles.get(role) ?? base.roles.get(role);
  const isKept = head.nodes.some((node) => answerOf(node, role, `compose:${stack}`) === "keep");
  if (policy?.mode !== "observe" && policy?.onRelease !== "keep" && !isKept) return false;

  const formerNodes = new Set(
    base.nodes.filter((node) => roleNamesOf(node, base.roles).includes(role)).map(({ name }) => name),
  );
  const remaining = head.nodes.filter(({ name, aliases }) => [name, ...aliases].some((one) => formerNodes.has(one)));
  if (remaining.length === 0) return !declaredStackNames([...declarationsOf(head).values()]).includes(stack);
  return remaining.some((node) => !declaredStackNames(assignmentsOf(node, head)).includes(stack));
}

type Mount = ContainerSettings["mounts"][number];

export function mountGrantsAccess({ source, isWritable }: Mount): boolean {
  if (!source.startsWith("/")) return false;

  const path = realPathOf(source);
  if (PUBLIC_PATH.test(path) && (!isWritable || path.startsWith("/dev/"))) return false;
  if (isWritable && (PROGRAM_PATH.test(path) || isCronPath(path))) return true;

  return (
    CONTROL_PATH.test(path) ||
    trustCodeOf(path) !== null ||
    containsTrustPaths(path) ||
    conventionalHomeOwner(path) !== null
  );
}

function describeMount({ source, isWritable }: Mount): string {
  // A read-only mount does not limit what can be sent to a socket.
  return `mounts ${source}${isWritable || source.endsWith(".sock") ? "" : " read-only"}`;
}
