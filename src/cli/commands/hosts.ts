/** @module Implements `conn3x hosts`, which lists the hosts of the circuits and can test their logins. */
import { raw } from "../../host/shell/script.ts";
import type { AdHocOption, HostListOption } from "../ad-hoc/ad-hoc-options.ts";
import { type HostRunner, withHostRunner } from "../ad-hoc/host-runner.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { hostListJson, hostListText, type ListedHost, type LoginResult } from "../render/host-list.ts";

/** Lists the selected hosts. With `-check`, the exit code is 1 if a login fails. */
export async function runHosts(context: CommandContext<AdHocOption | HostListOption>): Promise<ExitCode> {
  const { terminal, options } = context;
  const [checks, showsVariables] = [options.flag("check"), options.flag("vars")];
  const list = async (runner: HostRunner): Promise<readonly ListedHost[]> => {
    const logins = checks ? await checkLogins(runner) : undefined;
    return runner.definitions.map((one) => ({
      ...one,
      vars: showsVariables ? one.vars : undefined,
      login: logins && (logins.get(one.host) ?? "untested"),
    }));
  };
  const { value: hosts, diagnostics, failed } = await withHostRunner(context, list, { needsLogins: checks });
  if (options.flag("json")) terminal.json(`${hostListJson(hosts ?? [], diagnostics)}\n`);
  else if (hosts !== undefined) terminal.out(hostListText(hosts));
  return failed ? 1 : 0;
}

/** Runs an empty script on each host as the user that runs the steps, and returns the results by host name. */
async function checkLogins({ hosts, forEach }: HostRunner): Promise<ReadonlyMap<string, LoginResult>> {
  const results = new Map<string, LoginResult>();
  await forEach(hosts, {
    run: async (_, session) => void (await session.query(raw(":"), { purpose: "test the login" })),
    finished({ host }, failure) {
      const result = failure === undefined ? "ok" : failure.skipped ? "skipped" : "failed";
      if (results.get(host) !== "failed") results.set(host, result);
    },
  });
  return results;
}
