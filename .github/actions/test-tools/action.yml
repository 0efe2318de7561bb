name: Test tools
description: Prepares a Debian container for the tests that run real servers.
inputs:
  part:
    description: Distinguishes the caches of the jobs of one matrix, which share their name.
    default: all
runs:
  using: composite
  steps:
    - name: Let Git read a checkout that another user owns
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      shell: bash
    - uses: actions/setup-node@v4
      with:
        node-version-file: .nvmrc
    # Go builds the other versions of etcd. micromamba provides Consul, PowerShell and Kubernetes.
    - uses: actions/setup-go@v5
      with:
        go-version: stable
        cache: false
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    # The gate builds only one version, so each job has its own cache.
    - uses: actions/cache@v4
      with:
        path: |
          ~/.cache/raftdeck/etcd
          ~/.cache/raftdeck/kine-*
        key: servers-${{ github.job }}-${{ inputs.part }}-${{ hashFiles('test/support/etcd-versions.ts', 'test/support/kine.ts') }}
