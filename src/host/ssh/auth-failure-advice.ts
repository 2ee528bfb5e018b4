/** @module Adds a hint to SSH authentication errors that explains why a password or key may be missing. */
import { HostError, type HostErrorCode } from "./host-error.ts";
import type { HostSession } from "./host-session.ts";

/** The error codes that a missing or outdated secret can cause. */
const refusalCodes: ReadonlySet<HostErrorCode> = new Set(["login_refused", "become_refused"]);

/**
 * Wraps a session so that `advice` is appended to the error whenever the host refuses the login or privilege
 * escalation.
 */
export function withRefusalAdvice(session: HostSession, advice: string): HostSession {
  const addAdvice = async <T>(work: Promise<T>): Promise<T> => {
    try {
      return await work;
    } catch (error) {
      if (!(error instanceof HostError) || !refusalCodes.has(error.code)) throw error;
      const { code, host, message, started } = error;
      const sentences = error.advice === "" ? advice : `${error.advice}\n${advice}`;
      throw new HostError(code, host, message, sentences, started, { cause: error });
    }
  };
  return {
    ...session,
    query: (...request) => addAdvice(session.query(...request)),
    mutate: (...request) => addAdvice(session.mutate(...request)),
    run: (...request) => addAdvice(session.run(...request)),
    put: (...request) => addAdvice(session.put(...request)),
    putNew: (...request) => addAdvice(session.putNew(...request)),
    findOrphanedCommand: (...request) => addAdvice(session.findOrphanedCommand(...request)),
  };
}
