/** Explanations of the codes for problems in the repository's files. */
export const FILE_CODE_EXPLANATIONS: Readonly<Record<string, string>> = {
  "invalid-node-list":
    "The input of node sync is empty, truncated or malformed. Nothing was changed. Run the command that makes it alone.",
  "sync-conflict":
    "The input of node sync uses a name or an address of another node. Nothing was changed. The message says how to resolve it.",
  "scan-failed":
    "node add --scan did not reach the machine, and wrote nothing. Try again, or add the host key yourself.",
  "vendored-edited":
    "Vendored files differ from what roster/vendor.yaml records. Delete them and run vendor update, or keep the edit with vendor remove.",
  "vendor-conflict":
    "Other files are where vendor would write. Nothing was changed. Move them, or choose another directory.",
  "vendor-not-found": "The source has no such ref, role or directory, or nothing of that name is vendored.",
  "vendor-refused":
    "The source has a submodule, a link that leaves its tree, or something else that cannot be copied safely.",
  "vendor-tag-moved":
    "A tag no longer names the commit that was vendored. Find out why, then pass the new commit with --ref.",
  "vendor-unreachable": "git cannot read the source. Nothing was changed. Check its address and your credentials.",
  "after-cycle": "Parcels or roles wait for each other in a cycle. Remove one from after:.",
  "empty-group": "No node is a member of a group. A node must fit every selector of match:, or be listed under nodes:.",
  "group-conflict": "Two groups of a node set a variable or fact differently. Give one a higher priority:.",
  "unknown-group": "No node is in a group of that name. Groups are the files of roster/groups/.",
  "unsafe-first-install":
    "A role with first_install: together may reboot or lock out SSH. Move that part to a role that it requires.",
  "invalid-stage": "A stage has no node, no match, or the name of another. Correct stages: in roster/fleet.yaml.",
  "misleading-schedule":
    "A schedule or its time zone probably means something other than intended. A clear mistake is refused unless it is already merged.",
  "only-tested-without-stages":
    "A patch parcel has only_tested, but no stage can test for it. Add stages: to roster/fleet.yaml.",
  "stage-not-ready": "An earlier stage is not applied, or its soak has not ended. Wait, or promote with --reason.",
  "jinja-not-enabled": "A role has Jinja where nothing renders it. Follow the hint.",
  "missing-fact":
    "A template reads a fact that the roster lacks, so the role waits there: rollcall node facts --write.",
  "rekey-differs":
    "A secret that roster/secrets/rekeyed lists as unchanged has another value. The run changes no node.",
  "secret-not-set": "A role refers to age:NAME, and roster/secrets/ has no such secret: rollcall secret set NAME.",
  "secret-published":
    "A secret is in a systemd unit's settings or in a command line, which every account can read. Pass it in the environment, as with EnvironmentFile=.",
  "secret-readers":
    "A secret is encrypted for other keys than roster/secrets/recipients lists. Run rollcall secret rekey.",
  "secret-not-rotated":
    "A key has left roster/secrets/recipients, but still decrypts the present values from git's history. Rotate them.",
  "secret-misuse":
    "A template uses a secret in a condition, path, command or filter. Its value is inserted only after rendering.",
  "template-limit":
    "A template exceeds the limit of steps, time, memory or output. Look for a runaway loop or recursion.",
  "template-syntax": "A template is not valid Jinja, or uses a filter or function that rollcall does not have.",
  "ambiguous-value":
    "A template computes with a variable such as 1.5, null or yes, which is text. It is a warning until the role or the values change, and then an error.",
  "template-type": "A template uses a value of the wrong type. See the values with rollcall vars NODE.",
  "variable-cycle": "Variables refer to each other in a cycle. Give one of them a plain value.",
  "health-unprovable":
    "A health check cannot fail, or changes the node. Write a read-only command whose exit status says whether the service works.",
  "alias-clash": "An alias is also the name or alias of another node.",
  "carriage-return": "The file has Windows line ends. In a shipped file they reach the node. Save it with LF.",
  "conflicting-resources": "Two roles of one node want the same thing differently. Declare it in one of them.",
  "creates-missing": "Nothing says when the command must run. Add unless:, creates: or run_on:.",
  "cut-by-comment": "YAML takes ' #' for a comment, and the rest of the line was lost. Quote the line.",
  "duplicate-id": "Two resources of a role have the same id. Rename one.",
  "duplicate-key": "A key appears twice, often left by a merge. Keep one.",
  "duplicate-machine-id": "Two nodes have one machine_id: a clone, or an old file of a renamed node.",
  "edit-not-possible":
    "rollcall cannot edit this file without losing comments or formatting. Edit it by hand, then rollcall generation bump.",
  "inline-secret": "A value looks like a secret, and git never forgets. Rotate it, and write secret_ref instead.",
  "invalid-name": "Names have at most 63 of a-z 0-9 . _ - and begin with a letter or digit.",
  "invalid-value": "The value is not one of those that the key allows; the message says which.",
  "jump-cycle": "Jump hosts lead in a cycle. Reach one of them directly.",
  "limit-exceeded": "A file, role or node is larger than rollcall supports. The message names the limit.",
  "misleading-id": "An id names another thing than its resource is, which would mislead reviewers. Leave it out.",
  "missing-file": "A file that rollcall needs is not there.",
  "missing-key": "A key that is required is not there.",
  "mutually-exclusive": "Two roles of the node exclude each other. Remove one.",
  "not-linux":
    "`bootstrap` writes user-data for cloud-init, which prepares Linux machines. Set up this one's SSH server by hand.",
  "required-mount":
    "A line of /etc/fstab lacks nofail, so a mistake in it stops the next boot. Add nofail, or declare a mount unit.",
  "node-exists": "There is a node of this name. Change it: rollcall node set NAME KEY=VALUE.",
  "node-in-use": "Other nodes are reached through this one. Give them another jump host first.",
  "node-name": "name: differs from the file's name. They must be the same.",
  "not-the-file":
    "git stores something else than the file (an LFS pointer, an encrypted form), and nodes would get that. Commit the file itself.",
  "parcel-id": "id: differs from the directory's name. They must be the same.",
  "quoted-override":
    "A variable is text, and overrides a number, a boolean, a list or a map. Remove the quotes, write a list as [a, b], or make both values text.",
  "refused-file": "Only regular files, and links within the repository's directories, are read.",
  "repeated-name": "A name appears twice in the list.",
  "requires-cycle": "Roles require each other in a cycle. Remove one of the requirements.",
  "requires-missing": "A role of the node requires another that the node does not have.",
  "after-draft": "after: names a parcel that is not registered. No run applies it, so register it first.",
  "component-order":
    "component_order: and desired_versions: of a group do not fit each other. Each component has one place, counted from 0, and one version.",
  "unknown-upgrade": "A group names an upgrade that does not exist. Make it first, or correct the name.",
  "unregistered-upgrade": "A group names an upgrade that is a draft. Register it before the group.",
  "other-version": "A group asks for another version than its upgrade leads to. Correct one of them.",
  "two-checksums":
    "The address of an image holds its digest, and target_checksum names another one. Remove target_checksum.",
  "ansible-consent": "A part of an Ansible role really runs in check mode, and so in every audit. List it under allow.",
  "ansible-entry":
    "An entry of skip, allow.on_node or verify must match exactly one task of the Ansible role, and be allowed for that task. It is a warning if the entry has the place of a task with a name.",
  "ansible-lost-password":
    "An Ansible role stores a generated password in a directory that lasts for one run. Use a secret, or an absolute path.",
  "ansible-stop":
    "A task of an Ansible role needs another machine, but has a condition. The role fails on a node where that holds.",
  "ansible-unsupported":
    "An Ansible role needs another machine or a vault password, so it cannot run on a node alone. For a task, the hint names an entry of skip or allow.on_node.",
  "role-name": "A role is named after its file. Rename the file, or correct role:.",
  "role-version": "The role changed, and its version did not. rollcall generation bump increments both.",
  "source-missing": "source: names a file that is not in the role's files directory.",
  "source-outside": "source: names a place from which this role cannot ship files.",
  "stray-file": "rollcall does not read this file. Rename it, or move it out of the directory.",
  "backup-needs-data":
    "The role with the backup, or one that it requires or follows, holds data. A restore needs those roles first, so move the data to another.",
  "backed-up": "The change adds storage to the backups. Services that write data stall for a moment in each backup.",
  "first-backup":
    "The node gets a new repository, and takes a backup about ten minutes later. Services that write data stall for a moment.",
  "not-backed-up": "No backup covers this storage, or its last backup or drill has failed. The board says which.",
  "untracked-bit": "Only an executable bit changed. To release it, run rollcall migrate.",
  "too-deep": "Lists and maps are nested too deeply.",
  "undefined-variable":
    "A template uses a variable that is undefined for some node. Set it in the role, the fleet, a group or the node.",
  "unknown-class": "No node has this class.",
  "unknown-jump": "jump: names a node that does not exist.",
  "unknown-key": "The key does not exist here, often a misspelling. The message names the nearest one.",
  "unknown-label": "No node has this label. Labels are written key=value.",
  "unknown-leftover": "The role has not stopped declaring this resource on these nodes, so there is nothing to answer.",
  "unknown-node": "There is no node of this name. rollcall node list shows them.",
  "unknown-parcel": "There is no parcel of this name.",
  "unknown-drain-variable": "A drain command uses a variable that is never set. Use $NODE or $NODE_ADDRESS.",
  "unknown-role": "There is no role of this name under host-roles/.",
  "unknown-unit": "There is no such unit. They are written role:NAME or parcel:ID; rollcall board lists them.",
  "unquoted-mode": 'Quote file modes, as in mode: "0644".',
  "may-end":
    "A service of a stack seems meant to end, which fails the change. List it under oneshots, or write restart: unless-stopped.",
  "not-enabled":
    "A unit is started but not enabled, and nothing else starts it at boot. Write enabled: true, or restart: unless-stopped in a Compose file.",
  "lost-at-boot":
    "A path below /run or /dev/shm is gone after a reboot. Use RuntimeDirectory= or tmpfiles.d. A repository does not last in /tmp either.",
  "not-loaded": "A network setting is written, but nothing loads it, so no new connection can confirm it.",
  "check-ambiguous":
    "A check has several commands, and does not say whether each must succeed. Begin it with set -e or set +e.",
  "not-executable": "A job or service starts a file whose mode does not allow that. Give the file a mode such as 0755.",
  "check-unprovable":
    "A command's unless runs in every audit, so it must be able to fail and must not change the node.",
  "unresolved-todo":
    "An enforced role still has TODO comments from its import, so it does less than the Ansible role did. Resolve each, and delete its comment.",
  "unused-file": "No resource ships this file.",
  "unused-role": "No node has this role. Add it: rollcall node set NAME roles+=ROLE.",
  "unused-variable": "No role uses this variable, and a role's vars_schema has one with a similar name.",
  "invalid-variable": "The value does not fit the vars_schema of a role that the node has.",
  "invalid-vars-schema": "The role's vars_schema has an unknown keyword, a wrong value, or a pattern that is too slow.",
  "wrong-type": "The key wants another kind of value: text, a list, or a map.",
  "yaml-alias": "The alias has no anchor above it, or makes the file too large. Quote a value that begins with *.",
  "yaml-anchor": "No alias uses this anchor. Quote the value if it begins with &.",
  "yaml-syntax": "The file is not YAML. Fix the line, or quote the value.",
  "yaml-tag": "YAML tags are not read here. Quote the value if it begins with !.",
};
