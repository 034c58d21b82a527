#!/usr/bin/env bash
# The first step of action.yml. It installs the released command of the action's own version, or
# sets the output `build` if there is none.
set -euo pipefail

repository=$GITHUB_SERVER_URL/$ACTION_REPOSITORY
tag=v$(sed -n 's/^version = "\(.*\)"/\1/p' "$GITHUB_ACTION_PATH/Cargo.toml")

build_instead() {
  echo "$1 The action uses a build from source."
  echo build=true >> "$GITHUB_OUTPUT"
  exit 0
}

# Checks that the ref is the tag or its commit. Other commits have the same version in Cargo.toml.
is_release() {
  local commit
  if [[ $ACTION_REF == "$tag" ]]; then return 0; fi
  if [[ ! $ACTION_REF =~ ^[0-9a-f]{40}$ ]]; then return 1; fi
  # An annotated tag has a second line, with its commit.
  commit=$(GIT_TERMINAL_PROMPT=0 git -c credential.helper= ls-remote "$repository" \
    "refs/tags/$tag" "refs/tags/$tag^{}" | tail -n 1 | cut -f 1) ||
    build_instead "The tags of $repository could not be read."
  [[ $commit == "$ACTION_REF" ]]
}

download() {
  curl --fail --silent --show-error --location --retry 3 --max-time 300 --output "$1" \
    "$repository/releases/download/$tag/$1" || build_instead "$1 of $tag could not be downloaded."
}

sha256() {
  if command -v sha256sum > /dev/null; then sha256sum "$1"; else shasum -a 256 "$1"; fi
}

# These are the archives of workflows/command.yml.
case $RUNNER_OS-$RUNNER_ARCH in
  Linux-X64) archive=orrery-linux-x86_64.tar.gz ;;
  Linux-ARM64) archive=orrery-linux-aarch64.tar.gz ;;
  macOS-X64) archive=orrery-macos-x86_64.tar.gz ;;
  macOS-ARM64) archive=orrery-macos-aarch64.tar.gz ;;
  Windows-X64) archive=orrery-windows-x86_64.tar.gz ;;
  *) build_instead "Orrery has no release for $RUNNER_OS on $RUNNER_ARCH." ;;
esac

# The paths below are relative, because tar reads a Windows drive letter as a host.
mkdir -p "$RUNNER_TEMP/orrery/bin"
cd "$RUNNER_TEMP/orrery"

is_release || build_instead "The action's ref '$ACTION_REF' is neither $tag nor its commit."
download SHA256SUMS
download "$archive"
expected=$(awk -v name="$archive" '$2 == name { print $1 }' SHA256SUMS)
actual=$(sha256 "$archive" | cut -d ' ' -f 1)
if [[ $actual != "$expected" ]]; then
  echo "::error::$archive of $tag has the checksum $actual, but SHA256SUMS has ${expected:-none}."
  exit 1
fi
tar -xzf "$archive" -C bin
echo "Installed $archive of $tag, with the checksum $actual."
