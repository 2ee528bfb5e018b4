import { describe, expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain.ts";
import { ResponseError } from "../../framework/fact-query.ts";
import type { WaitOperation } from "../../framework/operation.ts";
import { rebootKind } from "./reboot.ts";

const id = "3c0b3a5e-6a0f-4f0c-9a55-0d6f5a1f9b11";
const other = "9f86d081-884c-4d65-9a2f-eaa0c55ad015";
const want = (settings: PlainObject): PlainObject => ({
  triggers: null,
  only_if_required: null,
  timeout: null,
  boot_id: null,
  ...settings,
});
const answer = (stdout: string) => ({ status: 0, stdout: Buffer.from(stdout), stderr: Buffer.alloc(0) });
const found = (facts: PlainObject = {}) =>
  ({ state: "present", facts: { bootId: id, isRoot: true, isRequired: false, ...facts } }) as const;

describe("operate", () => {
  test("reboots when the step is first applied and waits for a new boot ID", () => {
    const operations = rebootKind.operate(want({}), found());
    expect(operations).toMatchObject([
      { do: "script", own: true, endsConnection: true },
      { do: "wait", reconnect: true, timeout: 600 },
    ]);
    expect((operations[1] as WaitOperation).question).toMatchObject({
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
    const before = prior === undefined ? undefined : want(prior);
    expect(rebootKind.operate(want(settings), found(), before)).toHaveLength(operations);
  });

  test("reboots with only_if_required if the host requires a reboot", () => {
    expect(rebootKind.operate(want({ only_if_required: true }), found({ isRequired: true }))).toHaveLength(2);
  });

  test("refuses to reboot without root privileges", () => {
    expect(rebootKind.operate(want({}), found({ isRoot: false }))).toMatchObject([{ do: "refuse" }]);
  });

  test("requires the boot ID only if an update causes a reboot", () => {
    const unreadable = { state: "unreadable", why: "has no boot id" } as const;
    expect(rebootKind.operate(want({ timeout: 9 }), unreadable, want({ timeout: 8 }))).toEqual([]);
    expect(rebootKind.operate(want({ triggers: { a: "2" } }), unreadable, want({}))).toMatchObject([
      { do: "refuse" },
    ]);
  });

  test("refuses to reboot if the boot ID cannot be read", () => {
    expect(rebootKind.operate(want({}), { state: "unreadable", why: "has no boot id" })).toMatchObject([
      { do: "refuse" },
    ]);
  });
});

describe("follow-up query", () => {
  test("queries the host only immediately before an apply", () => {
    for (const look of ["refresh", "plan_check", "verify"] as const) {
      expect(rebootKind.followUp?.buildProbe({}, want({}), look)).toBeUndefined();
    }
    expect(rebootKind.followUp?.buildProbe({}, want({}), "act")).toMatchObject({ type: "script" });
    expect(rebootKind.facts.buildScript([null]).text).toBe("");
  });
  test("parses the boot ID, the user ID and whether a reboot is required", () => {
    expect(rebootKind.followUp?.parse(answer(`${id}\n0\nrequired\n`), {})).toEqual({
      bootId: id,
      isRoot: true,
      isRequired: true,
    });
    expect(rebootKind.followUp?.parse(answer(`${id}\n1000\nunneeded\n`), {})).toMatchObject({
      isRoot: false,
    });
  });
  test("rejects output that is not a boot ID", () => {
    expect(() => rebootKind.followUp?.parse(answer("cat: no such file\n0\nunneeded\n"), {})).toThrow(
      ResponseError,
    );
  });
});

test("records the new boot ID, or keeps the previous one if the host was not rebooted", () => {
  const outcome = (answers: readonly string[], prior?: PlainObject) =>
    rebootKind.outcome?.(want({}), answers.map(answer), prior)?.attributes;
  expect(outcome(["", `${other}\n`])).toEqual({ boot_id: other });
  expect(outcome([], want({ boot_id: id }))).toEqual({ boot_id: id });
  expect(outcome([])).toEqual({ boot_id: null });
});
