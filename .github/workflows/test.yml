# The gate and the real Electron window on every push; the long suites every night.
name: Test
on:
  push:
    branches: ['**']
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    # The tests unpack etcd, PostgreSQL, sshd and Chromium from Debian's packages.
    container:
      image: buildpack-deps:bookworm
      options: --init
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/test-tools
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-output
          path: test-output

  # One job for each part in test/support/parts.ts. A limit allows 20 minutes for the set-up without a cache, and at
  # least three times the part's duration on two cores.
  nightly:
    name: nightly (${{ matrix.part }})
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        include:
          - { part: browser, minutes: 80 }
          - { part: database, minutes: 35 }
          - { part: commands, minutes: 70 }
          - { part: services, minutes: 45 }
          - { part: costs, minutes: 25 }
          - { part: compat, minutes: 35 }
          - { part: matrix, minutes: 35 }
          - { part: repairs, minutes: 45 }
          - { part: incidents, minutes: 55 }
          - { part: robustness, minutes: 40 }
          - { part: unit, minutes: 40 }
          - { part: kills, minutes: 30 }
    runs-on: ubuntu-24.04
    container:
      image: buildpack-deps:bookworm
      options: --init
    timeout-minutes: ${{ matrix.minutes }}
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/test-tools
        with:
          part: ${{ matrix.part }}
      - run: npm ci
      - run: npm run test:all -- ${{ matrix.part }} --require-programs
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-output-${{ matrix.part }}
          path: test-output

  # Without root, and with only the runner's own programs, both commands must skip tests instead of failing.
  without-programs:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: npm ci
      - run: npm test
      - run: npm run test:integration -- --no-download

  # The bundled libraries and Electron are development dependencies, so an audit without them would miss most of the product.
  audit:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: npm audit --package-lock-only --include=dev --include=optional --audit-level=moderate

  planted-bugs:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: npm ci
      - run: npm run sim -- --plant all

  interruptions:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    container:
      image: buildpack-deps:bookworm
      options: --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/test-tools
      - run: npm ci
      - run: node test/support/prepare.ts etcd etcdctl ssh sshd --require-programs
      - run: node test/support/etcd-versions.ts 3.7.4
      - run: npm run interruptions -- --faults 2000

  # Each run walks through the UI with new seeds. A failure prints the command that repeats it.
  walk:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    container:
      image: buildpack-deps:bookworm
      options: --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/test-tools
      - run: npm ci
      - run: node test/support/prepare.ts chromium etcd etcdctl --require-programs
      - run: npm run test:e2e -- --project browser --workers 1 walk.spec -g "long walk"
        env:
          WALK_SEED: ${{ github.run_number }}0
          WALK_SEEDS: 4
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-output-walk
          path: test-output

  # The installed npm package on the systems that the gate does not cover.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, windows-2025]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: npm ci
      - run: npm run test:windows
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: platforms-${{ matrix.runner }}
          path: test-output

  # The README's command, in real Electron with its sandbox. On Ubuntu this also runs the fix that the launcher prints.
  first-start:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-24.04, display: xvfb-run }
          - { runner: macos-15 }
          - { runner: windows-2025 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: ${{ matrix.display }} node test/packages/first-start.ts 'npm ci && npm start'
        env:
          RAFTDECK_DATA_DIR: ${{ runner.temp }}/raftdeck
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: first-start-${{ matrix.runner }}
          path: ${{ runner.temp }}/raftdeck/*.log

  window:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: ubuntu-24.04, display: xvfb-run }
          - { runner: macos-15 }
          - { runner: windows-2025 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version-file: .nvmrc
      - run: npm ci
      # Without the binary the test would use the stand-in, so a failed download must fail the job.
      - run: npx install-electron
      - run: npm run build
      - name: Create a cluster, edit a key and connect over TLS in Electron
        run: ${{ matrix.display }} npx playwright test -c test/e2e/electron.config.ts --project=electron smoke.spec
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: window-${{ matrix.runner }}
          path: test-output
