/** @module Lets an installation reach its package registry while the tests run in `scripts/ci/offline.sh`. */

type Command = readonly [string, ...string[]];

/**
 * Returns a command that runs in the machine's network namespace. Use it only to install packages, and list the
 * caller in docs/dev/testing.md.
 */
export function online(command: Command): Command {
  const namespace = process.env.CONN3X_TEST_OUTER_NETWORK;
  return namespace ? ["nsenter", `--net=${namespace}`, ...command] : command;
}
