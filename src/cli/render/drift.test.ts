import pico from "picocolors";
import { expect, test } from "vitest";
import { at } from "../../values/path.ts";
import { stringValue } from "../../values/value.ts";
import { driftSummary, findDriftedInstances, renderDrift } from "./drift.ts";
import { change, plan } from "./testing/plan-builders.ts";

const colors = pico.createColors(false);
const edited = change({
  before: { path: "/a" },
  decision: {
    action: "none",
    drift: [
      { path: at("mode"), before: stringValue("0644"), after: stringValue("0600") },
      { path: at("owner"), before: undefined, after: stringValue("root\u001b[31m") },
      { path: at("sha256"), before: stringValue("1f"), after: stringValue("2e") },
      { path: at("content"), before: stringValue("a\nb\n"), after: stringValue("a\nc\n") },
    ],
  },
});
const gone = change({
  host: "web2",
  member: "site",
  before: { path: "/b" },
  decision: { action: "none", reasons: [{ kind: "gone" }] },
});
const same = change({ host: "web3", decision: { action: "none" } });
const unreadChange = change({ host: "web4", unread: true, decision: { action: "none" } });

test("shows expected and actual values, and groups hosts with identical drift in one row", () => {
  const drifted = plan([edited, gone, same, { ...edited, host: "web5" }]);
  expect(renderDrift(drifted, { colors, width: 80, expand: false })).toBe(`
web    3 of 4 hosts drifted

  ~ config  file /a  web1 web5  changed outside Conn3x
      ~ mode: expected "0644", found "0600"
      ~ owner: expected nothing, found "root\\u001b[31m"
      ~ content  (- expected, + found)
          a
        - b
        + c
  - site    file /b  web2       deleted outside Conn3x

Drift: 3 instances on 3 of 4 hosts.
`);
});

test("attributes a missing object to the replacement of its machine", () => {
  const rebuilt = change({ decision: { action: "none", reasons: [{ kind: "gone", rebuilt: true }] } });
  expect(renderDrift(plan([rebuilt]), { colors, width: 120, expand: false })).toContain(
    "its host was replaced by another machine",
  );
});

test("counts the instances that were read and names the unread hosts in the summary", () => {
  const all = plan([edited, gone, same, unreadChange]);
  expect(driftSummary(all, findDriftedInstances(all.changes), colors)).toBe(
    "Drift: 2 instances on 2 of 4 hosts. 1 of 4 hosts was not read: web4.",
  );
  const handler = { ...same, host: "web4", role: "handler" } as const;
  expect(driftSummary(plan([same, unreadChange, handler]), [], colors)).toBe(
    "No drift found in 1 instance on 1 host. 1 of 2 hosts was not read: web4.",
  );
  const [read, other] = [true, false].map((known) =>
    change({
      member: known ? "config" : "other",
      before: { path: "/a" },
      ...(known ? {} : { unread: true }),
      decision: { action: "none" },
    }),
  );
  expect(driftSummary(plan([read!, other!]), [], colors)).toBe(
    "No drift found in 1 instance on 1 host. 1 of 1 host was only partly read: web1.",
  );
});
