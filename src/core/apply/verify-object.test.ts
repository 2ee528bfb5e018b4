import { describe, expect, test } from "vitest";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { toReadRequest } from "../../resources/framework/hook-requests.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import { toDiagnostic } from "../provider-context.ts";
import { verifyObject } from "./verify-object.ts";

const service = kinds.get("conn3x_service") as StepKind;
const unset = Object.fromEntries(Object.keys(service.schema.attributes).map((name) => [name, null]));
const stopped = {
  init: "systemd",
  exists: true,
  running: false,
  enabled: false,
  masked: false,
  canEnable: true,
};

function failure(setting: string, after: ReadResult<unknown>, hidesValues = false, kind = service) {
  try {
    verifyObject(kind, { ...unset, name: "shop", [setting]: true }, after, hidesValues);
  } catch (error) {
    return toDiagnostic(error);
  }
  return expect.fail("a failure was expected");
}

describe("a setting that still differs", () => {
  const after = { state: "present", facts: stopped } as const;

  test("is reported with both values, and blamed on another process if no cause is known", () => {
    const { detail, withoutValues } = failure("enabled", after);
    expect(detail).toContain(
      '"enabled" is false instead of true. Another process may be modifying the object.',
    );
    expect(withoutValues).toContain('"enabled" does not have the expected value.');
  });

  test("is reported without values if the configuration or the attribute is sensitive", () => {
    const { attributes } = service.schema;
    const enabled = { ...attributes.enabled!, sensitive: true };
    const kind = { ...service, schema: { ...service.schema, attributes: { ...attributes, enabled } } };
    for (const { detail } of [failure("enabled", after, true), failure("enabled", after, false, kind)])
      expect(detail).toContain('"enabled" does not have the expected value.');
  });
});

test("does not blame another process for a failed read", () => {
  expect(failure("running", { state: "unreadable", why: "could not be read in time" }).detail).toBe(
    "shop: all operations succeeded, but afterwards the object could not be read in time.",
  );
});

describe("a service that is down after its start", () => {
  const times = "ExecMainStartTimestampMonotonic=1000000\nExecMainExitTimestampMonotonic=1300000";
  function lastRun(properties: string): ReadResult<unknown> {
    const response = {
      status: 0,
      stdout: Buffer.from(`${properties}\n\nno such port\n`),
      stderr: Buffer.alloc(0),
    };
    expect(
      service.read.followUp!.buildProbe({
        ...toReadRequest(service, { ...unset, name: "shop", running: true }, stopped),
        purpose: "verify",
      }),
    ).toBeDefined();
    return { state: "present", facts: service.read.followUp!.parse({ response, facts: stopped }) };
  }

  test.each([
    [`ExecMainCode=1\nExecMainStatus=1\n${times}`, "exited 0.3 s after it started (status 1)"],
    [`ExecMainCode=2\nExecMainStatus=9\n${times}`, "was killed 0.3 s after it started (signal 9)"],
    [
      "ConditionResult=no\nConditionTimestampMonotonic=5",
      "was skipped by systemd because a start condition in its unit file is not met",
    ],
    [
      "ExecMainCode=0\nConditionResult=no\nConditionTimestampMonotonic=0",
      "did not keep running after it was started",
    ],
  ])("is reported with its cause and log: %j", (properties, cause) => {
    expect(failure("running", lastRun(properties)).detail).toBe(
      `shop: all operations succeeded, but afterwards "running" is false instead of true. Service "shop" ${cause}. Its last log lines follow.\n  no such port`,
    );
  });

  test("is reported with its log if the configuration is sensitive, because the provider masks it", () => {
    expect(failure("running", lastRun("ExecMainCode=0"), true).detail).toContain("no such port");
  });
});
