#!/usr/bin/env bash
# Installs each package in dist/packages as docs/installing.md describes, and runs a cluster with its command line.
# The deb and rpm are also installed in bare containers, where only their declared libraries exist, and open their window.
# It changes the system, so only the release workflow runs it. The argument is Linux, macOS or Windows.
set -euo pipefail

check() {
  RAFTDECK_DATA_DIR=$(mktemp -d)
  export RAFTDECK_DATA_DIR
  "$1" clusters create trial --nodes 1
  "$1" keys put /greeting hello --cluster trial
  test "$("$1" keys get /greeting --cluster trial)" = hello
  "$1" clusters stop trial
}

# Call this before installing Xvfb, whose own dependencies would hide a missing library.
check_libraries() {
  local libraries
  libraries=$(ldd /opt/Raftdeck/raftdeck-window)
  if grep 'not found' <<<"$libraries"; then exit 1; fi
}

# The app reports "started" once its page has made a call. Its processes end with the container.
check_window() {
  RAFTDECK_DATA_DIR=$(mktemp -d)
  export RAFTDECK_DATA_DIR
  # Chromium's sandbox does not run as root.
  xvfb-run --auto-servernum raftdeck app --no-sandbox &
  for _ in {1..120}; do
    if grep -qsF '{"event":"started"}' "$RAFTDECK_DATA_DIR/window.log"; then return; fi
    sleep 1
  done
  echo 'The window did not start.' >&2
  cat "$RAFTDECK_DATA_DIR/window.log" >&2
  exit 1
}

in_container() {
  docker run --rm --init --shm-size 1g --volume "$PWD:/work:ro" --workdir /work "$1" test/packages/install.sh "$2"
}

case $1 in
  Linux)
    sudo apt install -y ./dist/packages/*.deb
    check raftdeck
    in_container debian:12-slim deb
    in_container ubuntu:24.04 deb
    in_container fedora rpm
    in_container almalinux:10 rpm-without-x
    ;;
  deb)
    export DEBIAN_FRONTEND=noninteractive
    apt-get update
    apt-get install -y --no-install-recommends ./dist/packages/*.deb
    check_libraries
    check raftdeck
    apt-get install -y --no-install-recommends xvfb xauth
    check_window
    ;;
  rpm | rpm-without-x)
    dnf install -y --setopt=install_weak_deps=False ./dist/packages/*.rpm
    check_libraries
    check raftdeck
    # Enterprise Linux 10 has no Xvfb.
    if [ "$1" = rpm-without-x ]; then exit 0; fi
    dnf install -y xorg-x11-server-Xvfb xorg-x11-xauth util-linux
    check_window
    ;;
  macOS)
    hdiutil attach -mountpoint /Volumes/Raftdeck dist/packages/*.dmg
    cp -R /Volumes/Raftdeck/Raftdeck.app /Applications/
    hdiutil detach /Volumes/Raftdeck
    sudo ln -s /Applications/Raftdeck.app/Contents/Resources/bin/raftdeck /usr/local/bin/
    check raftdeck
    ;;
  Windows)
    # Git Bash would rewrite these flags, and the key, as paths.
    export MSYS_NO_PATHCONV=1
    ./dist/packages/raftdeck-*.exe /S /currentuser
    TMPDIR=$(cygpath -m "$TEMP") check "$LOCALAPPDATA/Programs/Raftdeck/resources/bin/raftdeck.cmd"
    ;;
  *)
    echo "There are no packages for \"$1\"." >&2
    exit 2
    ;;
esac
