import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { validateConfig } from "../../framework/hook-requests.ts";
import { buildApplyOperations } from "../../framework/step-lifecycle.ts";
import { describeOperations, present, testObject } from "../../framework/testing/test-object.ts";
import { textFile } from "../../framework/text/testing/files.ts";
import { timerKind as kind } from "./timer.ts";
import { renderUnits, splitUnits } from "./units.ts";

const unset = {
  description: null,
  on_calendar: null,
  on_boot: null,
  interval: null,
  randomized_delay: null,
  persistent: false,
  user: null,
  cwd: null,
  environment: null,
};
const settings = { name: "backup", command: "date +%a $HOME", interval: "15min" };
const rendered = renderUnits({ ...unset, ...settings });
const timer = (more: PlainObject) => testObject(kind, { ...settings, rendered, ...more });
const installed = (isActive: boolean) =>
  present({
    files: [...splitUnits(rendered).map((text) => textFile(text)), { content: undefined }],
    unit: { init: "systemd", exists: true, running: isActive, enabled: isActive },
  });

test("escapes the specifiers and variables of systemd.service(5) in the command", () => {
  expect(rendered).toContain('ExecStart=/bin/sh -c "date +%%a $$HOME"\n');
});

test("schedules the first run of an interval too", () => {
  expect(rendered).toContain("OnActiveSec=15min\nOnUnitActiveSec=15min\n");
});

test.each([
  [null, true, []],
  [
    null,
    false,
    [
      expect.stringContaining("systemctl enable"),
      expect.stringMatching(/c3x_start_timer_from_now backup.timer$/),
    ],
  ],
  [false, true, [expect.stringMatching(/systemctl disable .* systemctl stop -- backup.timer/)]],
])("applies enabled = %j to an installed timer (active: %j)", (enabled, isActive, expected) => {
  expect(
    describeOperations(
      buildApplyOperations(kind, { object: timer({ enabled }), found: installed(isActive) }),
    ),
  ).toEqual(expected);
});

test("does not start a timer whose state is externally managed", () => {
  const desired = timer({ drift: { mode: null, ignore: ["enabled"] } });
  expect(
    describeOperations(
      buildApplyOperations(kind, { object: desired, found: installed(false), prior: timer({}) }),
    ).join(),
  ).not.toContain("systemctl enable");
});

test("requires a schedule", () => {
  expect(validateConfig(kind, timer({ interval: null }))).toMatchObject([{ code: "missing-argument" }]);
});
