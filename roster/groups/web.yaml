match: ["class:web"]
roles: [web]
