import { expect, it } from "vitest";
import type { Event } from "../../engine/event.ts";
import { createEventLines } from "./ui-event-lines.ts";

const subject = { address: 'conn3x_file.web__a["web1"]', host: "web1", circuit: "web", member: "a" };
const lines = createEventLines(
  (_level, message) => message,
  () => undefined,
  new Map(),
);
const startEvent = { kind: "apply_start", subject, action: "delete", at: 0 } as const;
const completeEvent = { kind: "apply_complete", subject, action: "delete", at: 0, elapsed: 2000 } as const;

it.each<readonly [Event, string]>([
  [startEvent, "Destroying..."],
  [{ ...startEvent, kept: true }, "Removing from the state..."],
  [{ ...startEvent, kept: "perhaps" }, "Removing..."],
  [completeEvent, "Destruction complete after 2s"],
  [{ ...completeEvent, kept: true }, "Removed from the state and kept on the host after 2s"],
])("%j", (event, words) => {
  expect(lines.event(event)).toBe(`${subject.address}: ${words}`);
});
