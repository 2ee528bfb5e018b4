/**
 * @module Runs a plug-in's tests on a remote host, for resource types that are unsafe to test on the developer's
 * machine.
 */
import { resolveConfiguredLogin } from "../../core/index.ts";
import { sshBlock } from "../../host/login/index.ts";
import { quote } from "../../host/shell/script.ts";
import { createSessionPool, type Session } from "../../host/ssh/index.ts";
import { fromPlain, type PlainObject } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { normalizeSettings } from "../testing/engine-simulator.ts";
import type { ContractHost } from "../testing/fixture.ts";
import { afterAll, beforeAll, expect } from "./runner.ts";

/**
 * Registers hooks that connect to a remote test host, and returns a function that provides the host to tests.
 *
 * @param ssh the settings of the `ssh` block for the host
 */
export function useRemoteHost(ssh: PlainObject): () => ContractHost {
  const sessions = createSessionPool();
  let session: Session;
  let base: string;
  const makeDirectory = async (parent: string): Promise<string> => {
    const { status, stdout } = await session.run({ script: `mktemp -d ${quote(parent)}/conn3x-test-XXXXXX` });
    expect(status, "exit status of mktemp on the host").toBe(0);
    return stdout.toString().trim();
  };
  const shell = async (script: string) => (await session.run({ script })).status;
  beforeAll(async () => {
    const block = fromPlain(normalizeSettings(sshBlock, ssh), schemaType(sshBlock));
    const login = resolveConfiguredLogin({ sshDefaults: undefined, circuitLogins: undefined }, block);
    if ("problem" in login) throw new Error(login.problem);
    session = sessions.session(login);
    base = await makeDirectory("/tmp");
  });
  afterAll(() => sessions.close());
  afterAll(() => base && shell(`rm -rf -- ${quote(base)}`));
  return () => ({ ssh, shell, makeRoot: () => makeDirectory(base) });
}
