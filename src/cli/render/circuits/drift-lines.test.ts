import { expect, test } from "vitest";
import type { PropertyChange } from "../../../revision/plan-decision.ts";
import { withMark } from "../../../values/marks.ts";
import { at } from "../../../values/path.ts";
import { boolValue, stringValue } from "../../../values/value.ts";
import { lineText } from "../plan-line.ts";
import { change } from "../testing/plan-builders.ts";
import { renderDriftBody } from "./drift-lines.ts";

const driftLines = (kind: string, drift: readonly PropertyChange[]) =>
  renderDriftBody(change({ kind, decision: { action: "none", drift } }), false);

test.each([
  ["tree jq cron", "jq cron", ['~ names: expected "tree", found nothing']],
  ["jq", "cron jq tree", ['~ names: expected nothing, found "cron" and "tree"']],
  ["jq tree cron", "cron htop", ['~ names: expected "jq" and "tree", found "htop"']],
  ["jq tree", "jq htop", ['~ names[1]: expected "tree", found "htop"']],
])("describes the drift of a list from %j to %j", (expected, found, lines) => {
  const [old, now] = [expected.split(" "), found.split(" ")];
  const element = (text: string | undefined) => (text === undefined ? undefined : stringValue(text));
  const changes = [0, 1, 2]
    .filter((i) => old[i] !== now[i])
    .map((i) => ({ path: at("names", i), before: element(old[i]), after: element(now[i]) }));
  expect(driftLines("package", changes).map(lineText)).toEqual(lines);
});

const secret = (text: string) => withMark(stringValue(text), "sensitive");

test.each([
  [
    "content",
    secret("a\n"),
    secret("a\nb\n"),
    "~ content (sensitive): 1 line -> 2 lines, 1 added, 0 removed",
  ],
  ["content", secret("a"), secret("bc"), "~ content: expected (sensitive value), found (sensitive value)"],
  ["secret_intact", boolValue(true), boolValue(false), "~ secret_content (sensitive) differs on the host"],
])("reveals no more about a secret than a plan does: %s, case %#", (name, before, after, text) => {
  expect(driftLines("file", [{ path: at(name), before, after }]).map(lineText)).toEqual([text]);
});
