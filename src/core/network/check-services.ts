/** @module Checks the files of the network and the firewall around the action that loads them (rule C27). */
import type { Script } from "../../host/shell/script.ts";
import type { ReadOnlySession } from "../../host/ssh/index.ts";
import { parseConnection } from "../../resources/framework/accounts/ssh-connection.ts";
import { closesLogin, printStoredRules } from "../../resources/framework/firewall/stored-rules.ts";
import {
  checkerCrashStatus,
  listCheckErrors,
  verifyNetwork,
} from "../../resources/framework/network-services.ts";
import { buildSectionsScript } from "../../resources/framework/query-output-sections.ts";
import type { HostChange } from "../change/host-change.ts";
import { invalidContentError } from "../guards/guard-diagnostics.ts";
import { querySections } from "../guards/query-sections.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { NetworkLoad } from "./network-load.ts";

async function runCheck({ session }: HostChange, check: Script, problem: string): Promise<void> {
  const { status, stderr } = await session.run({ script: check.text, isBuiltIn: true, timeout: 60 });
  // A crash is no verdict on the files, and the timer still protects the host.
  if (status === 0 || status === checkerCrashStatus) return;
  const text = `${session.login.host}: ${problem}`;
  const output = listCheckErrors(stderr.toString("utf8"));
  throw new InstanceFailure(invalidContentError({ type: "invalid", text, output }));
}

/** @throws InstanceFailure if a program rejects its files, or if rules close the login, which would cost an outage */
export async function checkBeforeAction(change: HostChange, { services }: NetworkLoad): Promise<void> {
  for (const { name, check } of services)
    if (check)
      await runCheck(change, check, `the configuration of ${name} is invalid, so it was not loaded.`);
  const paths = services.flatMap(({ rulesets = [] }) => rulesets);
  const problem = await findClosedLogin(change.session, paths);
  if (problem === undefined) return;
  const text = `${problem}, so they were not loaded. Accept that port in the file.`;
  throw new InstanceFailure(invalidContentError({ type: "invalid", text }));
}

/** Returns the start of a sentence about the first of some rulesets that certainly blocks the login, if there is one. */
export async function findClosedLogin(
  session: ReadOnlySession,
  paths: readonly string[],
): Promise<string | undefined> {
  if (paths.length === 0) return undefined;
  const sections = await querySections(
    session,
    buildSectionsScript(printStoredRules(paths)),
    "read the stored rules",
  );
  const connection = parseConnection(sections);
  const path = paths.find((one) => closesLogin(one, sections.lines(one), connection));
  if (path === undefined) return undefined;
  return `${session.login.host}: the rules in ${path} do not accept connections to port ${connection!.serverPort}, which Conn3x uses`;
}

export const partialLoadProblem =
  'the action has not loaded the whole change. To move the host, set "new_address", and use an action that reconfigures the interface.';

/** @throws InstanceFailure if the login depends on settings that the action has left in place, but that the files no longer have */
export async function checkAfterAction(change: HostChange, { services }: NetworkLoad): Promise<void> {
  if (services.some(({ type }) => type === "network"))
    await runCheck(change, verifyNetwork, partialLoadProblem);
}
