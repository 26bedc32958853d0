name: upload stand-in
description: Copies the artifact to where the test reads it.
inputs:
  name: { description: Ignored. }
  path: { description: A directory. }
  retention-days: { description: Ignored. }
  if-no-files-found: { description: Ignored. }
runs:
  using: composite
  steps:
    - shell: bash
      env:
        FROM: ${{ inputs.path }}
      run: cp -r "$FROM/." "$ARTIFACT"
