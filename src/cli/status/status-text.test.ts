/** Renders the status of a fleet of 10,000 hosts, with hostile text. */
import pico from "picocolors";
import { expect, test } from "vitest";
import type { CheckStatus, Schedule } from "../../fleet/index.ts";
import { statusHtml } from "../render/html/status-html.ts";
import { listSelectionArguments, renderStatus } from "./status-text.ts";
import type { WorkspaceStatus } from "./workspace-status.ts";

const hosts = Array.from({ length: 10_000 }, (_, i) => `web${i}`);
const hostile = "<img src=x onerror=alert(1)>\x1b[2J";
const now = new Date("2027-01-04T10:00:00Z");

const check: CheckStatus = {
  name: "hourly",
  schedule: { timing: { every: 3_600_000 }, selection: {} } as Schedule,
  progress: {},
  isOutdated: false,
  isOlderThanApply: false,
  diagnostics: [{ severity: "error", code: "code", summary: hostile, detail: hostile }],
  result: {
    ...{
      id: "3f9a1c2b7d10",
      started: "2027-01-04T09:00:00Z",
      finished: "2027-01-04T09:15:00Z",
      apply: undefined,
    },
    circuits: [{ circuit: hostile, hosts }],
    errors: [],
    findings: Array.from({ length: 1000 }, (_, i) => ({
      ...({ state: "drifted", circuit: hostile, step: `${hostile}/${i}`, reason: hostile } as const),
      hosts: i < 40 ? hosts.slice(1) : [hosts[i]!],
    })),
  },
};

const run = { id: hostile, started: "2027-01-04T09:00:00Z" };
const status: WorkspaceStatus = {
  workspace: hostile,
  schedules: [check],
  diagnostics: [],
  recentChecks: [{ ...run, counts: { failed: 10_000 } }],
  hosts: [hostile, ...hosts.slice(1)].map((name) => ({
    name,
    state: "failed",
    lastApply: { ...run, result: "failed" },
    lastCheck: run,
    problems: [{ state: "failed", step: hostile, reason: hostile }],
  })),
};

test("fits on three screens, counts each host once, and contains no escape sequence", () => {
  const text = renderStatus(status, now, { colors: pico.createColors(false), width: 120, isExpanded: false });
  expect(text).toMatch(/^10000 hosts: 10000 failed\./);
  expect(text).toMatch(/\nhourly: 9999 drifted of 10000 hosts\.\nChecked 45m ago/);
  expect(text).toContain("Showing 20 of 1000 findings");
  expect(text.split("\n").length).toBeLessThan(70);
  expect(text).not.toContain("\x1b");
});

test("keeps the page below a megabyte, and escapes its text", () => {
  const page = statusHtml(status, now);
  expect(page.length).toBeLessThan(1_000_000);
  expect(page).toContain("Some findings or host names are omitted");
  expect(page).toContain("web9999");
  expect(page).not.toContain("<img");
});

test("lists a selection's options that have a single value", () => {
  expect(listSelectionArguments({ limit: ["!a"], runOnceOn: "" })).toEqual(["-limit=!a"]);
  expect(listSelectionArguments({ runOnceOn: "b" })).toEqual(["-run-once-on=b"]);
});
