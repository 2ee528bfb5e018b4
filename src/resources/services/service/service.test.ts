import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { getFacts, type ReadResult, ResponseError } from "../../framework/fact-query.ts";
import { validateConfig, withDefaults } from "../../framework/hook-requests.ts";
import type { ScriptOperation } from "../../framework/operation.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { serviceActionKind } from "../service_action/service-action.ts";
import { serviceFacts } from "./facts.ts";
import type { ServiceFacts } from "./init-system.ts";
import { serviceKind } from "./service.ts";

const { parse } = serviceFacts;
const facts: ServiceFacts = {
  init: "systemd",
  exists: true,
  running: false,
  enabled: false,
  masked: false,
  canEnable: true,
};
const present = (changes: Partial<ServiceFacts> = {}): ReadResult<ServiceFacts> => ({
  state: "present",
  facts: { ...facts, ...changes },
});
const want = (settings: PlainObject): PlainObject => ({
  name: "web",
  running: null,
  enabled: null,
  masked: null,
  on_remove: null,
  ...settings,
});

describe("parsing systemctl output captured on Debian 12", () => {
  const units = [
    ["lab-worker", { running: false, enabled: false, canEnable: true }],
    ["ssh", { running: true, enabled: true }],
    ["nosuch", { exists: false, running: false, enabled: false }],
    ["getty@tty1", { exists: true, masked: true, enabled: false }],
    // This service has only an init script, with links that start it at boot.
    ["old", { exists: true, running: true, enabled: true }],
    // This init script has no links, and systemd has not loaded it yet.
    ["older", { exists: true, running: false, enabled: false }],
    // This oneshot unit has completed successfully.
    ["systemd-tmpfiles-clean", { running: true, enabled: false, canEnable: false }],
    ["systemd-tmpfiles-clean.timer", { running: true, canEnable: false }],
  ] as const;
  const output = readFileSync(join(import.meta.dirname, "fixtures/systemd.txt"));
  const found = parse(
    output,
    units.map(([name]) => name),
  );

  test.each(units.map(([name, expected], i) => [name, expected, i] as const))(
    "reads the state of %s",
    (_, expected, i) => {
      expect(found[i]).toMatchObject({ state: "present", facts: expected });
    },
  );

  test.each<[string, string]>([
    ["empty output", ""],
    ["an error message instead of a response", "Failed to connect to bus\n"],
    ["too few units", "systemd\nlinks\n\nLoadState=loaded\n"],
    ["a unit without a state", "systemd\nlinks\n\nType=simple\n\nType=simple\n"],
  ])("rejects %s", (_, text) => {
    expect(() => parse(Buffer.from(text), ["a", "b"])).toThrow(ResponseError);
  });
});

describe("a oneshot unit whose last run systemd no longer records", () => {
  const show = (more = "") =>
    `systemd\nlinks\n\nType=oneshot\nRemainAfterExit=no\nResult=success\nLoadState=loaded\nActiveState=inactive\nSubState=dead\nUnitFileState=static\nInactiveEnterTimestampMonotonic=0\n${more}`;
  const [found] = parse(Buffer.from(show()), ["web"]);
  const running = want({ running: true });

  test("is reported in the state that was last applied", () => {
    if (found?.state !== "present") throw new Error("not there");
    expect(observeObject(serviceKind, running, found.facts)).toMatchObject({ running: true });
    expect(observeObject(serviceKind, want({ running: false }), found.facts)).toMatchObject({
      running: false,
    });
  });

  test("is started when running is first set to true, but not in later applies", () => {
    expect(buildApplyOperations(serviceKind, { object: running, found: found! })).toMatchObject([
      { purpose: "start the service web" },
    ]);
    expect(buildApplyOperations(serviceKind, { object: running, found: found!, prior: running })).toEqual([]);
    expect(
      buildApplyOperations(serviceKind, { object: running, found: found!, prior: want({ running: false }) }),
    ).toHaveLength(1);
  });

  test.each(["RemainAfterExit=yes", "Result=exit-code", "ActiveState=failed"])(
    "is reported as stopped if it has %s",
    (property) => {
      const [name] = property.split("=");
      const text = show().replace(new RegExp(`^${name}=.*`, "m"), property);
      const [other] = parse(Buffer.from(text), ["web"]);
      if (other?.state !== "present") throw new Error("not there");
      expect(observeObject(serviceKind, running, other.facts)).toMatchObject({ running: false });
    },
  );
});

test("waits for a service that is still starting", () => {
  const found = present({ running: true, starting: true });
  expect(buildApplyOperations(serviceKind, { object: want({ running: true }), found })).toMatchObject([
    { purpose: "start the service web" },
  ]);
});

test.each(["openrc", "sysv"])("parses the service status lines for %s", (init) => {
  const output = Buffer.from(`${init}\nexists running enabled\nmissing stopped disabled\n`);
  expect(parse(output, ["a", "b"])).toMatchObject([
    { facts: { init, exists: true, running: true, enabled: true, masked: false } },
    { facts: { exists: false, running: false, enabled: false } },
  ]);
  expect(() => parse(Buffer.from(`${init}\nwhat\n`), ["a"])).toThrow(ResponseError);
});

test("reports the canonical name of a unit that is configured by an alias", () => {
  const shown = (id: string) => `Id=${id}\nLoadState=loaded\nActiveState=active\nUnitFileState=enabled\n`;
  const units = ["dbus", "messagebus", "messagebus.service", "dbus.service", "syslog", "a.timer"];
  const ids = ["dbus.service", "dbus.service", "dbus.service", "dbus.service", "rsyslog.service", "a.timer"];
  const output = Buffer.from(`systemd\nlinks\n\n${ids.map(shown).join("\n")}`);
  expect(serviceFacts.parse(output, units).map(({ realNames }) => realNames)).toEqual([
    undefined,
    { messagebus: "dbus.service" },
    { "messagebus.service": "dbus.service" },
    undefined,
    { syslog: "rsyslog.service" },
    undefined,
  ]);
});

describe("starts", () => {
  const starts = (want: PlainObject, before: Partial<ServiceFacts>, after: Partial<ServiceFacts> = {}) =>
    serviceKind.execution!.started!({
      settings: withDefaults(serviceKind, { name: "web.service", running: true, ...want }),
      before: getFacts(present(before)),
      after: {
        ...facts,
        ...after,
      },
      prior: undefined,
    });

  test("reports a start if a stopped service must be running", () => {
    const web = { serviceKey: "service web", isComplete: false, setting: "running" };
    expect(starts({}, { running: false })).toEqual(web);
    expect(starts({ name: "web" }, { running: false })).toEqual(web);
  });

  test("marks the start as complete if the service has no socket after the apply", () => {
    expect(starts({}, { running: false }, { hasNoSocket: true })?.isComplete).toBe(true);
    expect(starts({}, { running: false, hasNoSocket: true })?.isComplete).toBe(false);
  });

  test("reports the start of a oneshot unit only the first time", () => {
    const idle = { running: false, idle: true } as const;
    expect(starts({}, idle)).toBeDefined();
    expect(
      serviceKind.execution!.started!({
        settings: withDefaults(serviceKind, want({ running: true })),
        before: getFacts(present(idle)),
        after: facts,
        prior: withDefaults(serviceKind, { running: true }),
      }),
    ).toBeUndefined();
  });

  test.each([
    ["Id=web.service\nTriggeredBy=", true],
    ["Id=web.service\nTriggeredBy=web.timer", true],
    ["Id=web.service\nTriggeredBy=web.timer web.socket", undefined],
    ["Id=web.service", undefined],
    ["Id=web.socket\nTriggeredBy=", undefined],
  ])("derives hasNoSocket from %j as %s", (shown, expected) => {
    const [found] = parse(Buffer.from(`systemd\nlinks\n\nLoadState=loaded\n${shown}\n`), ["web"]);
    expect(found?.state === "present" && found.facts.hasNoSocket).toBe(expected);
  });

  test.each<[string, PlainObject, Partial<ServiceFacts>]>([
    ["is already running", {}, { running: true }],
    ["is already starting and may have read the old configuration", {}, { running: true, starting: true }],
    ["has no running setting", { running: null }, { running: false }],
    ["must be stopped", { running: false }, { running: true }],
  ])("reports no start for a service that %s", (_, want, changes) => {
    expect(starts(want, changes)).toBeUndefined();
  });
});

describe("operate", () => {
  test.each<[string, PlainObject, Partial<ServiceFacts>, readonly string[]]>([
    ["does nothing if no state is configured", {}, {}, []],
    [
      "does nothing if the service is up to date",
      { running: true, enabled: true },
      { running: true, enabled: true },
      [],
    ],
    ["starts a stopped service", { running: true }, {}, ["start"]],
    ["stops a running service", { running: false }, { running: true }, ["stop"]],
    ["enables a service before starting it", { running: true, enabled: true }, {}, ["enable", "start"]],
    ["disables an enabled service", { enabled: false }, { enabled: true }, ["disable"]],
    [
      "stops a service before masking it",
      { masked: true, running: false },
      { running: true },
      ["stop", "mask"],
    ],
    [
      "does nothing if the service is already masked",
      { masked: true, running: false, enabled: false },
      { masked: true },
      [],
    ],
    [
      "unmasks a service before starting it",
      { masked: false, running: true },
      { masked: true },
      ["unmask", "start"],
    ],
    [
      "does nothing if a missing service must be stopped and disabled",
      { running: false, enabled: false },
      { exists: false },
      [],
    ],
  ])("%s", (_, settings, found, verbs) => {
    const operations = buildApplyOperations(serviceKind, { object: want(settings), found: present(found) });
    expect(operations.map((operation) => (operation as ScriptOperation).purpose)).toEqual(
      verbs.map((verb) => `${verb} the service web`),
    );
  });

  test.each<[string, PlainObject, Partial<ServiceFacts>]>([
    ["Service not found", { running: true }, { exists: false }],
    ["Service is masked", { running: true }, { masked: true }],
    ["Service is masked", { enabled: true }, { masked: true }],
    ["Service cannot be enabled", { enabled: true }, { canEnable: false }],
    ["Service is masked until the next boot", { running: true }, { maskedUntilBoot: true }],
    ["Service is masked until the next boot", { enabled: true }, { maskedUntilBoot: true }],
    ["Service masking is not supported", { masked: true }, { init: "sysv" }],
  ])("reports '%s' in both the plan and the apply", (summary, settings, found) => {
    expect(checkStep(serviceKind, { object: want(settings), found: present(found) })).toMatchObject([
      { severity: "error", summary },
    ]);
    expect(
      buildApplyOperations(serviceKind, { object: want(settings), found: present(found) }),
    ).toMatchObject([{ do: "refuse", summary }]);
  });

  test.each([
    ["indirect", "contains only `Also=`"],
    ["generated", "it is a generated unit"],
    ["transient", "it is a transient unit"],
    ["alias", "an alias of another unit"],
  ])("explains why a unit in the state %s cannot be enabled", (fileState, words) => {
    const [problem] = checkStep(serviceKind, {
      object: want({ enabled: true }),
      found: present({ canEnable: false, fileState }),
    });
    expect(problem).toMatchObject({ detail: expect.stringContaining(words) });
  });

  test.each([false, true])("accepts a mask for a running service if the host has masked = %s", (masked) => {
    const found = present({ running: true, masked });
    expect(checkStep(serviceKind, { object: want({ running: true, masked: true }), found })).toEqual([]);
  });

  test("accepts a running, enabled service that is masked until the next boot", () => {
    const found = present({ maskedUntilBoot: true, running: true, enabled: true });
    expect(checkStep(serviceKind, { object: want({ running: true, enabled: true }), found })).toEqual([]);
  });

  test("refuses to change a service whose state cannot be read", () => {
    expect(
      buildApplyOperations(serviceKind, {
        object: want({ running: true }),
        found: { state: "unreadable", why: "hides" },
      }),
    ).toMatchObject([{ do: "refuse" }]);
  });

  test("starts a service with the commands of the host's init system", () => {
    const started = (init: ServiceFacts["init"]) => {
      const [operation] = buildApplyOperations(serviceKind, {
        object: want({ running: true }),
        found: present({ init }),
      });
      return (operation as ScriptOperation).script.text;
    };
    expect(started("systemd")).toMatch(/\nsystemctl start -- web \|\| exit\n/);
    expect(started("openrc")).toMatch(/\nrc-service web start \|\| exit\n/);
    expect(started("sysv")).toMatch(/^\/etc\/init.d\/web start \|\| exit\n/);
  });
});

test("stops and disables the service on removal", () => {
  const removed = buildDeleteOperations(serviceKind, {
    prior: want({ running: true }),
    found: present({ running: true, enabled: true }),
  });
  expect(removed).toMatchObject([
    { purpose: "disable the service web" },
    { purpose: "stop the service web" },
  ]);
  expect(buildDeleteOperations(serviceKind, { prior: want({}), found: present({ exists: false }) })).toEqual(
    [],
  );
});

test("warns if no state is set, and rejects a service that is both masked and running", () => {
  expect(validateConfig(serviceKind, want({}))).toMatchObject([{ severity: "warning" }]);
  expect(validateConfig(serviceKind, want({ masked: true, running: true }))).toMatchObject([
    { severity: "error" },
  ]);
  expect(validateConfig(serviceKind, want({ masked: true, running: false }))).toEqual([]);
});

test.each([
  ["foo@", "foo@NAME"],
  ["foo@.service", "foo@NAME.service"],
  ["foo@.timer", "foo@NAME.timer"],
])("rejects the template name %s and suggests an instance name", (name, instance) => {
  for (const { schema } of [serviceKind, serviceActionKind]) {
    const check = schema.attributes.name!.check as (
      value: string,
      show: (text: string) => string,
    ) => string | undefined;
    expect(check(name, (text) => text)).toContain(`such as "${instance}"`);
    expect(check(instance, (text) => text)).toBeUndefined();
  }
});

describe("starting a unit", () => {
  const unit = {
    Id: "web.service",
    LoadState: "loaded",
    ActiveState: "inactive",
    UnitFileState: "disabled",
    Result: "success",
    InactiveEnterTimestampMonotonic: "0",
    NeedDaemonReload: "no",
  };

  test.each([
    ["a new unit", {}, true, ["enable --now", "show"]],
    ["a unit that stays disabled", {}, null, ["daemon-reload", "start", "show"]],
    [
      "a unit that ran before",
      { InactiveEnterTimestampMonotonic: "5" },
      true,
      ["enable", "reset-failed", "start", "show"],
    ],
    ["a failed unit", { ActiveState: "failed" }, true, ["enable", "reset-failed", "start", "show"]],
    ["an alias", { Id: "real.service" }, true, ["show", "daemon-reload", "show", "enable", "start", "show"]],
    ["an edited unit", { NeedDaemonReload: "yes" }, null, ["show", "daemon-reload", "start", "show"]],
  ])("includes only the necessary systemctl calls for %s", (_, changes, enabled, expected) => {
    const show = Object.entries({ ...unit, ...changes }).map(([name, value]) => `${name}=${value}\n`);
    const [found] = parse(Buffer.from(`systemd\nlinks\n\n${show.join("")}`), ["web"]);
    const operations = buildApplyOperations(serviceKind, {
      object: want({ running: true, enabled }),
      found: found!,
    }) as ScriptOperation[];
    // The functions before the trap only run after a failure.
    const scripts = operations.map(({ script }) => script.text.replace(/^[\s\S]*\ntrap .*/, "")).join("\n");
    expect(scripts.match(/(?<=systemctl )[a-z-]+(?: --now)?/g)).toEqual(expected);
  });
});

describe("a service that waits for its automatic restart", () => {
  const show = "LoadState=loaded\nUnitFileState=disabled\nActiveState=activating\nSubState=auto-restart";
  const found = parse(Buffer.from(`systemd\nlinks\n\n${show}\nResult=exit-code\n`), ["web"])[0]!;
  const stop = [{ purpose: "stop the service web" }];

  test.each([true, false])("does not satisfy running = %s", (running) => {
    const object = want({ running });
    expect(observeObject(serviceKind, object, getFacts(found)!)).toMatchObject({ running: !running });
    expect(buildApplyOperations(serviceKind, { object, found })).toMatchObject(
      running ? [{ purpose: "start the service web" }] : stop,
    );
  });

  test("is stopped when its step is removed", () => {
    expect(buildDeleteOperations(serviceKind, { prior: want({ running: true }), found })).toMatchObject(stop);
  });

  test("is left alone if running is not set", () => {
    const object = want({ enabled: false });
    expect(observeObject(serviceKind, object, getFacts(found)!)).toMatchObject({ running: false });
    expect(
      buildApplyOperations(serviceKind, { object, found, prior: { ...object, running: false } }),
    ).toEqual([]);
  });
});

test.each([
  [null, ["running"]],
  [false, []],
])("leaves running to the host in an update only if it is not configured: %s", (running, expected) => {
  const unknown: string[] = [];
  const diff = {
    hasChange: (name: string) => name === "enabled",
    config: (name: string) => want({ running, enabled: false })[name],
    setNewComputed: (name: string) => unknown.push(name),
  };
  serviceKind.plan!.modify!({ diff } as never);
  expect(unknown).toEqual(expected);
});
