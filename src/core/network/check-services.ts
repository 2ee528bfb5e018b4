/** @module Checks the files of the network and the firewall around the action that loads them (rule C27). */
import { parseConnection } from "../../resources/framework/accounts/ssh-connection.ts";
import { closesLogin, printStoredRules } from "../../resources/framework/firewall/stored-rules.ts";
import { listCheckErrors } from "../../resources/framework/network-services.ts";
import { buildSectionsScript } from "../../resources/framework/query-output-sections.ts";
import type { HostChange } from "../change/host-change.ts";
import { invalidContentError } from "../guards/guard-diagnostics.ts";
import { querySections } from "../guards/query-sections.ts";
import { InstanceFailure } from "../provider-context.ts";
import type { NetworkLoad } from "./network-load.ts";

/** @throws InstanceFailure if a script of a service fails */
export async function checkServices(
  { session, progress }: HostChange,
  { services }: NetworkLoad,
  phase: "check" | "verify",
): Promise<void> {
  for (const { name, [phase]: check } of services) {
    const result = check && (await session.run({ script: check.text, isBuiltIn: true, timeout: 60 }));
    if (!result || result.status === 0) continue;
    const text = `${session.login.host}: the configuration of ${name} is invalid${phase === "check" ? ", so it was not loaded" : ""}.`;
    const output = listCheckErrors(result.stderr.toString("utf8"));
    throw new InstanceFailure(
      invalidContentError({ type: "invalid", text, output }, progress.hidesOutput === true),
    );
  }
}

/** @throws InstanceFailure if the rules close the login, which would cut the host off until the timer expires */
export async function checkStoredRules({ session }: HostChange, { services }: NetworkLoad): Promise<void> {
  const paths = services.flatMap(({ rulesets = [] }) => rulesets);
  if (paths.length === 0) return;
  const sections = await querySections(
    session,
    buildSectionsScript(printStoredRules(paths)),
    "read the stored rules",
  );
  const connection = parseConnection(sections);
  const path = paths.find((one) => closesLogin(one, sections.lines(one), connection));
  if (path === undefined) return;
  const text = `${session.login.host}: the rules in ${path} do not accept connections to port ${connection!.serverPort}, which Conn3x uses, so they were not loaded. Accept that port in the file.`;
  throw new InstanceFailure(invalidContentError({ type: "invalid", text }, false));
}
