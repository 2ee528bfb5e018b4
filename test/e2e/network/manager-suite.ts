/** @module The tests that every network manager passes. */
import { expect, test } from "vitest";
import { type NetworkManager, useNetworkManager } from "../../support/lab/network-managers.ts";
import {
  afterCommand,
  createNetworkFixture,
  type Edit,
  readExample,
  removeFirstStep,
  replace,
} from "./network-fixture.ts";

const address = /\$\{host\.address\}/;
const rolledBack = "has rolled the change back";

export const wrongAddress: Edit = replace(address, "192.0.2.99");
export const wrongGateway: Edit = replace("192.0.2.1", "192.0.2.2");
const wrongInterface: Edit = (example) =>
  example.replace(/<<-END.*END/s, (content) => content.replaceAll("eth0", "eth9"));
/** Leaves the host's address and the gateway in one network, so the login keeps working. */
export const narrowerMask: Edit = replace("/24", "/26");

/**
 * Creates the fixture for a host that has booted with the file of the manager's example.
 * @param example the configuration to test, if it is another one
 * @param setUp a script that prepares the host for that configuration
 */
export function createManagerFixture(manager: NetworkManager, example = readExample(manager), setUp = "") {
  return createNetworkFixture(example, async (host, adapt) => {
    await host.must(setUp);
    const text = adapt(readExample(manager)).replace(address, host.address);
    return useNetworkManager(host, manager, {
      path: /path += "(.*)"/.exec(text)![1]!,
      mode: /mode += "(.*)"/.exec(text)?.[1] ?? "0644",
      content: /<<-END\n(.*?) *END/s.exec(text)![1]!.replace(/^ {6}/gm, ""),
    });
  });
}

interface Syntax {
  /** Makes the example's file invalid. */
  readonly error: Edit;
  /** Whether the manager has a program that finds the error without loading the file. */
  readonly isChecked: boolean;
}

/** Defines the tests of a manager's example, and returns their fixture. Call it inside `describeLab`. */
export function defineManagerTests(manager: NetworkManager, syntax: Syntax) {
  const fixture = createManagerFixture(manager);
  const { apply, write, runCommand, expectRecovery, expectKept } = fixture;

  test("keeps a good change", async () => {
    expect(await expectKept(narrowerMask, "/26")).not.toContain("Warning");
  });

  // With some managers, the last two edits make the action fail, which is then the reported error.
  test.each([
    ["a wrong address", wrongAddress, "The host is back", true],
    ["a wrong mask", replace("/24", "/23"), "The host is back", false],
    ["a wrong gateway", wrongGateway, "The host is back", false],
    ["a wrong interface", wrongInterface, rolledBack, false],
    ["the removal of the step", removeFirstStep, rolledBack, true],
  ])("rolls back %s", (_, edit, error, reboots) =>
    expectRecovery(async () => expect(await apply(1, edit)).toContain(error), { reboots }),
  );

  test("does not keep a syntax error", () =>
    expectRecovery(async () => {
      write(syntax.error);
      const plan = await runCommand(syntax.isChecked ? 1 : 0, ["plan", "-json"]);
      expect(plan.includes("guarded-file-rejected"), plan).toBe(syntax.isChecked);
      // An earlier change could make the file valid, so only the apply can reject it.
      const output = await apply(1, afterCommand(syntax.error));
      expect(output).toContain(syntax.isChecked ? "explain guarded-file-rejected" : rolledBack);
    }));

  return fixture;
}

interface CloudInitFile {
  readonly path: string;
  /** The content, in which `ADDRESS` and `GATEWAY` stand for those of the host. */
  readonly content: string;
  /** Makes the example's file rank below cloud-init's. */
  readonly demote: Edit;
  /** A command that prints `cloud-init` if the manager uses that file or its value. */
  readonly probe: string;
}

/** Defines the test of an example on a host with cloud-init's file. It leaves that file behind, so it must be the last test. */
export function defineCloudInitTest(
  { host, sh, apply, runCommand }: ReturnType<typeof createManagerFixture>,
  { path, content, demote, probe }: CloudInitFile,
): void {
  test("outranks cloud-init, and names its file if that outranks the step's", async () => {
    const gateway = host().address.replace(/\d+$/, "1");
    const text = content.replace("ADDRESS", host().address).replace("GATEWAY", gateway);
    await host().must(`cat >${path} && chmod ${path.endsWith(".network") ? "644" : "600"} ${path}`, text);
    await host().reboot();
    expect(await sh(probe)).not.toContain("cloud-init");
    expect(await runCommand(0, ["plan", "-detailed-exitcode"])).not.toContain("Warning");

    await apply(0, demote);
    const plan = await runCommand(0, ["plan", "-json"]);
    expect(plan).toContain("network-file-overridden");
    expect(plan).toContain(path);
    await host().reboot();
    await expect.poll(() => sh(probe), { timeout: 30_000 }).toContain("cloud-init");
  });
}
