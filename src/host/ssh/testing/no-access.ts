/** @module A stub for the `access` property of fake sessions, which are never logged in. */
import type { SessionAccess } from "../session.ts";

export const noAccess: SessionAccess = {
  current: () => undefined,
  actsAs: () => false,
  logInAgain: () => Promise.reject(new Error("this session has no host to log in to")),
  all: () => [],
};
