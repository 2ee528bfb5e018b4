import pico from "picocolors";
import { describe, expect, it } from "vitest";
import type { Event, EventSubject } from "../../engine/event.ts";
import { formatElapsed, type ProgressOptions, progressLine, stillRunningLine } from "./progress.ts";

const options = { colors: pico.createColors(false), live: false };
const file = { address: 'conn3x_file.web__config["web1"]', host: "web1", circuit: "web", member: "config" };
const handler = { ...file, address: 'conn3x_service_action.web__reload["web1"]', member: "reload" };
const inner = { ...handler, address: `module.site["a.b"].module.größe[0].${handler.address}` };
const [fileName, handlerName] = ["web / config on web1", "web / reload on web1"];

describe("stillRunningLine", () => {
  const reported = (subject: typeof file, action: "create" | "update" | "delete") =>
    stillRunningLine({ kind: "apply_start", subject, action, at: 0 }, 20_000, options);

  it("reports the running operation and its elapsed time", () => {
    expect(reported(file, "update")).toBe(`${fileName}: Still updating after 20s\n`);
    expect(reported(handler, "create")).toBe(`${handlerName}: Still running after 20s\n`);
  });

  it("prints nothing for hidden operations or on an interactive terminal", () => {
    expect(reported(handler, "delete")).toBe(undefined);
    const begins = { kind: "apply_start", subject: file, action: "update", at: 0 } as const;
    expect(stillRunningLine(begins, 20_000, { ...options, live: true })).toBe(undefined);
  });
});

describe("progressLine", () => {
  it.each<[Event, string | undefined]>([
    [{ kind: "apply_start", subject: file, action: "update", at: 0 }, `${fileName}: Updating...\n`],
    [
      { kind: "apply_complete", subject: file, action: "create", at: 0, elapsed: 1234 },
      `${fileName}: Created after 1.2s\n`,
    ],
    [
      { kind: "apply_errored", subject: file, action: "delete", at: 0, elapsed: 10 },
      `${fileName}: Failed after 0.0s\n`,
    ],
    [
      { kind: "apply_skipped", subject: file, because: "tools failed on web1", at: 0 },
      `${fileName}: Not applied: tools failed on web1\n`,
    ],
    [{ kind: "apply_start", subject: handler, action: "create", at: 0 }, `${handlerName}: Running...\n`],
    [
      { kind: "apply_complete", subject: handler, action: "create", at: 0, elapsed: 0 },
      `${handlerName}: Ran after 0.0s\n`,
    ],
    [{ kind: "apply_start", subject: handler, action: "update", at: 0 }, `${handlerName}: Updating...\n`],
    [{ kind: "apply_start", subject: inner, action: "create", at: 0 }, `${handlerName}: Running...\n`],
    [{ kind: "apply_start", subject: inner, action: "delete", at: 0 }, undefined],
    [{ kind: "apply_complete", subject: handler, action: "delete", at: 0, elapsed: 0 }, undefined],
    [{ kind: "apply_start", subject: file, action: "delete", at: 0 }, `${fileName}: Deleting...\n`],
    [
      { kind: "apply_start", subject: file, action: "delete", kept: true, at: 0 },
      `${fileName}: Removing from state...\n`,
    ],
    [
      { kind: "apply_start", subject: file, action: "delete", kept: "perhaps", at: 0 },
      `${fileName}: Removing...\n`,
    ],
    [
      { kind: "apply_complete", subject: file, action: "delete", kept: true, at: 0, elapsed: 0 },
      `${fileName}: Removed from state (kept on the host) after 0.0s\n`,
    ],
    [
      { kind: "apply_complete", subject: file, action: "update", unchanged: true, at: 0, elapsed: 0 },
      `${fileName}: Finished without changes after 0.0s\n`,
    ],
    [{ kind: "refresh_start", subject: file, at: 0 }, undefined],
  ])("formats the event %j", (event, line) => {
    expect(progressLine(event, options)).toBe(line);
  });

  it.each<[string, EventSubject, Partial<ProgressOptions>]>([
    ['web / nginx / site["a"] on web1', { ...file, member: "nginx/site", ownKey: "a" }, {}],
    [fileName, file, { live: true }],
    [file.address, file, { format: "resources" }],
    [
      "conn3x_file.motd",
      { address: "conn3x_file.motd", circuit: undefined, member: undefined, host: undefined },
      {},
    ],
  ])("uses the same instance name as the plan: %s", (name, subject, more) => {
    const event = { kind: "apply_complete", subject, action: "create", at: 0, elapsed: 0 } as const;
    expect(progressLine(event, { ...options, ...more })).toBe(`${name}: Created after 0.0s\n`);
  });

  it.each(["", "it comes last, and "])(
    "names the step that caused another one to be skipped after %j",
    (start) => {
      const event = {
        kind: "apply_skipped",
        subject: handler,
        because: `${start}${file.address} failed`,
        at: 0,
      } as const;
      expect(progressLine(event, { ...options, instances: [handler, file] })).toBe(
        `${handlerName}: Not applied: ${start}${fileName} failed\n`,
      );
    },
  );

  it("omits start events on an interactive terminal", () => {
    expect(
      progressLine(
        { kind: "apply_start", subject: file, action: "update", at: 0 },
        { ...options, live: true },
      ),
    ).toBeUndefined();
  });
});

describe("formatElapsed", () => {
  it.each([
    [0, "0.0s"],
    [9949, "9.9s"],
    [9950, "10s"],
    [59_400, "59s"],
    [61_000, "1m01s"],
  ])("formats %i ms as %s", (elapsed, text) => {
    expect(formatElapsed(elapsed)).toBe(text);
  });
});
