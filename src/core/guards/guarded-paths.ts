/** @module Locates the files of the guarded objects on a host. */

import { posix } from "node:path";
import { getRoute } from "../../host/login/index.ts";
import { lines, raw, script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { conventionalHome } from "../../resources/framework/accounts/settings.ts";
import { connectionScript } from "../../resources/framework/accounts/ssh-connection.ts";
import type { RunLogin } from "../../resources/framework/plan-context.ts";
import { buildSectionsScript } from "../../resources/framework/query-output-sections.ts";
import { isGuardCandidate } from "../../resources/framework/sensitive-paths.ts";
import { allGuards, buildGuardDefinitions, type GuardedPaths } from "../../resources/index.ts";
import { isWithin, normalizePath } from "../../values/host-path.ts";
import { memoizeByString } from "../../values/memoize.ts";
import type { ProviderContext } from "../provider-context.ts";
import { querySections } from "./query-sections.ts";

/** Checks the part of {@link mayBeGuarded} that is the same on all hosts. Each step needs it several times per host. */
const classifyPath = memoizeByString(4096, (path) => ({ isCandidate: isGuardCandidate(path) }));

/** Checks, without a query, whether a path can belong to a guarded object or contain one. */
export function mayBeGuarded(path: string, login: RunLogin | undefined): boolean {
  if (classifyPath(path).isCandidate) return true;
  if (login === undefined) return false;
  return posix.basename(path) === login.user || isWithin(conventionalHome(login.user), path);
}

/**
 * Returns the paths of each guarded object. The host is queried once for each login user, until {@link forgetGuardedPaths}
 * is called.
 *
 * @throws HostError if the host cannot be queried
 */
export function getGuardedPaths(
  { guardedPaths }: ProviderContext,
  session: ReadOnlySession,
  login: RunLogin | undefined,
): Promise<GuardedPaths> {
  const host = getRoute(session);
  const sessions = guardedPaths.getOrInsertComputed(host, () => new Map());
  const known = sessions.getOrInsertComputed(session, () => discoverPaths(session, login));
  known.catch(() => sessions.delete(session));
  return known;
}

/** Discards the paths of a host. Call it after a change that can move them, such as a new `Include` or home directory. */
export function forgetGuardedPaths({ guardedPaths }: ProviderContext, session: ReadOnlySession): void {
  guardedPaths.delete(getRoute(session));
}

async function discoverPaths(session: ReadOnlySession, login: RunLogin | undefined): Promise<GuardedPaths> {
  const query = buildSectionsScript(
    buildGuardDefinitions(login),
    connectionScript,
    raw("c3x_read_account"),
    ...allGuards.map(({ subject, paths, discover }) =>
      lines([script`c3x_section ${subject}; c3x_print_targets ${paths}`, discover ?? raw("")]),
    ),
  );
  const sections = await querySections(session, query, "locate the protected files");
  return new Map(
    allGuards.map((guard) => {
      // A masked unit is a link to /dev/null, which must never be saved or restored.
      const found = sections.lines(guard.subject).filter((path) => /^\/(?!dev\/)./.test(path));
      return [guard, [...new Set([...guard.paths, ...found.map(normalizePath)])]];
    }),
  );
}
