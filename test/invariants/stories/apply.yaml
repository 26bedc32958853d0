- name: an apply of what is new goes in waves, and of what is in does nothing
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [edit a, apply], exit: 0, waves: n1 | d1 | n2 n3, has: { a: new new new new }, grades: { a: 4 transition } }
    - { do: apply, exit: 0, changed: "", commits: 0 }
# rollout-model/7.apply-1-apply
- name: it stops at a canary that fails, and mends what else differs
  fleet: n1 n2 d1 | a b
  steps:
    - do: [tamper b on n2, bad a, apply]
      exit: 1
      outcomes: d1 not-converged, n1 failed, n2 not-converged
      has: { a: new old old, b: new new new }
      says: ["a waits: the rollout is failed", "command-failed: the login was refused"]
# rollout-model/4.wave-refused, rollout-model/7.apply-2-wave
- name: a node whose wave has not come is refused, with who must come first
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [edit a, apply n2], exit: 2, error: wave, asked: "", next: rollcall apply n1 }
    - { do: apply n1 n2, exit: 1, outcomes: "n1 converged, n2 not-converged", has: { a: new old old old } }
    - { do: apply n2, exit: 2, next: rollcall apply d1 }
    - { do: [apply d1, apply n2], exit: 0, has: { a: new new old new } }
- name: what is safe needs no canary
  fleet: n1 n2 | a | safe
  steps:
    - { do: [edit a, apply n2], exit: 0, has: { a: old new } }
- name: it mends the node that was asked for, whether anybody knew of the change or not
  fleet: n1 n2 n3 | a b
  steps:
    - { do: [tamper a on n1, tamper a on n2, apply n2], exit: 0, has: { a: hand new new, b: new new new }, says: ["n2 converged · before overwriting, saved the manual edit of /srv/a", "done write file:/srv/a", "not selected: 2 nodes (n1, n3)"] }
    - { do: apply b alone, exit: 0, has: { a: hand new new, b: new new new } }
    - { do: apply a alone, exit: 0, has: { a: new new new, b: new new new } }
- name: it leaves alone what a node declines or claims
  fleet: n1 n2 n3 | a
  steps:
    - { do: [tamper a on n2, tamper a on n3, decline a on n2, claim a on n3, apply], exit: 0, has: { a: new hand hand } }
- name: it tries a node that is marked down when that is named
  fleet: n1 n2 | a
  steps:
    - { do: [down or up n2, edit a, apply], exit: 0, outcomes: "n1 converged, n2 skipped", has: { a: new old } }
    - { do: apply n2, exit: 0, has: { a: new new }, says: [n2 is marked down; tried anyway because you named it] }
- name: after a failure it is the word that tries again, and of the nodes that it names
  fleet: n1 n2 d1 | a b
  steps:
    - { do: [fill the disk of n1, edit a, apply], exit: 1, outcomes: "d1 not-converged, n1 rolled-back, n2 not-converged" }
    - { do: apply n2 d1, exit: 1, changed: "", commits: 0 }
    - { do: [off or on n1, apply n1], exit: 1, outcomes: n1 unreachable, commits: 0, board: { a: "d1 other-digest, n1 failed, n2 other-digest", b: applied } }
    - { do: [off or on n1, apply b alone], changed: "", commits: 0 }
    - { do: [empty the disk of n1, apply n1], exit: 0, has: { a: new old old, b: new new new }, says: [a failed earlier; retried on n1] }
    - { do: apply, exit: 0, board: { a: applied, b: applied } }
- name: a node that fails again holds nobody but itself
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [fill the disk of n1, edit a, apply, apply], exit: 1, has: { a: old new new new }, board: { a: n1 failed } }
- name: what failed in the last wave is tried again where it is asked for
  fleet: n1 n2 n3 d1 | a
  steps:
    - { do: [fill the disk of n2 n3, edit a, apply], exit: 1, has: { a: new old old new } }
    - { do: [empty the disk of n2 n3, apply n3], exit: 0, board: { a: n2 failed }, says: [a failed earlier; retried on n3] }
    - { do: apply, exit: 0, board: { a: applied } }
- name: nothing is needed of a failed node that declines by now
  fleet: n1 n2 d1 | a
  steps:
    - { do: [fill the disk of n1, edit a, apply, decline a on n1, apply], exit: 0, has: { a: old new new } }
- name: it is no success when all nodes are down
  fleet: n1 | a
  steps:
    - { do: [down or up n1, apply], exit: 1, changed: "" }
- name: what was never merged goes past all waves, and the next run brings main again
  fleet: n1 n2 d1 | a
  steps:
    - { do: apply unmerged n2, exit: 0, has: { a: new other new }, says: [OVERRIDE dirty-tree], board: { a: n2 other-digest } }
    - { do: reconcile, exit: 0, has: { a: new new new } }
- name: what was claimed in an earlier version is due again, and the board says who claimed it
  fleet: n1 | a
  steps:
    - { do: [claim a on n1, edit a, board], exit: 1, says: ["claimed for an earlier version (o, 2026-12-01)"] }
    - { do: apply, exit: 0, board: { a: applied } }
- name: one node reads no other, also for a unit that requires another
  fleet: n1 n2 | a b | safe chain
  steps:
    - { do: [edit b, apply n1], asked: n1, changed: n1 }
- name: what was never merged goes to its node at once, whatever others wait for
  fleet: n1 n2 n3 | a b
  steps:
    - { do: [leave or join n3, reconcile, leave or join n3, swap n1 and n2, apply unmerged n3], exit: 0, changed: n3 }
- name: a branch that does not know a node leaves its record alone
  fleet: n1 n2 n3 | a
  steps:
    - { do: [tamper a on n1, apply a branch without n3 on n1, board], exit: 0, board: { a: applied } }
