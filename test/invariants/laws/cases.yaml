# Where an earlier state model called applied what was not, or stopped for good. Each begins with everything applied.
# `says`: the board after it, by role: what it says of each node that is not applied (or `applied`). `ends`: how all is applied again once every
# node is up: by scheduled runs `alone`, or `advised` by what the board prints.
- name: a revert after a failed canary mends the canary
  fleet: n1 n2 d1 | a
  do: [bad a, reconcile, revert a]
  says: { a: n1 unfinished }
  ends: alone
- name: a revert after a run that was killed on the canary mends it
  fleet: n1 n2 d1 | a
  do: [edit a, reconcile killed after its first effect of change 1 of n1, revert a]
  says: { a: n1 unfinished }
  ends: alone
- name: an audit that looked while a change was waiting is not forgotten by its revert
  fleet: n1 n2 d1 | a
  do: [edit a, tamper a on n1, audit, revert a]
  says: { a: "d1 unread, n1 proof-lost, n2 unread" }
  ends: advised
- name: a release that was cut off and taken back is due again
  fleet: n1 n2 | a | remove
  do: [move a on n1, reconcile killed after its first effect of change 1 of n1, move a on n1]
  says: { a: n1 unfinished }
  ends: alone
- name: two nodes that swapped addresses are read again
  fleet: n1 n2 d1 | a
  do: [swap n1 and n2]
  says: { a: "n1 unread, n2 unread" }
  ends: alone
- name: a node that moved to a new machine is due
  fleet: n1 n2 d1 | a
  do: [replace n2]
  says: { a: n2 unread }
  ends: alone
- name: what a failed canary was left with is never called drift of the node
  fleet: n1 n2 d1 | a
  do: [bad a, reconcile, revert a, audit]
  says: { a: n1 unfinished }
  ends: alone
- name: a dead canary that is declared down lets another node be the canary
  fleet: n1 n2 d1 | a
  do: [off or on n1, edit a, reconcile, down or up n1, reconcile]
  says: { a: n1 down }
  ends: alone
- name: a claim that was withdrawn leaves the node due
  fleet: n1 n2 d1 | a
  do: [edit a, claim a on n2, reconcile, claim a on n2]
  says: { a: n2 other-digest }
  ends: alone
- name: a canary that did not answer once waits for nobody
  fleet: n1 n2 d1 | a
  do: [edit a, off or on n1, reconcile, off or on n1, reconcile]
  says: { a: applied }
  ends: alone
- name: a second canary that did not answer once waits for nobody
  fleet: n1 n2 d1 | a
  do: [edit a, off or on d1, reconcile, off or on d1, reconcile]
  says: { a: applied }
  ends: alone
- name: a site that was off during one run waits for nobody
  fleet: n1 n2 d1 | a
  do: [edit a, off or on n1, off or on n2, off or on d1, reconcile, off or on n1, off or on n2, off or on d1, reconcile]
  says: { a: applied }
  ends: alone
- name: a deleted role that wanted its files removed has them removed
  fleet: n1 n2 | a b | remove
  do: [delete or restore a, reconcile]
  says: { b: applied }
  ends: alone
- name: a change that cuts machines off takes one, whatever follows
  fleet: n1 n2 d1 | a
  do: [cutting a, reconcile, reconcile, down or up n1, reconcile, two days pass, audit, reconcile, apply n2]
  says: { a: "d1 other-digest, n1 down, n2 other-digest" }
  ends: alone
- name: a retry of what failed begins with another node
  fleet: n1 n2 d1 | a
  do: [bad a, reconcile, retry a, reconcile]
  says: { a: "d1 other-digest, n1 unfinished, n2 failed" }
  ends: alone
- name: a change that fails on most of the rest stops before all have it
  fleet: n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 n11 n12 d1 | a
  do: [picky a, reconcile, reconcile]
  says: { a: "n10 failed, n11 failed, n12 failed, n2 other-digest, n3 other-digest, n4 other-digest, n5 other-digest, n6 other-digest, n7 other-digest, n8 other-digest, n9 other-digest" }
  ends: alone
- name: a secret that the run does not have leaves its role pending
  fleet: n1 n2 | a | secret
  do: [edit a, lose or give the secret, reconcile]
  says: { a: "n1 waits-for-secret, n2 waits-for-secret" }
  ends: alone
- name: a machine that was visited under another name since is read again
  fleet: n1 n2 | a
  do: [swap n1 and n2, off or on n1, edit a, reconcile, off or on n1, swap n1 and n2, revert a]
  says: { a: "n1 unreachable, n2 other-digest" }
  ends: alone
- name: a node on which everything fails does not keep the others back after a retry
  fleet: m1 n1 d1 | a
  do: [picky a, reconcile, retry a, reconcile]
  says: { a: m1 failed }
  ends: alone
- name: two canaries that a change cut off take no third one with them
  fleet: n1 n2 n3 d1 | a | concurrent
  do: [cutting a, reconcile, reconcile]
  says: { a: "d1 other-digest, n1 cut-off, n2 cut-off, n3 other-digest" }
  ends: alone
- name: drift that was read before a change cut the node off is not forgotten
  fleet: n1 n2 d1 | a b
  do: [tamper b on n1, cutting a, reconcile]
  says: { a: "d1 other-digest, n1 cut-off, n2 other-digest", b: n1 unreachable }
  ends: advised
- name: an apply that a node does not answer leaves its failure standing
  fleet: n1 n2 d1 | a b
  do: [bad a, reconcile, off or on n1, apply n1, reconcile]
  says: { a: "d1 other-digest, n1 failed, n2 other-digest", b: applied }
  ends: alone
- name: a machine that was reinstalled is due by itself
  fleet: n1 n2 | a
  do: [reinstall n1, audit]
  says: { a: n1 other-machine }
  ends: alone
- name: a service that dies after its start passes no canary
  fleet: n1 n2 d1 | a
  do: [dying a, reconcile, reconcile]
  says: { a: "d1 other-digest, n1 failed, n2 other-digest" }
  ends: alone
- name: a claim of one version says nothing of the next
  fleet: n1 n2 d1 | a
  do: [claim a on n2, edit a, reconcile]
  says: { a: applied }
  ends: alone
- name: a rotated secret is rolled out by scheduled runs alone
  fleet: n1 n2 | a | secret
  do: [rotate the secret]
  says: { a: applied }
  ends: alone
- name: a node that failed two changes in a row keeps nobody back with the third
  fleet: m1 n1 d1 | a
  do: [picky a, reconcile, picky a, reconcile, picky a, reconcile]
  says: { a: m1 failed }
  ends: alone
- name: another machine at the address is noticed for every unit, also when the run that mends the first one dies
  fleet: n1 n2 n3 d1 | a b | chain
  do: [reinstall n1, audit, reconcile killed after record 1]
  says: { a: n1 unfinished, b: n1 other-machine }
  ends: alone
- name: a node that was cut off is asked before others that an earlier version left halfway
  fleet: n1 n2 n3 d1 | a
  do: [bad a, reconcile, off or on n1, cutting a, reconcile, off or on n1, audit, reconcile]
  says: { a: "d1 other-digest, n1 unfinished, n2 cut-off, n3 other-digest" }
  ends: alone
- name: a pause holds the versions that are merged after it
  fleet: n1 n2 d1 | a
  do: [pause a, edit a, reconcile]
  says: { a: "d1 other-digest, n1 other-digest, n2 other-digest" }
  ends: advised
- name: a resume lets the newest version begin
  fleet: n1 n2 d1 | a
  do: [pause a, edit a, reconcile, resume a, reconcile]
  says: { a: applied }
  ends: alone
- name: what changed on a node of a paused role is mended after its resume
  fleet: n1 n2 d1 | a
  do: [tamper a on n2, pause a, audit]
  says: { a: n2 proof-lost }
  ends: advised
- name: a node whose machine was changed under another name is not applied
  fleet: n1 n2 n3 d1 | a | concurrent heal
  do: [down or up n2, swap n1 and n2, cutting a, reconcile, swap n1 and n2, reconcile, revert a]
  says: { a: "n1 unreachable, n2 down, n3 unreachable" }
  ends: alone
- name: a node that comes back after its role was deleted gives up what the role wanted removed
  fleet: n1 n2 d1 | a b | remove
  do: [leave or join n1, delete or restore a, reconcile, leave or join n1]
  says: { b: n1 never-reported }
  # Only the node's own state file still knows of the role, and a plan does not contact nodes.
  unplanned: ["file:/srv/a was touched on n1, unplanned"]
  ends: alone
- name: the advice to mend a role with a secret says that the secret is needed
  fleet: n1 n2 d1 | a b | secret
  do: [tamper b on n2, reconcile, lose or give the secret]
  says: { a: applied, b: n2 proof-lost }
  ends: advised
- name: a base role that failed holds back no other role
  fleet: n1 n2 d1 | host a
  do: [bad host, edit a, reconcile]
  says: { host: "d1 other-digest, n1 failed, n2 other-digest", a: applied }
  ends: alone
- name: what an audit found changed is not applied because its role was deleted for a while
  fleet: n1 n2 d1 | a b | secret remove
  do: [off or on n1, tamper b on n2, cutting a, audit, delete or restore b, reconcile, delete or restore b]
  says: { a: "d1 other-digest, n1 unreachable, n2 cut-off", b: "d1 due, n2 unreachable" }
  ends: advised
- name: the retry of a version that came back after its role was deleted is taken
  fleet: n1 n2 d1 | a
  do: [cutting a, reconcile, delete or restore a, reconcile, delete or restore a, retry a]
  says: { a: "d1 due, n1 unreachable, n2 due" }
  ends: alone
- name: what a machine was told under another name counts when it gets its own back
  fleet: n1 n2 d1 | a b | secret remove
  do: [swap n1 and n2, reinstall n2, apply unmerged n2, swap n1 and n2]
  says: { a: "d1 unread, n1 unread, n2 other-digest", b: "n1 unread, n2 unread" }
  ends: alone
- name: a look under another name counts when the machine gets its own back
  fleet: n1 n2 d1 | a b | secret remove
  do: [pause a, off or on n2, swap n1 and n2, rotate the secret, reconcile, swap n1 and n2]
  says: { a: "d1 secret-changed, n1 other-machine, n2 unreachable", b: "n1 unread, n2 unreachable" }
  ends: advised
- name: what a refused apply saw on the way counts
  fleet: n1 n2 n3 d1 | a b
  do: [off or on n2, picky b, reconcile, leave or join n1, tamper a on n3, two days pass, apply n3]
  says: { a: "n3 proof-lost", b: "n2 unreachable, n3 failed" }
  ends: advised
- name: a machine that a change cut off stops the others under another name too
  fleet: n1 n2 n3 d1 | a b
  do: [cutting a, reconcile, swap n1 and n2, apply unmerged n1, off or on n1, reconcile]
  says: { a: "d1 other-digest, n1 other-digest, n2 cut-off, n3 other-digest", b: "n2 unreachable" }
  ends: alone
- name: a machine that was cut off and got another name is no fresh start for the change
  fleet: n1 n2 n3 d1 | a
  do: [cutting a, reconcile, swap n1 and n2, reconcile]
  says: { a: "d1 other-digest, n1 unreachable, n2 cut-off, n3 other-digest" }
  ends: alone
- name: a machine that was cut off under a borrowed name stops the others under its own
  fleet: n1 n2 n3 d1 | a b
  do: [swap n1 and n2, cutting a, reconcile, swap n1 and n2, reconcile]
  says: { a: "d1 other-digest, n1 unfinished, n2 cut-off, n3 other-digest", b: "n2 unreachable" }
  ends: alone
- name: a machine on which a change failed stops the others under another name too
  fleet: n1 n2 n3 d1 | a b
  do: [bad b, reconcile, swap n1 and n2, leave or join n1, reconcile]
  says: { b: "d1 other-digest, n2 failed, n3 other-digest", a: applied }
  ends: alone
- name: a machine that was cut off and left the fleet leaves its old name to another one
  fleet: n1 n2 n3 d1 | a b
  do: [cutting a, reconcile, decline a on n2, swap n1 and n2, reconcile, leave or join n2, reconcile]
  says: { a: "d1 other-digest, n1 unfinished, n3 cut-off", b: applied }
  ends: alone
- name: on a machine that was reinstalled an agent waits for what it requires
  fleet: n1 n2 d1 | a b
  kind: agent
  do: [reinstall n1, edit a, reconcile]
  says: { holder: applied, a: applied, b: applied }
  ends: alone
- name: the server of agents stays as long as an agent that somebody holds runs on it
  fleet: n1 n2 d1 | a
  kind: agent
  do: [cancel a, move a on n2, reconcile]
  says: { holder: n2 leaving, a: n2 canceled }
  ends: advised
- name: what an audit found on a machine under another name counts when it gets its own back
  fleet: n1 n2 d1 | a
  do: [swap n1 and n2, off or on n1, tamper a on n2, audit, off or on n1, swap n1 and n2]
  says: { a: "n1 unreachable, n2 other-machine" }
  ends: alone
- name: a machine that was cut off and replaced under another name leaves its old name to another one
  fleet: m1 n1 d1 | a
  do: [cutting a, reconcile, leave or join m1, reconcile, swap m1 and n1, replace n1, leave or join m1, reconcile, reconcile]
  says: { a: "d1 cut-off, m1 waiting, n1 other-digest" }
  ends: alone
- name: a machine that was cut off and mended by hand is asked before another one
  fleet: m1 n1 d1 | a b
  do: [cutting a, reconcile, cutting b, repair m1, apply unmerged m1, reconcile]
  says: { a: "d1 other-digest, m1 cut-off, n1 other-digest", b: "d1 other-digest, m1 cut-off, n1 other-digest" }
  ends: alone
- name: an apply by the old name of a machine that was cut off is no retry of its change
  fleet: n1 n2 d1 | a
  do: [cutting a, down or up n2, reconcile, swap n1 and n2, apply n1]
  says: { a: "d1 other-digest, n1 other-digest, n2 down" }
  ends: alone
- name: an apply brings no agent to a machine that was reinstalled before the server that it requires
  fleet: n1 n2 n3 d1 | a | concurrent heal
  kind: agent
  do: [reinstall n3, leave or join d1, reconcile, leave or join d1, apply n3]
  says: { a: "d1 never-reported, n3 other-machine", holder: "d1 never-reported, n3 other-machine" }
  ends: alone
- name: a node that a killed run left drained returns to service although the next change fails at another node
  fleet: n1 n2 d1 | a | staged drained
  do: [edit a, reconcile killed after its first effect of change 1 of n1, bad a, reconcile]
  says: { a: "d1 failed, n1 unfinished, n2 other-digest" }
  ends: alone
- name: a service that a failed rollback left dead does not fail the next version, which lacks it
  fleet: n1 n2 d1 | a | served healthy
  do: [break or mend the way back of n1, dying a, reconcile, edit a, reconcile]
  says: { a: applied }
  ends: alone
- name: a plan is not certain to stop a service that a failed rollback left dead
  fleet: n1 n2 d1 lb | a | served healthy staged balanced
  do: [break or mend the way back of d1, dying a, reconcile, edit a]
  says: { a: "d1 unfinished, n1 other-digest, n2 other-digest" }
  ends: alone
