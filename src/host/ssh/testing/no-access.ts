/** @module A stub for the `access` property of fake sessions, which are never logged in. */
import type { SshReloginControl } from "../session.ts";

export const noAccess: SshReloginControl = {
  current: () => undefined,
  actsAs: () => false,
  holdConnection: (task) => task(),
  runAtNewLogins: () => ({ [Symbol.dispose]() {} }),
  logInAgain: () => Promise.reject(new Error("this session has no host to log in to")),
  all: () => [],
};
