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
