/**
 * @module Probes whether a host can be reached at all.
 */
import { raw } from "../../host/shell/script.ts";
import { HostError, type Login, type SessionPool } from "../../host/ssh/index.ts";

/** A host that refuses the login, or shows another key, is there: that is never taken for an absence. */
export async function isUnreachable(sessions: SessionPool, login: Login): Promise<boolean> {
  try {
    await sessions.session(login).ask(raw(":"), { purpose: "see whether the host answers" });
    return false;
  } catch (error) {
    if (error instanceof HostError) return error.code === "unreachable";
    throw error;
  }
}
