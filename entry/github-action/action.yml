# The steps of the workflow that `swarm-drill ci init github` writes. Workflows name this folder and its inputs, so both have to stay.
name: swarm-drill
description: Runs restore drills, caches their images, and keeps their reports as an artifact.

inputs:
  tags:
    description: Runs the drills that have one of these tags, separated by spaces.
    required: true
  ledger-branch:
    description: The branch that stores the ledger. Without it, the run is not recorded.
  signing-key:
    description: The private key that signs the run. Without it, the run is unsigned.
  packages:
    description: The Ubuntu packages that read the backups, separated by spaces.
  files:
    description: Files to write from environment variables, one per line, as `VARIABLE path` or `VARIABLE path no-newline`.
  working-directory:
    description: The project's directory, from the root of the repository. The paths of `files` start there.
  timeout:
    description: Stops the run after this time. Leave the job ten minutes more, for the report and the cleanup.
    default: 330m

runs:
  using: composite
  steps:
    - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
      with:
        node-version: ^26.10
        package-manager-cache: false

    - name: Choose the week's images
      id: week
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/images.sh" key
    - name: Restore images
      id: images
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ~/swarm-drill-images.tar.zst # outside of the work tree, which evidence would call changed
        # The newest of the week: GitHub never replaces a cache, so a damaged one needs a successor with another key.
        key: ${{ steps.week.outputs.key }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.week.outputs.key }}-
    - name: Load images
      id: load
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/images.sh" load

    - name: Install the programs that read the backups
      if: inputs.packages != ''
      continue-on-error: true # the run says what is missing, to everybody in notify
      shell: bash
      env:
        PACKAGES: ${{ inputs.packages }}
      run: sudo apt-get update -qq && xargs sudo apt-get install -y -qq --no-install-recommends <<<"$PACKAGES" >/dev/null
    # The AppArmor profile for the runner's own MySQL also holds in the containers of a drill.
    - name: Let MySQL start in drills
      if: runner.environment == 'github-hosted'
      shell: bash
      run: sudo -n apparmor_parser --remove /etc/apparmor.d/usr.sbin.mysqld || true

    - name: Drill
      shell: bash
      working-directory: ./${{ inputs.working-directory }}
      env:
        GITHUB_TOKEN: ${{ github.token }}
        INPUT_TAGS: ${{ inputs.tags }}
        INPUT_LEDGER_BRANCH: ${{ inputs.ledger-branch }}
        INPUT_SIGNING_KEY: ${{ inputs.signing-key }}
        INPUT_FILES: ${{ inputs.files }}
        INPUT_TIMEOUT: ${{ inputs.timeout }}
      run: exec bash "$GITHUB_ACTION_PATH/drill.sh"
    - name: Remove the signing key
      if: always()
      shell: bash
      run: rm -f "$RUNNER_TEMP/signing-key.pem"

    - name: Keep the reports
      if: always()
      uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
      with:
        name: reports-${{ github.run_id }}-${{ github.run_attempt }}
        path: |
          ${{ inputs.working-directory || '.' }}/reports/
          !${{ inputs.working-directory || '.' }}/reports/latest
          !${{ inputs.working-directory || '.' }}/reports/latest/**
        # Recorded runs are evidence. 90 days are the most for a public repository.
        retention-days: ${{ inputs.ledger-branch && 90 || 14 }}
    - name: Save images for the next run
      id: save
      if: ${{ !cancelled() && steps.load.outputs.loaded != 'true' }}
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/images.sh" save
    - name: Keep images
      if: ${{ !cancelled() && steps.save.outputs.saved == 'true' }}
      uses: actions/cache/save@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ~/swarm-drill-images.tar.zst
        key: ${{ steps.images.outputs.cache-primary-key }}
