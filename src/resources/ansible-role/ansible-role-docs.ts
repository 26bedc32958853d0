import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const ANSIBLE_ROLE_DOCS: ResourceDocs = {
  example: `- type: ansible_role
  source: legacy
  timeout: 5m`,
  verbs: [
    {
      verb: "run",
      does: "copies the role to the node and runs it there as root, without a rollback; see [Running Ansible roles](../../guides/ansible-bridge.md)",
      params: {},
    },
    { verb: "noop", does: "only reported: the role is claimed", params: { warning: "the task, and how to guard it" } },
  ],
  reasons: [
    { codes: ["has-not-run"], severity: "drift", means: "the role has not run here, or its last run failed" },
    { codes: ["role-changed"], severity: "drift", means: "its files or variables differ from those that last ran" },
    {
      codes: ["tasks-differ"],
      severity: "drift",
      means: "check mode finds work for the tasks that follow this reason",
    },
    { codes: ["verify-fails"], severity: "drift", means: "the entries of `verify` that follow this reason fail" },
    {
      codes: ["not-verifiable"],
      severity: "warn",
      means:
        "check mode cannot read a task back, so the role is claimed and never applied; its other tasks are still checked",
    },
    {
      codes: ["ansible-missing"],
      severity: "error",
      means: "the node has no ansible-playbook; declare the package ansible-core above the role",
    },
    {
      codes: ["collection-missing"],
      severity: "error",
      means:
        "Ansible on the node lacks these modules; declare the package ansible above the role, or install their collection in /usr/share/ansible/collections",
    },
    {
      codes: ["needs-other-machine"],
      severity: "error",
      means:
        "this node reaches a task for another machine; make its condition false here, or list it under skip or allow.on_node",
    },
    { codes: ["timed-out"], severity: "error", means: "check mode took longer than the resource's timeout" },
    {
      codes: ["ansible-broken"],
      severity: "error",
      means:
        "Ansible could not be started, or did not report its results; try ansible-playbook --version on the node, and see that /run has free space",
    },
    NOT_OBSERVED,
  ],
};
