import type { OperationFailure } from "../../../model/node/node-facts.ts";
import type { OutcomeCode } from "../../../model/node/node-outcome.ts";

/** Explanations of a node's outcome in a run. The type requires an entry for every outcome code. */
export const OUTCOME_EXPLANATIONS: Readonly<Record<OutcomeCode, string>> = {
  converged: "The node was read after the change, and matches its declaration.",
  drift: "The node differs from the repository. rollcall check --diff shows how, rollcall apply NODE fixes it.",
  failed:
    "A step failed. The message has its last output; later steps of the unit did not run. Fix it, or rollcall revert UNIT.",
  "rolled-back":
    "As the outcome of a visit: the change failed, and the node is as it was before, and as healthy. Fix or revert the change, or try it again with rollcall rollout retry UNIT NODE.",
  "failed-rollback":
    "The change failed, and so did its rollback: part of it is still on the node, or the node is restored and still unhealthy. Fix it there, then fix or revert the change.",
  "not-converged":
    "Something still differs, and the steps that ran stay. Either the role stopped at an error, which the message names, or a service or a script changes it back: rollcall check NODE --diff.",
  inconclusive:
    "verify passed before anything ran, so it does not show that the change works. Check by hand, then: rollcall rollout resume UNIT --accept-already-true --reason …",
  "not-fetched":
    "What the change needs could not be fetched at this moment. The node was not touched, and the next run tries again.",
  "health-unknown":
    "The new version runs, and a health check of the profile did not say how it is. Look at the service, correct the check, then: rollcall rollout retry UNIT.",
  conflict: "The change succeeded, but undid another unit on the node. Withdraw or change one of them.",
  skipped: "Nothing that was asked for concerns this node.",
  "unsupported-os":
    "Only command parcels run on macOS, and nothing runs on Windows. The node can be declared, and its units claimed by hand.",
  "unsupported-node": "The node lacks a program that the steps need; the message names it. Install it.",
  unreachable:
    "No connection. Check address, port, firewall and jump host; if it is off for long: rollcall node down NODE --reason …",
  "host-key-unknown":
    "roster/known_hosts has no key for this address. Compare the fingerprint with the machine's console, then add the printed line.",
  "host-key-changed":
    "The host key differs from roster/known_hosts. If the machine was reinstalled, replace the line. Otherwise the connection may be intercepted.",
  "auth-failed": "The machine rejected the SSH key. Check the user, its authorized_keys, and which key this run has.",
  "sudo-refused":
    "The user may not use sudo without a password. Add a NOPASSWD rule, or log in as root with become: none.",
  "timed-out": "The node stopped answering in the middle. The next run reads what became of it.",
  "in-work":
    "Its steps took longer than visit_timeout. The node continues by itself, and the next run reads the result: rollcall apply NODE.",
  unknown: "The connection broke in the middle. Nothing is repeated blindly: the next run reads what happened.",
  "locked-out":
    "After the change the node accepts no new connection. No other node gets it. Repair the node, revert the change.",
  fenced: "A newer run took over this node, and this one stopped. Look at the newer run.",
  busy: "Another run is still changing the node. Try again when it has ended.",
  "foreign-fleet":
    "Another fleet manages this machine. To take it over: rollcall node adopt NODE --reason … and a pull request.",
  "identity-mismatch":
    "The machine's id differs from machine_id in the roster. Check the address, or update machine_id after a reinstall.",
  "duplicate-machine":
    "Two names in the roster lead to one machine, or a disk was cloned. Remove one, or make a new /etc/machine-id.",
};

/** Explanations of the codes for a step that failed on a node. */
export const FAILURE_EXPLANATIONS: Readonly<Record<OperationFailure, string>> = {
  "edited-since":
    "A rollback would overwrite files that changed after the parcel. Save what you need, then: rollcall rollout force UNIT --reason R.",
  "backup-damaged":
    "An upgrade's backup is corrupt, so nothing was restored. Inspect /var/lib/rollcall/upgrade-backup.",
  "backup-failed":
    "A backup, a drill or a restore did not finish, and the message says why. /var/lib/rollcall/backup/errors on the node has restic's messages.",
  "backup-missing":
    "The node has no backup of that upgrade, or no copy of a file under a parcel's backup. Copies stay for 30 days.",
  "boot-unsafe":
    "The node was not rebooted, because it would probably not come back. Fix what the message names, then retry.",
  "checkout-damaged": "git cannot read the checkout's .git directory. Move the checkout away, and apply again.",
  "command-failed": "A command failed. The message has its last output.",
  "config-refused": "A validator rejected the file, so nothing was restarted. The message has its output.",
  "container-failed":
    "A container of a stack could not be created, or did not stay up. The message has the end of its log.",
  "content-mismatch":
    "The file arrived damaged and was not put in place. Run again; if it repeats, check the node's disk and memory.",
  "directory-in-the-way": "A file is declared, but the path is a directory. Move it away by hand.",
  "engine-restarted": "Docker was stopped or restarted while a stack was being changed. Retry the rollout.",
  "disk-full": "The file system has no room or no inodes left. Free some, then run again.",
  "dpkg-busy": "Another apt, dpkg, dnf or rpm holds its lock and did not end in time. Run again later.",
  "fetch-failed":
    "A download or the pull of an image failed, and the service was not touched. The message has the cause.",
  "fetch-later":
    "An upgrade's download server, or the backup repository of a new stack, was overloaded or unreachable. Nothing was touched; the next run tries again.",
  "flush-failed":
    "A disk did not store the change in time, or reported an error. Check the disk that the message names, or raise step_timeout if it is only busy.",
  immutable: "The file is protected with chattr. Remove the attribute (chattr -i), or the declaration.",
  "link-in-the-way":
    "A file or directory is declared, but the path is a link. rollcall neither follows nor replaces it: remove it by hand.",
  "manager-unreachable":
    "systemd or docker did not answer. Look at the machine: systemctl is-system-running, docker info.",
  "no-certbot": "A certificate needs certbot, its timer and openssl. Declare the package certbot above it.",
  "no-compose": "The node lacks Docker or Compose 2, or its container engine does not answer. The message says which.",
  "no-downloader":
    "The node has neither curl nor wget, and the controller could not fetch the program for it either. Install one of them with a role.",
  "no-health-data":
    "A health check of the profile gave an unknown answer, so the new version was left running. Run it on the node and correct roster/profiles/.",
  "no-such-owner":
    "The declared user or group does not exist on the node. Create it first, in the same role or one that it requires.",
  "not-removable": "The file or directory could not be removed, often because something is in it or uses it.",
  "not-replaceable":
    "The container cannot be replaced without a loss, so it was not touched. The message says why and what to do.",
  "order-failed":
    "The authority issued no certificate. The message quotes it. Fix the cause, then retry the rollout; rollcall does not order again by itself.",
  "package-failed":
    "The package manager failed. The message names the package and quotes its error. Fix that cause, then retry; an unfinished package is repaired first.",
  "package-held":
    "The package is on hold. Declare hold: true or false to let rollcall change it, or run apt-mark unhold NAME.",
  "package-owned":
    "A package of the system brought this program and would replace it again. Upgrade the package with a role, or install the program elsewhere.",
  "package-unknown":
    "No source of the node has this package or version. Check the name, the distribution's version and apt-get update.",
  "parent-missing": "The parent directory does not exist. Declare it above the file.",
  "password-ignored":
    "A database would keep its old password, while its clients get the new one. Change it in the database first, or add a job that does.",
  "rate-limited":
    "The authority refuses further orders for now. Retry the rollout after the time that the message names.",
  "read-only": "The file system is mounted read-only. Look at the machine: it may have a disk fault.",
  "reboot-inhibited":
    "A program holds a systemd lock that blocks a shutdown. Retry when it has finished; systemd-inhibit --list shows it.",
  "reload-refused":
    "The service did not accept its files when it was reloaded. The message quotes its log. Correct them, or use restarts for a change that a reload cannot make.",
  "restart-failed":
    "The updates are installed, but a service could not be restarted with them. Fix the cause that the message names, then retry the rollout.",
  "special-in-the-way": "The path is neither a file nor a directory. Move it away by hand.",
  "step-timeout":
    "The step took longer than step_timeout and was stopped. Raise it in roster/fleet.yaml, or find out why it hangs.",
  unhealthy: "A service stopped running or failed a health check. The message has its last output.",
  "unit-failed": "The service did not start or stop. The message has what it logged last.",
  "unit-masked": "The service is masked. On the node: systemctl unmask NAME.",
  "unsafe-path":
    "A part of the path belongs to another user, who could redirect what root writes. Use a directory of root's, or change its owner.",
  "would-remove-others": "apt would remove other packages for this one. Decide by hand, or declare their removal.",
  "write-failed": "The file could not be written; the message says why.",
  "wrong-program":
    "The downloaded binary cannot run here or reports another version. The service was not touched. Correct target_url.",
};
