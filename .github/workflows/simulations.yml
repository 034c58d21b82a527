# Runs the random simulations from a new seed each day. The Test workflow always uses the same seeds.
name: Random simulations

on:
  schedule:
    - cron: "23 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      # Each run has a new ID, and a re-run keeps it, so a re-run repeats a failure.
      ORRERY_FIRST_SEED: ${{ github.run_id }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
        with:
          cache: simulations
      - name: Print the command with its seed, and run it
        run: |
          tests=(cargo test --test engine --test consensus simulation)
          echo "ORRERY_FIRST_SEED=$ORRERY_FIRST_SEED ${tests[*]}" | tee -a "$GITHUB_STEP_SUMMARY"
          "${tests[@]}"
