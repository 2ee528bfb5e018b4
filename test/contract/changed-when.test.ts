/** Tests handlers that are notified by a command with `changed_when`. */
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { createEmbeddedFixture, type EmbeddedFixture } from "./embedded-fixture.ts";

let embedded: EmbeddedFixture;
beforeEach(async () => {
  embedded = await createEmbeddedFixture();
});
afterEach(() => embedded.remove());

const countLines = (name: string) => {
  try {
    return readFileSync(join(embedded.host.root, name), "utf8").split("\n").length - 1;
  } catch {
    return 0;
  }
};
const circuit = ({ trigger = "a", said = "unchanged", handled = "handled", more = "" } = {}) => `
  step "migrate" {
    command {
      run          = "echo run >>'${embedded.host.root}/runs'; echo ${said}"
      triggers     = { version = "${trigger}" }
      changed_when = "^changed"
    }
    notify = [handler.restart]
  }
  ${more}
  handler "restart" {
    command { run = "echo run >>'${embedded.host.root}/${handled}'" }
  }`;
const expectEmptyPlan = async (text: string) => {
  const { changes } = await embedded.plan(text);
  expect(new Set(changes.map(({ decision: { action } }) => action))).toEqual(new Set(["none"]));
};
const handlerEvents = () =>
  embedded.events.flatMap((event) =>
    event.kind === "apply_complete" && event.subject.address.includes("_action.") ? [event.action] : [],
  );

describe("a handler that is planned to run", () => {
  beforeEach(async () => {
    await embedded.apply(circuit());
    expect([countLines("runs"), countLines("handled")]).toEqual([1, 1]);
  });

  test("is skipped if the command reports no change", async () => {
    const { plan, failed, replaced, updated } = await embedded.apply(circuit({ trigger: "b" }));
    expect(plan.changes.map(({ decision: { action } }) => action)).toEqual(["update", "replace"]);
    // The skipped handler is displayed as "Updated", so it is counted as an update.
    expect([failed, updated, replaced]).toEqual([[], 2, 0]);
    expect([countLines("runs"), countLines("handled")]).toEqual([2, 1]);
    expect(handlerEvents()).toEqual(["delete", "update"]);
    await expectEmptyPlan(circuit({ trigger: "b" }));
    // A later change still triggers the handler.
    await embedded.apply(circuit({ trigger: "c", said: "changed" }));
    expect([countLines("runs"), countLines("handled")]).toEqual([3, 2]);
  });

  test("runs if the command reports a change", async () => {
    await embedded.apply(circuit({ trigger: "b", said: "changed" }));
    expect([countLines("runs"), countLines("handled")]).toEqual([2, 2]);
    expect(handlerEvents()).toEqual(["delete", "create"]);
  });

  test("runs if another step that notifies it has changed", async () => {
    const more = (content: string) => `step "conf" {
      file {
        path    = "${embedded.host.root}/conf"
        content = "${content}"
      }
      notify = [handler.restart]
    }`;
    await embedded.apply(circuit({ more: more("one") }));
    const before = countLines("handled");
    await embedded.apply(circuit({ trigger: "b", more: more("two") }));
    expect(countLines("handled")).toBe(before + 1);
  });

  test("stores its new settings even if it is skipped", async () => {
    await embedded.apply(circuit({ trigger: "b", handled: "elsewhere" }));
    expect([countLines("handled"), countLines("elsewhere")]).toEqual([1, 0]);
    await expectEmptyPlan(circuit({ trigger: "b", handled: "elsewhere" }));
  });

  test("runs in the next apply if the command failed", async () => {
    const failing = circuit({ trigger: "b", said: "changed; exit 3" });
    expect((await embedded.apply(failing)).failed).toHaveLength(1);
    expect(countLines("handled")).toBe(1);
    rmSync(join(embedded.host.root, "runs"));
    await embedded.apply(circuit({ trigger: "b" }));
    expect([countLines("runs"), countLines("handled")]).toEqual([1, 2]);
  });
});
