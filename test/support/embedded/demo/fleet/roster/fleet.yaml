version: 3
counters: written
fleet: { id: "9667098dd27870dc48a1fa58d78ab26d" }
generation: 1
rollout: { health_wait: 500ms }
