name: Bug report
description: rollcall did something wrong, or its plan or advice was not true.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Report a vulnerability under **Security → Report a vulnerability**, and not here.
        rollcall masks the secrets that it knows. Remove addresses and anything else that is private before you paste output.
  - type: textarea
    id: result
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: The command and its output
      description: For a command that only reads, such as `plan` or `check`, add `--verbose`. Do not repeat a command that changes nodes just for this report.
      render: text
    validations:
      required: true
  - type: textarea
    id: files
    attributes:
      label: The smallest role or node file that shows it
      render: yaml
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `rollcall --version`, or the commit that your workflows pin.
    validations:
      required: true
  - type: input
    id: systems
    attributes:
      label: Systems
      description: Where rollcall ran, and the node's system. For a stack, also the versions of Docker and Compose.
      placeholder: GitHub Actions; Debian 13 with Docker 26.1 and Compose 2.26
