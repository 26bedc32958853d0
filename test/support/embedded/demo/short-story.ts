import { everywhere, type Scene } from "./story.ts";

const CONFIG = "host-roles/web/files/shop.conf";
const SERVING = "systemctl is-active nginx.service && grep -q 'gzip on' /etc/nginx/shop.conf";

/** The default demo's scenes over SSH. They use only packages, files and services, which need few simulated programs. */
export const SHORT_STORY: readonly Scene[] = [
  {
    title: "A pull request",
    says: ["It turns on compression in nginx."],
    does: { kind: "edit", path: CONFIG, from: "gzip off;", to: "gzip on;" },
  },
  {
    title: "Its plan comment",
    says: ["rollcall posts this on the pull request, without contacting a node. An excerpt:"],
    does: { kind: "comment" },
    proof: (fleet) => everywhere(fleet, "grep -q 'gzip off' /etc/nginx/shop.conf", "was changed by a plan"),
  },
  {
    title: "The merge rolls it out",
    says: ["A canary goes first. Each node is read again after the change, and nginx must keep running."],
    does: { kind: "rollcall", args: ["reconcile"], exit: 0, mergeFirst: "Turn on compression" },
    proof: (fleet) => everywhere(fleet, SERVING, "does not run the new configuration"),
  },
  {
    title: "The next pull request has a typo",
    says: [],
    does: { kind: "edit", path: CONFIG, from: "gzip on;", to: "gzpi on;" },
  },
  {
    title: "The canary fails and is rolled back",
    says: ["The other nodes are never changed, and all three end up on the last good configuration."],
    does: { kind: "rollcall", args: ["reconcile"], exit: 1, mergeFirst: "Tune compression" },
    proof: (fleet) => everywhere(fleet, SERVING, "does not run the last good configuration"),
  },
  {
    title: "Someone edits a node by hand",
    says: [],
    does: { kind: "console", node: "web-03", lines: ["chmod 0666 /etc/motd"] },
  },
  {
    title: "The audit finds the drift",
    says: ["It tells the manual edit apart from the typo, which main still declares and no node has."],
    does: { kind: "rollcall", args: ["audit"], exit: 1 },
  },
];
