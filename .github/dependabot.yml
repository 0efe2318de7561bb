version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    # Electron, Svelte, major versions and the packages whose private API is used each get their own pull request.
    # "Dependencies" in docs/development/contributing.md lists what to check for the latter.
    groups:
      minor:
        update-types: [minor, patch]
        exclude-patterns:
          - electron
          - svelte
          - lmdb
          - pg
          - pg-protocol
          - '@grpc/grpc-js'
          - cross-spawn
          - csv-parse
          - node-zookeeper-client
      # pg depends on pg-protocol, and Raftdeck must use the same copy.
      postgres:
        patterns: [pg, pg-protocol]
    ignore:
      # The types follow the Node version of .nvmrc.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
