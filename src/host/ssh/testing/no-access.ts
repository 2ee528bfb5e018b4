/** @module A stub for the `access` property of fake sessions, which are never logged in. */
import type { SessionLoginControl } from "../session.ts";

export const noAccess: SessionLoginControl = {
  current: () => undefined,
  actsAs: () => false,
  logInAgain: () => Promise.reject(new Error("this session has no host to log in to")),
  all: () => [],
};
