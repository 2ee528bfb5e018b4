import pico from "picocolors";
import { expect, test } from "vitest";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { EventSubject } from "../../engine/event.ts";
import { embeddedEngine } from "../../engine/index.ts";
import type { ParsedOptions } from "../command-line/option.ts";
import type { RunSessionOption } from "../command-line/shared-options.ts";
import { openView } from "./run-view.ts";
import type { Terminal } from "./terminal.ts";

const subject: EventSubject = {
  address: 'conn3x_file.web__config["web1"]',
  host: "web1",
  circuit: "web",
  member: "config",
};

function open() {
  let text = "";
  const terminal: Terminal = {
    out: (more) => {
      text += more;
    },
    json: (more) => {
      text += more;
    },
    data: (more) => {
      text += more;
    },
    err: () => {},
    lost: new AbortController().signal,
    problem: () => undefined,
    drained: () => undefined,
    colors: pico.createColors(false),
    width: 78,
    height: Infinity,
    live: false,
    interactive: false,
    report: (diagnostics) => {
      for (const { summary } of diagnostics) text += `\nError: ${summary}\n`;
    },
    prompt: async () => undefined,
  };
  const options: ParsedOptions<RunSessionOption> = {
    flag: () => false,
    value: () => undefined,
    list: () => [],
    declaring: () => undefined,
    lists: [],
  };
  return { view: openView({ terminal, options, engine: embeddedEngine }), text: () => text };
}

test("separates a diagnostic from the surrounding progress lines with blank lines", () => {
  const { view, text } = open();
  const done = (at: number) =>
    view.events({ kind: "apply_complete", subject, action: "create", at, elapsed: 0 });
  done(1);
  view.events({ kind: "diagnostic", diagnostic: errorDiagnostic("test-problem", "Bad", ""), at: 2 });
  done(3);
  done(4);
  const line = "web / config on web1: Created after 0.0s\n";
  expect(text()).toBe(`${line}\nError: Bad\n\n${line}${line}`);
});

test("reports a stopped rollout once and omits steps that were skipped after a failure", () => {
  const { view, text } = open();
  view.events({ kind: "apply_errored", subject, action: "create", at: 0, elapsed: 0 });
  for (const because of [`${subject.address} failed`, ...Array<string>(95).fill("the rollout stopped")])
    view.events({ kind: "apply_skipped", subject, because, at: 1 });
  expect(text().match(/Not applied.*/g)).toEqual(["Not applied: the rollout stopped"]);
});
