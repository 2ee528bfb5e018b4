import pico from "picocolors";
import { describe, expect, it } from "vitest";
import type { ApplyOutcome } from "../../engine/apply-outcome.ts";
import type { PlannedChange } from "../../engine/plan.ts";
import { formatMemberPath } from "../../values/step-name.ts";
import { outcomeSummary, renderOutcome } from "./apply-outcome.ts";
import { renderPendingHandlerAdvice } from "./pending-handler-advice.ts";
import { type ChangeOptions, change, plan } from "./testing/plan-builders.ts";

const colors = pico.createColors(false);
const emptyOutcome: ApplyOutcome = {
  created: 0,
  updated: 0,
  replaced: 0,
  deleted: 0,
  kept: 0,
  failed: [],
  notDone: [],
  outputs: new Map(),
  diagnostics: [],
};

const changes = ["web1", "web2", "web3"].flatMap((host) => [
  change({ host, decision: { action: "create" } }),
  change({ host, member: "site", decision: { action: "create" } }),
  change({ host, member: "reload", kind: "service_action", decision: { action: "create" } }),
]);

describe("renderOutcome", () => {
  it("reports the number of completed changes", () => {
    const done = { ...emptyOutcome, created: 2, updated: 1 };
    expect(renderOutcome(plan(changes), done, { colors, width: 78 })).toBe(
      "\nApply complete! 2 created, 1 updated, 0 replaced, 0 deleted.\n",
    );
    expect(
      renderOutcome(plan([]), { ...emptyOutcome, deleted: 1, kept: 2 }, { colors, width: 78 }),
    ).toContain("1 deleted, 2 left on the host.\n");
    const ran = change({ before: {}, decision: { action: "delete", keeps: "no_object" } });
    expect(renderOutcome(plan([ran]), { ...emptyOutcome, kept: 2 }, { colors, width: 78 })).toContain(
      "0 deleted, 1 left on the host, 1 forgotten.\n",
    );
    expect(renderOutcome(plan([], { mode: "destroy" }), emptyOutcome, { colors, width: 78 })).toContain(
      "Destroy complete!",
    );
  });

  it("does not count a restored change as an update", () => {
    const results = [
      { change: changes[0]!, status: "restored", effect: "updated" },
      { change: changes[3]!, status: "done", effect: "updated" },
    ] as const;
    expect(outcomeSummary(plan(changes), emptyOutcome, { results }).counts).toBe(
      "1 of 2 hosts changed. 1 updated, 1 restored after a failure.",
    );
  });

  it("reports that handlers which did not run remain pending", () => {
    const due = "Handlers that did not run remain pending and will run during the next apply.";
    const notDone = (address: string) => ({
      ...emptyOutcome,
      notDone: [address],
      unrecordedHandlers: [address],
    });
    const of = (outcome: ApplyOutcome) => renderOutcome(plan(changes), outcome, { colors, width: 78 });
    expect(of(notDone('conn3x_service_action.web__reload["web1"]'))).toContain(due);
    expect(of({ ...emptyOutcome, notDone: ['conn3x_service_action.web__reload["web1"]'] })).not.toContain(
      due,
    );
    expect(of({ ...emptyOutcome, notDone: ['conn3x_file.web__site["web1"]'] })).not.toContain(due);
  });

  const failed: ApplyOutcome = {
    ...emptyOutcome,
    created: 5,
    failed: [
      {
        address: 'conn3x_file.web__config["web1"]',
        host: "web1",
        member: "config",
        reason: "the disk is full",
      },
      { address: 'conn3x_file.web__site["web2"]', host: "web2", member: "site", reason: "permission denied" },
    ],
    notDone: [
      'conn3x_file.web__site["web1"]',
      'conn3x_service_action.web__reload["web1"]',
      'conn3x_service_action.web__reload["web2"]',
    ],
    unrecordedHandlers: [
      'conn3x_service_action.web__reload["web1"]',
      'conn3x_service_action.web__reload["web2"]',
    ],
  };

  it("distinguishes the instances of a step by their keys", () => {
    const keys = ["a", 'b "c"/d'];
    const apart: ApplyOutcome = {
      ...emptyOutcome,
      failed: keys.map((key) => ({
        address: `conn3x_file.web__config[${JSON.stringify(`web1/${key}`)}]`,
        host: "web1",
        member: "config",
        reason: "no",
      })),
    };
    const keyed = keys.map((key) => change({ key, decision: { action: "create" } }));
    const lines = renderOutcome(plan(keyed), apart, { colors, width: 78 }).split("\n");
    expect(lines[2]).toMatch(/^ {2}web1 +config\["a"\] +no/);
    expect(lines[3]).toMatch(/^ {2}web1 +config\["b \\"c\\"\/d"\] +no/);
  });

  it("distinguishes steps with the same name in different modules", () => {
    const inModule = (key: string, step: string) => `module.site["${key}"].conn3x_file.web__${step}["web1"]`;
    const planned = (key: string, member: string) => ({
      ...change({ member, decision: { action: "create" } }),
      address: inModule(key, member),
      circuit: `module.site["${key}"].web`,
    });
    const blog = planned("blog", "later");
    const apart: ApplyOutcome = {
      ...emptyOutcome,
      failed: ["blog", "shop"].map((key) => ({
        address: inModule(key, "config"),
        host: "web1",
        member: "config",
        reason: "no",
      })),
      notDone: [blog.address],
    };
    const lines = renderOutcome(plan([planned("blog", "config"), planned("shop", "config"), blog]), apart, {
      colors,
      width: 90,
    }).split("\n");
    expect(lines[2]).toBe('  web1  module.site["blog"].config  no      module.site["blog"].later');
    expect(lines[3]).toBe('  web1  module.site["shop"].config  no      -');
  });

  it("lists each failed host with its unapplied steps", () => {
    expect(renderOutcome(plan(changes), failed, { colors, width: 78 })).toBe(`
  HOST  STEP    REASON             NOT APPLIED
  web1  config  the disk is full   site and reload
  web2  site    permission denied  reload

Handlers that did not run remain pending and will run during the next apply.

Apply incomplete: 2 failed, 3 not applied. 5 created, 0 updated, 0 replaced, 0 deleted.
`);
  });

  it("lists hosts in plan order, regardless of which failed first", () => {
    const [first, second] = failed.failed;
    const late = { ...failed, failed: [second!, first!] };
    const lines = renderOutcome(plan(changes), late, { colors, width: 78 }).split("\n");
    expect(lines.slice(2, 4).map((line) => line.slice(2, 6))).toEqual(["web1", "web2"]);
  });

  it("groups the hosts that were not reached by their unapplied steps", () => {
    const config = { member: "config", decision: { action: "create" } } as const;
    const notReached = ["web4", "web5"].map((host) => change({ ...config, host }));
    const left = {
      ...failed,
      notDone: [
        ...failed.notDone,
        ...notReached.map(({ address }) => address),
        'conn3x_file.web__config["web3"]',
        'conn3x_file.web__site["web3"]',
      ],
    };
    expect(renderOutcome(plan([...changes, ...notReached]), left, { colors, width: 78 })).toContain(
      "\n\nAlso not applied on web3: config and site.\nAlso not applied on web4 and web5: config.\n\nHandlers that did not run remain pending and will run during the next apply.\n\nApply incomplete",
    );
  });

  it("moves a long failure reason below its row", () => {
    expect(renderOutcome(plan(changes), failed, { colors, width: 40 })).toBe(`
  HOST  STEP    NOT APPLIED
  web1  config  site and reload
    the disk is full
  web2  site    reload
    permission denied

Handlers that did not run remain pending
and will run during the next apply.

Apply incomplete: 2 failed, 3 not applied. 5 created, 0 updated, 0 replaced, 0 deleted.
`);
  });

  it("reports the number of unapplied changes after a stopped run", () => {
    const stopped = { ...emptyOutcome, notDone: ['conn3x_file.web__config["web3"]'] };
    expect(renderOutcome(plan(changes), stopped, { colors, width: 78 })).toBe(
      "\nApply stopped: 1 not applied. 0 created, 0 updated, 0 replaced, 0 deleted.\n",
    );
  });
});

it.each([
  ["check", "reload", "[handler.reload] to the step."],
  ["check", "nginx__reload", "[module.nginx.handler.reload] to the step."],
  ["app/check", "app/reload", "[handler.reload] to the step."],
  ["health/check", "reload", '[handler.reload] to module "health".'],
  ['app["a/b"]/site["c"]/page/check', 'app["a/b"]/reload', '[handler.reload] to module "site".'],
])("suggests where to add depends_on so that step %s waits for handler %s", (failed, due, advice) => {
  const step = change({ member: failed, decision: { action: "create" } });
  const handler = change({ member: due, kind: "service_action", decision: { action: "create" } });
  const dueHandlers = [{ step: step.address, handler: handler.address }];
  expect(
    renderPendingHandlerAdvice(plan([step, handler]), { ...emptyOutcome, pendingHandlers: dueHandlers }, 200),
  ).toBe(
    `\nStep "${formatMemberPath(failed)}" failed before handler "reload" had run. If the step needs the handler, add depends_on = ${advice}\n`,
  );
});

it("gives one quoted command that applies the repairing steps only on the failed hosts", () => {
  const on = (host: string, member: string) => change({ host, member, decision: { action: "create" } });
  const hosts = ["a", "b", "c"].map((host) => [on(host, "app"), on(host, 'site["x"]/conf')] as const);
  const pendingHandlers = hosts
    .slice(1)
    .map(([app, conf]) => ({ step: app.address, handler: "", repairs: [conf.address] }));
  const advice = renderPendingHandlerAdvice(plan(hosts.flat()), { ...emptyOutcome, pendingHandlers }, 30);
  expect(advice.match(/conn3x.*/g)).toEqual([`conn3x apply -step='web/site["x"]/conf' -limit=b,c`]);
});

describe.each([
  ["destroy", "delete"],
  ["normal", "update"],
  ["normal", "create"],
] as const)("the summary line when a host was not read (%s, %s)", (mode, action) => {
  const unread = (member: string, decision: ChangeOptions["decision"] = { action }) => ({
    ...change({ host: "web2", member, unread: true, decision }),
    unreached: true,
  });
  const failing = unread("config");
  const failed = [{ address: failing.address, host: "web2", member: "config", reason: "no answer" }];
  const counts = (...others: readonly PlannedChange[]) =>
    outcomeSummary(
      plan([change({ decision: { action } }), failing, ...others], { mode }),
      { ...emptyOutcome, failed },
      {},
    ).counts;

  it("names the host if no change could be applied on it", () => {
    for (const others of [[], [unread("ran", { action: "delete", keeps: "no_object" })]])
      expect(counts(...others)).toMatch(/ 1 of 2 hosts was not read: web2\.$/);
  });

  it("does not name the host if the apply reached it", () => {
    expect(counts(unread("site"))).not.toContain("not read");
  });
});

describe("the report of failed steps and handlers", () => {
  const decision = { action: "create" } as const;
  const step = change({ member: "f", decision });
  const handler = change({ member: "f", kind: "service_action", decision });
  const other = { ...step, address: 'conn3x_file.db__f["web1"]', circuit: "db" };

  it.each([
    ["web1  f  ", [step]],
    ["web1  db / f  ", [step, other]],
    ["web1  f (handler)  ", [step, handler]],
    ["Handlers that failed remain pending and will run again", [handler]],
  ])("contains %j", (text, changes) => {
    const failed = changes.map(({ address, host, member }) => ({ address, host, member, reason: "no" }));
    const outcome = { ...emptyOutcome, failed, unrecordedHandlers: [handler.address] };
    expect(renderOutcome(plan(changes), outcome, { colors, width: 100 })).toContain(text);
  });
});
