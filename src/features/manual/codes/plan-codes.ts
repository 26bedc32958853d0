import type { PendingReason } from "../../../plan/status/cell.ts";

/** Explanations of the codes for decisions and trust changes in a plan. */
export const PLAN_CODE_EXPLANATIONS: Readonly<Record<string, string>> = {
  account: "A node's SSH user or its way of becoming root changes.",
  adopt: "A machine that another fleet manages is taken over.",
  canary: "The canary is a weak test of this change; the plan says why.",
  claim: "An operator claims that a unit was applied by hand. It is not verified.",
  "damaged-record": "A file of the observed state cannot be read. The hint says how to repair it.",
  "data-undeclared":
    "A new image may convert data. Give its stack holds_data, with or without that service, or rollback_data: true.",
  rekeyed: "Secrets were only encrypted again. Nothing restarts, unless a value differs.",
  "stack-unused": "The repository has a new Compose file that no role uses. Give it a role to deploy it.",
  "checks-remain": "A role that stops a stack and runs other services keeps all of its health checks.",
  "restart-unfinished": "A restart or reboot is running or has stopped. Only the same command continues it.",
  "rotation-waits": "The role that sets a password will wait, because a role that needs the new value cannot get it.",
  "split-variable":
    "One variable changes two roles on different nodes. If they must agree on it, requests fail in between.",
  "no-live-node": "A role with a service loses nodes in the last stage, and all its other nodes there are marked down.",
  "reboot-gap": "A node may reboot that is the only one of a role with a service in the last stage.",
  "rotation-gap": "Nodes get a new password one after the other, so some logins fail in between.",
  "drain-renamed": "Drain commands get a node's new name at once, and fail until the load balancer knows it.",
  "login-stays": "A removed account still has processes.",
  leftover:
    "A resource is no longer declared, and rollcall does not remove it without an answer: rollcall node leftover.",
  "no-host-key": "A node's host key is not in roster/known_hosts, so no run can connect to it.",
  decline: "A node is left out of a unit, with a reason.",
  destructive: "The merge would remove something that the reviewed plan did not remove.",
  down: "Runs skip the node until it answers its recheck.",
  escape: "An operator overrode a check, with a reason.",
  gone: "Something that was in the reviewed plan is no longer in it.",
  new: "A trust change or a schedule is in the plan that was not in the previous one.",
  "host-key": "A node is trusted by another key than before. Compare it with the machine's console.",
  ignore: "A difference does not count for a while, with a reason.",
  "last-healthy": "While this wave runs, no other healthy node of its kind is left.",
  node: "The merge would reach a node that the reviewed plan did not reach.",
  "no-gate": "Nothing waits for this approval. rollcall board shows what the rollout waits for.",
  setting: "A setting changes that decides how nodes are reached, in which order they change, or who can read secrets.",
  "node-leaves":
    "A node leaves the roster. What was applied there stays. To remove our own files: rollcall node leave NODE.",
  risk: "The merge would do something riskier than the reviewed plan.",
  "second-canary-missing": "All targets are of one kind, so only one node tries the change before the others.",
  secret: "A secret is used that was not used before.",
  signer: "Who may sign parcels or the observed state changes.",
  sudo: "A file changes that decides who may run commands as another account.",
  "ssh-keys": "A file changes that decides which SSH keys may log in.",
  sshd: "A file changes that configures the SSH server.",
  pam: "A file changes that decides how accounts authenticate.",
  polkit: "A file changes that decides who may perform privileged actions.",
  variable: "A variable changes that its role marks with `access: true`, such as a list of open ports.",
  setuid: "A file changes that runs with the rights of its owner or group.",
  "package-source":
    "A package source, its key, or a setting of apt or dnf changes, which can run commands as root. Compare a key's fingerprint with the one that the vendor publishes.",
  backup: "The data of nodes goes to another repository, or is kept there for another time.",
  drain: "A load balancer runs new drain commands as root for an earlier stage, before its own stage is approved.",
  container: "A container gets or loses a privilege on its node, such as a mount of a socket or a published port.",
  "system-trust":
    "An account file, a certificate authority, the dynamic linker or a directory that contains such files changes.",
  trust: "The merge would trust something that the reviewed plan did not show.",
  unit: "The merge would change a unit that the reviewed plan did not change.",
  "unknown-state":
    "Nobody has read these nodes yet, so the plan cannot say what differs. rollcall plan --live reads them.",
  unprovable: "The unit cannot be verified on these nodes, so it can only be claimed.",
};

/** Explanations of the reasons why the board shows a unit as pending on a node. */
export const PENDING_REASON_EXPLANATIONS: Readonly<Record<PendingReason, string>> = {
  disabled: "The node file says enabled: false, so no run contacts the node. Remove that key to manage it again.",
  "unsupported-os":
    "Only command parcels run on macOS, and nothing runs on Windows. Do it by hand, then: rollcall node claim NODE UNIT --note …",
  "by-hand": "Its steps are for a person. Do them, then: rollcall node claim NODE UNIT --note …",
  "not-qualified": "The node does not run this service, or runs a version that the upgrade does not start from.",
  "data-missing":
    "The role would start without data that has existed, or its repository cannot tell, so it waits. Bring the data back with rollcall restore NODE, or do without it with --empty.",
  refused: "The parcel's signature is invalid, so it does not run. Register it again.",
  "rolled-back":
    "On the board: someone ran rollback, and the unit is held. Merge its revert or a correction, or release main as it is with rollcall rollout start UNIT.",
  inconclusive: "verify passed before anything ran, so it does not show that the change works.",
  failed: "The last try failed, and nobody asked for another: fix or revert it, or rollcall rollout retry UNIT.",
  down: "The node is marked down. Runs skip it until rollcall node up NODE, until its recheck passes, or for 30 days.",
  "cut-off": "The node has not answered since a change began. Check its console; it may roll back by itself.",
  unreachable: "The node did not answer the last time. The next run tries again.",
  "never-reported": "The node has never been read. The next run reads it.",
  stale: "The node has not answered for too long.",
  "waits-for-secret": "The last run did not have a secret that the unit names. Set it for the next run.",
  drained:
    "The node was taken out of service for a change. No other node of its role is drained until a run has put it back.",
  "stale-secret":
    "A run had an earlier value of a secret, and did not apply it. Update the value, or name it in ROLLCALL_RESTORE_SECRETS.",
  unhealthy: "A service stopped running or failed a health check. The message has its last output.",
  "proof-lost":
    "It was applied, and changed on the node since. rollcall check NODE shows how, rollcall apply NODE fixes it.",
  "not-repeated":
    "The parcel ran before the node's name or address changed. Run it here with rollcall apply --unit UNIT NODE, or decline it.",
  "missed-round": "The round ended while the node was down or unreachable. The node gets the next one.",
  "other-machine": "A different machine now answers at the node's address, and nothing is applied on it yet.",
  unfinished: "A run was interrupted. The next one continues.",
  unread: "The node was not read since it or what is asked of it changed. The next run reads it.",
  "secret-changed": "A secret has a new value, and the node still has the old one.",
  "other-digest": "The node has an earlier version of the unit.",
  "health-unknown":
    "The service runs, and its health check gave no answer, which is neither good nor bad. Look at the check.",
  paused: "An operator paused the rollout. To continue: rollcall rollout resume UNIT.",
  canceled: "An operator canceled the rollout. To restart it: rollcall rollout start UNIT.",
  due: "The next run applies it.",
  leaving: "The node no longer has the role, and the next run stops managing what it left there.",
};
