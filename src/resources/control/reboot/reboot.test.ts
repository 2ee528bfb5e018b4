import { describe, expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { ResponseError } from "../../framework/fact-query.ts";
import { toReadRequest, withDefaults } from "../../framework/hook-requests.ts";
import type { WaitOperation } from "../../framework/operation.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { rebootKind } from "./reboot.ts";

const id = "3c0b3a5e-6a0f-4f0c-9a55-0d6f5a1f9b11";
const newBootId = "9f86d081-884c-4d65-9a2f-eaa0c55ad015";
const rebootObject = (settings: PlainObject): PlainObject => ({
  triggers: null,
  only_if_required: null,
  timeout: null,
  boot_id: null,
  ...settings,
});
const commandResponse = (stdout: string) => ({
  status: 0,
  stdout: Buffer.from(stdout),
  stderr: Buffer.alloc(0),
});
const bootReadResult = (facts: PlainObject = {}) =>
  ({ state: "present", facts: { bootId: id, isRoot: true, isRequired: false, ...facts } }) as const;

describe("operate", () => {
  test("reboots when the step is first applied and waits for a new boot ID", () => {
    const operations = buildApplyOperations(rebootKind, {
      object: rebootObject({}),
      found: bootReadResult(),
    });
    expect(operations).toMatchObject([
      { do: "script", dedicatedChannel: true, endsConnection: true },
      { do: "wait", reconnect: true, timeout: 600 },
    ]);
    expect((operations[1] as WaitOperation).probe).toMatchObject({
      script: { text: expect.stringContaining(`[ "$b" = ${id} ]`) },
    });
  });

  test.each<[string, PlainObject, PlainObject | undefined, number]>([
    ["does not reboot again if nothing changed", {}, {}, 0],
    ["reboots again if a trigger changed", { triggers: { a: "2" } }, { triggers: { a: "1" } }, 2],
    ["does not reboot if the triggers are unchanged", { triggers: { a: "1" } }, { triggers: { a: "1" } }, 0],
    ["does not reboot if only the timeout changed", { timeout: 9 }, { timeout: 8 }, 0],
    [
      "does not reboot with only_if_required if no reboot is required",
      { only_if_required: true },
      undefined,
      0,
    ],
  ])("%s", (_, settings, prior, operations) => {
    const before = prior === undefined ? undefined : rebootObject(prior);
    expect(
      buildApplyOperations(rebootKind, {
        object: rebootObject(settings),
        found: bootReadResult(),
        prior: before,
      }),
    ).toHaveLength(operations);
  });

  test("reboots with only_if_required if the host requires a reboot", () => {
    expect(
      buildApplyOperations(rebootKind, {
        object: rebootObject({ only_if_required: true }),
        found: bootReadResult({ isRequired: true }),
      }),
    ).toHaveLength(2);
  });

  test("refuses to reboot without root privileges", () => {
    expect(
      buildApplyOperations(rebootKind, {
        object: rebootObject({}),
        found: bootReadResult({ isRoot: false }),
      }),
    ).toMatchObject([{ do: "refuse" }]);
  });

  test("requires the boot ID only if an update causes a reboot", () => {
    const unreadable = { state: "unreadable", why: "has no boot id" } as const;
    expect(
      buildApplyOperations(rebootKind, {
        object: rebootObject({ timeout: 9 }),
        found: unreadable,
        prior: rebootObject({ timeout: 8 }),
      }),
    ).toEqual([]);
    expect(
      buildApplyOperations(rebootKind, {
        object: rebootObject({ triggers: { a: "2" } }),
        found: unreadable,
        prior: rebootObject({}),
      }),
    ).toMatchObject([{ do: "refuse" }]);
  });

  test("refuses to reboot if the boot ID cannot be read", () => {
    expect(
      buildApplyOperations(rebootKind, {
        object: rebootObject({}),
        found: { state: "unreadable", why: "has no boot id" },
      }),
    ).toMatchObject([{ do: "refuse" }]);
  });
});

describe("follow-up query", () => {
  test("queries the host only immediately before an apply", () => {
    for (const purpose of ["refresh", "plan_check", "verify"] as const) {
      expect(
        rebootKind.read.followUp?.buildProbe({ ...toReadRequest(rebootKind, rebootObject({}), {}), purpose }),
      ).toBeUndefined();
    }
    expect(
      rebootKind.read.followUp?.buildProbe({
        ...toReadRequest(rebootKind, rebootObject({}), {}),
        purpose: "act",
      }),
    ).toMatchObject({ type: "script" });
    expect(rebootKind.read.query.buildScript([null]).text).toBe("");
  });
  test("parses the boot ID, the user ID and whether a reboot is required", () => {
    expect(
      rebootKind.read.followUp?.parse({ response: commandResponse(`${id}\n0\nrequired\n`), facts: {} }),
    ).toEqual({
      bootId: id,
      isRoot: true,
      isRequired: true,
    });
    expect(
      rebootKind.read.followUp?.parse({ response: commandResponse(`${id}\n1000\nunneeded\n`), facts: {} }),
    ).toMatchObject({
      isRoot: false,
    });
  });
  test("rejects output that is not a boot ID", () => {
    expect(() =>
      rebootKind.read.followUp?.parse({
        response: commandResponse("cat: no such file\n0\nunneeded\n"),
        facts: {},
      }),
    ).toThrow(ResponseError);
  });
});

test("records the new boot ID, or keeps the previous one if the host was not rebooted", () => {
  const outcome = (outputs: readonly string[], prior?: PlainObject) =>
    rebootKind.execution?.result?.({
      settings: withDefaults(rebootKind, rebootObject({})),
      responses: outputs.map(commandResponse),
      prior: prior && withDefaults(rebootKind, prior),
    })?.attributes;
  expect(outcome(["", `${newBootId}\n`])).toEqual({ boot_id: newBootId });
  expect(outcome([], rebootObject({ boot_id: id }))).toEqual({ boot_id: id });
  expect(outcome([])).toEqual({ boot_id: null });
});
