/**
 * @module Lets the service kinds manage the units of a user's own systemd manager.
 *
 * The scripts are those of the system manager. They run as the user, with `systemctl` and `journalctl` bound to the user's
 * manager, so root never acts on a name or path that this manager reports.
 */
import {
  type Claim,
  checkAccountName,
  lines,
  type MaybeUnknown,
  type Operation,
  type Probe,
  propertyKey,
  raw,
  registerFragment,
  requireAccounts,
  type Script,
  script,
  slowScript,
  string,
  switchUserFunctions,
} from "../../framework/index.ts";
import bindUserScope from "./bind-user-scope.sh";
import { withActions } from "./unit-actions.ts";
import userManagerLibrary from "./user-manager.sh";

/** The settings that select a manager. Without a user, it is the system manager. */
export interface Scope {
  readonly user_scope?: MaybeUnknown<string> | null;
}

/** The user whose manager a unit belongs to. */
export interface UnitUser {
  readonly name: string;
  /** Whether the manager starts at boot. See `enable-linger` in loginctl(1). */
  readonly lingers: boolean;
  /** The directory of the user's unit files, and their owner. It is undefined if the user or the home does not exist. */
  readonly home?: { readonly directory: string; readonly owner: string; readonly group: string };
}

export const userScopeSetting = string({
  optional: true,
  identity: true,
  description:
    "The user whose own systemd manager (`systemctl --user`) has the unit, instead of the system's. Starting or enabling the unit enables lingering for that user.",
  check: checkAccountName,
});

/** Returns the name that distinguishes a unit from those of other managers, such as `~alice/web`. */
export const qualifyName = (name: string, { user_scope }: Scope): string =>
  typeof user_scope === "string" ? `~${user_scope}/${name}` : name;

/** Reverses {@link qualifyName}. */
export function splitQualifiedName(text: string): { readonly name: string; readonly user_scope?: string } {
  const [, user_scope, name = text] = /^~([^/]+)\/(.*)$/.exec(text) ?? [];
  return user_scope === undefined ? { name } : { name, user_scope };
}

export const qualifiedNameImport = {
  format: "NAME or ~USER/NAME",
  parse: ({ id }: { readonly id: string }) => splitQualifiedName(id.slice(1)),
};

/** Returns the claims that the user exists, and that the files in the home directory stay. */
export const needScopeUser = ({ user_scope = null }: Scope): readonly Claim[] =>
  requireAccounts({ user_scope }, "user_scope", "user").flatMap((user) => [
    user,
    { ...user, key: propertyKey(user.key, "home files") },
  ]);

/** The shell word for the directory in which Conn3x writes the unit files of the script's manager. */
export const managedUnits = raw('"${c3x_units-/etc/systemd/system}"');

/** The shell words for the directories of the unit files that packages provide to the script's manager. */
export const vendorUnits = raw(
  '"/usr/lib/systemd/${c3x_manager-system}" "/lib/systemd/${c3x_manager-system}"',
);

const functions = registerFragment(lines([switchUserFunctions, raw(userManagerLibrary)]));

const withUser = (user: string, body: Script): Script => script`${functions}
c3x_select_user ${user} && ${body}`;

const bind = (body: Script): string => lines([raw(bindUserScope), body]).text;

/** Returns a script that runs a read-only script in a user's scope. It prints errors too, and its output is untrusted. */
export const queryInScope = (user: string, query: Script): Script =>
  withUser(user, script`c3x_query_as_user ${bind(query)}`);

export const probeInScope = (user: UnitUser | undefined, probe: Probe | undefined): Probe | undefined =>
  user && probe?.type === "script" ? { ...probe, script: queryInScope(user.name, probe.script) } : probe;

/** The default time limit in seconds, without which a user's unit could block a run forever. */
const fallbackTimeout = 300;

/** Moves the scripts among the operations into a user's scope. Each gets its own channel, which the user could keep open. */
export const runInScope = (user: string | null | undefined, operations: readonly Operation[]) =>
  operations.map((operation): Operation => {
    if (typeof user !== "string" || operation.do !== "script") return operation;
    return {
      ...operation,
      script: withUser(user, script`c3x_as_user ${bind(operation.script)}`),
      dedicatedChannel: true,
      isContained: false,
      fallbackTimeout,
      ...(operation.work && { work: `${operation.work} of ${user}` }),
    };
  });

const lingeringOperation = (user: string, unless: Script): Operation =>
  withActions(
    slowScript(
      `enable lingering for ${user}`,
      withUser(user, script`{ ${unless} || c3x_enable_lingering ${user}; }`),
      { fallbackTimeout },
    ),
    { verb: "prepare" },
  );

/** Returns the operations that make a user's manager run now and after each boot. */
export const enableLingering = (unit: {
  readonly user?: UnitUser;
  readonly isOffline?: true;
}): readonly Operation[] =>
  unit.user && (!unit.user.lingers || unit.isOffline)
    ? [lingeringOperation(unit.user.name, raw("false"))]
    : [];

/** Like {@link enableLingering}, for a handler, which has no facts. It leaves a running manager as it is. */
export const startManager = (user: string | null): readonly Operation[] =>
  user ? [lingeringOperation(user, raw("c3x_manager_responds"))] : [];
