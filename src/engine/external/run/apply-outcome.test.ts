import { describe, expect, test } from "vitest";
import { containsMark, unmarkDeep } from "../../../values/marks.ts";
import { toPlain } from "../../../values/plain-data.ts";
import type { Event } from "../../event.ts";
import { annotateApplyEvents } from "../plan/annotate-apply-events.ts";
import { createProviderLog, type ProviderSideChannel } from "../provider/provider-side-channel.ts";
import {
  type CapturedEngine,
  capturedApply,
  capturedEngines,
  capturedPlan,
} from "../testing/captured-output.ts";
import { computeApplyOutcome } from "./apply-outcome.ts";

function replayOutcome(
  engine: CapturedEngine,
  name: "replace" | "create" | "destroy",
  status: number,
  until?: number,
) {
  const { events, streamed } = capturedApply(engine, name, status);
  return computeApplyOutcome(capturedPlan(engine, name), events.slice(0, until), streamed);
}

describe.each(capturedEngines)("%s", (engine) => {
  test("counts each replacement once, and counts forgotten and imported instances", () => {
    const outcome = replayOutcome(engine, "replace", 0);
    expect(outcome).toMatchObject({ created: 0, updated: 1, replaced: 2, deleted: 0, kept: 1, imported: 1 });
    expect([outcome.failed, outcome.notDone]).toEqual([[], []]);
    const { secret, seen: received } = Object.fromEntries(outcome.outputs);
    expect(containsMark(secret!, "sensitive")).toBe(true);
    expect(toPlain(unmarkDeep(received!).value)).toMatch(/^[0-9a-f]{16}$/);
  });

  test("reports each failed instance with its reason", () => {
    const outcome = replayOutcome(engine, "create", 1);
    expect(outcome).toMatchObject({ created: 1, replaced: 0 });
    expect(outcome.failed).toEqual([
      {
        address: 'conn3x_link.web__page["web1/c"]',
        host: "web1",
        member: "page",
        reason: "Cannot make the link",
      },
    ]);
    expect(outcome.notDone).toEqual([]);
  });

  test("reports the remaining changes of an interrupted run as not done, and counts a half-finished replacement as deleted", () => {
    // At this point, the old handler and the old file have been deleted, but nothing has been created.
    const outcome = replayOutcome(engine, "replace", 1, 4);
    expect(outcome).toMatchObject({ replaced: 0, updated: 0, deleted: 1, kept: 0 });
    expect(outcome.imported).toBeUndefined();
    expect(outcome.notDone).toEqual([
      'conn3x_directory.web__kept["web1"]',
      'conn3x_file.web__note["web1"]',
      'conn3x_command_action.web__restart["web1"]',
      "terraform_data.seen",
    ]);
  });

  test("counts objects that were left on their host as kept", () => {
    const plan = capturedPlan(engine, "destroy");
    const { events, streamed } = capturedApply(engine, "destroy");
    const log: ProviderSideChannel = {
      ...createProviderLog(),
      wasKept: (type) => /directory|link/.test(type),
    };
    const received: Event[] = [];
    const sink = annotateApplyEvents(plan, log, (event) => received.push(event));
    for (const event of events) sink(event);
    expect(computeApplyOutcome(plan, received, streamed)).toMatchObject({ deleted: 3, kept: 2 });
    expect(
      received
        .filter((event) => event.kind === "apply_complete" && event.kept)
        .map((event) => "subject" in event && event.subject.member),
    ).toEqual(["page", "kept"]);
  });
});
