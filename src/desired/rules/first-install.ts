import { mayLockOut } from "../../resources/may-lock-out.ts";
import { diagnosticAtEntry, type ResourceRule } from "./rule.ts";

/** A first install on all nodes at once has no canary, so it must not be able to make them all unreachable. */
export const checkFirstInstall: ResourceRule = ({ roles }) =>
  roles.flatMap((entry) => {
    const { rollout, reboot, resources } = entry.value;
    if (rollout.firstInstall === undefined) return [];

    const guarded = resources.find(({ declared }) => mayLockOut(declared))?.declared.spec.id;
    if (guarded === undefined && reboot !== "if-needed") return [];

    const risk = guarded === undefined ? "this role may reboot them" : `${guarded} can lock out SSH`;
    return diagnosticAtEntry(entry, ["rollout", "first_install"], {
      code: "unsafe-first-install",
      message: `first_install: together changes all nodes at once, and ${risk}`,
      hint: `Move ${guarded ?? "what needs the reboot"} to another role, and list that role under requires.`,
    });
  });
