/**
 * Property tests for when steps and handlers run (rules C1, C5 to C13), with random circuits, configuration edits, drift and
 * unreachable hosts. They run the compiler, engine and provider against in-memory hosts, and compute the expected
 * results independently from the edits.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compileFiles } from "../../compiler/testing/compile-files.ts";
import { SourceFile } from "../../diagnostics/source.ts";
import { type RunAwaitingApply, startRun } from "../embedded/run.ts";
import { type StoredState, summarizeActions } from "../testing/engine.ts";
import { type MemoryHost, type MemoryHosts, memoryHosts, memoryKinds } from "../testing/memory-hosts.ts";

interface Step {
  /** The step's `for_each` keys. If empty, the step has one instance per host. */
  readonly keys: readonly string[];
  /** The indexes of the handlers that the step notifies. */
  readonly notify: readonly number[];
}

/** A generated circuit: steps that create objects, a command that one of them triggers, and two handlers. */
interface Circuit {
  readonly hosts: readonly string[];
  readonly steps: readonly Step[];
  readonly triggeredBy: number;
}

/** The parts of the circuit's configuration that the test edits between applies. */
interface Settings {
  /** The content of each step. */
  readonly content: readonly string[];
  readonly onRemove: readonly string[];
  /** The `when` condition of each step. */
  readonly on: readonly boolean[];
  /** The service action of both handlers. */
  readonly action: "restart" | "reload";
  readonly user: string;
}

const handlers = [0, 1];

const listInstanceNames = ({ keys }: Step, at: number): readonly string[] =>
  keys.length === 0 ? [`t${at}`] : keys.map((key) => `t${at}${key}`);

/** Lists the objects that the circuit manages on each host. */
const listThings = ({ steps }: Circuit) =>
  steps.flatMap((step, at) => listInstanceNames(step, at).map((name) => ({ step: at, name })));

function renderCircuit({ hosts, steps, triggeredBy }: Circuit, settings: Settings): string {
  const thing = ({ keys, notify }: Step, at: number): string => `
  step "s${at}" {
    ${keys.length === 0 ? "" : `for_each = toset(${JSON.stringify(keys)})`}
    when = ${settings.on[at]}
    thing {
      name    = "t${at}${keys.length === 0 ? "" : "${each.key}"}"
      content = "${settings.content[at]}"
    }
    on_remove = "${settings.onRemove[at]}"
    notify    = [${notify.map((handler) => `handler.n${handler}`).join(", ")}]
  }`;
  const handler = (at: number): string => `
  handler "n${at}" {
    service {
      name   = "unit${at}"
      action = "${settings.action}"
    }
  }`;
  const { keys } = steps[triggeredBy]!;
  const revisions = (keys.length === 0 ? [""] : keys.map((key) => `["${key}"]`)).map(
    (key) => `step.s${triggeredBy}${key}.revision`,
  );
  return `circuit "c" {
  hosts = { ${hosts.map((host) => `${host} = "${host}"`).join(", ")} }
  ssh {
    user = "${settings.user}"
  }
  ${steps.map(thing).join("")}
  step "last" {
    runner {
      name     = "last"
      triggers = { of = join(",", [${revisions.join(", ")}]) }
    }
  }
  ${handlers.map(handler).join("")}
}
`;
}

const word = fc.constantFrom("x", "y", "z");
const circuits: fc.Arbitrary<Circuit> = fc
  .record({
    hosts: fc.constantFrom<readonly string[]>(["h0"], ["h0", "h1"], ["h0", "h1", "h2"]),
    steps: fc.array(
      fc.record({
        keys: fc.constantFrom<readonly string[]>([], [], ["a"], ["a", "b"]),
        notify: fc.uniqueArray(fc.constantFrom(...handlers), { maxLength: 2 }),
      }),
      { minLength: 1, maxLength: 3 },
    ),
    at: fc.nat(2),
  })
  .map(({ at, ...drawn }) => ({ ...drawn, triggeredBy: at % drawn.steps.length }));

type Edit =
  | { readonly kind: "content"; readonly step: number; readonly to: string }
  | { readonly kind: "onRemove"; readonly step: number; readonly to: string }
  | { readonly kind: "when"; readonly step: number }
  | { readonly kind: "action" | "user" }
  /** An object is changed directly on a host. */
  | { readonly kind: "drift"; readonly host: number; readonly thing: number; readonly to: string };

const editArbitrary: fc.Arbitrary<Edit> = fc.oneof(
  fc.record({ kind: fc.constant("content" as const), step: fc.nat(2), to: word }),
  fc.record({
    kind: fc.constant("onRemove" as const),
    step: fc.nat(2),
    to: fc.constantFrom("keep", "delete"),
  }),
  fc.record({ kind: fc.constant("when" as const), step: fc.nat(2) }),
  fc.record({ kind: fc.constantFrom("action" as const, "user" as const) }),
  fc.record({ kind: fc.constant("drift" as const), host: fc.nat(2), thing: fc.nat(9), to: word }),
);
/** Generates rounds of edits. Each round is followed by an apply. */
const editRounds = fc.array(fc.array(editArbitrary, { maxLength: 3 }), { minLength: 1, maxLength: 4 });

/** A circuit with its in-memory hosts and its state file. */
interface Fleet extends MemoryHosts {
  readonly circuit: Circuit;
  readonly statePath: string;
  settings: Settings;
}

async function withFleet(circuit: Circuit, work: (fleet: Fleet) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "conn3x-handlers-"));
  const each = <T>(value: T): readonly T[] => circuit.steps.map(() => value);
  try {
    await work({
      ...memoryHosts(circuit.hosts),
      circuit,
      statePath: join(folder, "terraform.tfstate"),
      settings: {
        content: each("x"),
        onRemove: each("keep"),
        on: each(true),
        action: "restart",
        user: "one",
      },
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function applyEdit(fleet: Fleet, one: Edit): void {
  const { circuit, settings } = fleet;
  const { hosts, steps } = circuit;
  switch (one.kind) {
    case "content":
    case "onRemove":
      fleet.settings = {
        ...settings,
        [one.kind]: settings[one.kind].with(one.step % steps.length, one.to),
      };
      return;
    case "when": {
      const step = one.step % steps.length;
      fleet.settings = { ...settings, on: settings.on.with(step, !settings.on[step]!) };
      return;
    }
    case "action":
      fleet.settings = { ...settings, action: settings.action === "restart" ? "reload" : "restart" };
      return;
    case "user":
      fleet.settings = { ...settings, user: settings.user === "one" ? "two" : "one" };
      return;
    case "drift": {
      const things = listThings(circuit);
      const { things: there } = fleet.hosts.get(hosts[one.host % hosts.length]!)!;
      there.set(things[one.thing % things.length]!.name, one.to);
    }
  }
}

function start(fleet: Fleet, refresh = true): Promise<RunAwaitingApply> {
  fleet.done.length = 0;
  fleet.reads.length = 0;
  const file = new SourceFile("main.circuit.hcl", renderCircuit(fleet.circuit, fleet.settings));
  return startRun({
    configuration: compileFiles([file], { directory: ".", kinds: memoryKinds }),
    provider: fleet.provider(),
    variables: [],
    statePath: fleet.statePath,
    mode: "normal",
    refresh,
    lockTimeout: 0,
    events: () => undefined,
    parallelism: 4,
  });
}

/** Applies the circuit and returns the planned actions by address. */
async function apply(fleet: Fleet): Promise<Readonly<Record<string, string>>> {
  const run = await start(fleet);
  expect(run.diagnostics).toEqual([]);
  expect((await run.apply()).diagnostics).toEqual([]);
  await run.close();
  return summarizeActions(run.plan!);
}

/** Reads the revision of each instance from the state, keyed by address. */
function readRevisions({ statePath }: Fleet): ReadonlyMap<string, string> {
  const state = JSON.parse(readFileSync(statePath, "utf8")) as StoredState;
  return new Map(
    state.resources
      .filter(({ type }) => type !== "terraform_data")
      .flatMap(({ type, name, instances }) =>
        instances.map(({ index_key, attributes }) => [
          `${type}.${name}["${index_key}"]`,
          String(attributes.revision),
        ]),
      ),
  );
}

/** Predicts the operations and new revisions on a host, given the settings of the previous apply. */
function predictHostChanges(host: string, { things }: MemoryHost, fleet: Fleet, last: Settings) {
  const { circuit, settings } = fleet;
  const wanted = (step: number) => settings.content[step]!;
  const changed = listThings(circuit).filter(({ name, step }) =>
    settings.on[step] && last.on[step]
      ? things.get(name) !== wanted(step) || last.content[step] !== wanted(step)
      : settings.on[step] !== last.on[step],
  );
  const puts = changed.filter(({ name, step }) => settings.on[step] && things.get(name) !== wanted(step));
  const drops = changed.filter(({ step }) => !settings.on[step] && last.onRemove[step] === "delete");
  const isChanged = (at: number) => changed.some(({ step }) => step === at);
  const units = handlers.filter((handler) =>
    circuit.steps.some(({ notify }, at) => notify.includes(handler) && isChanged(at)),
  );
  const runs = isChanged(circuit.triggeredBy);
  return {
    done: [
      ...puts.map(({ name, step }) => `${host} put ${name} ${wanted(step)}`),
      ...drops.map(({ name }) => `${host} drop ${name}`),
      ...(runs ? [`${host} run last`] : []),
      ...units.map((unit) => `${host} service unit${unit}`),
    ],
    renewed: [
      ...changed.map(({ name, step }) => formatThingAddress(circuit, host, name, step)),
      ...(runs ? [`conn3x_runner.c__last["${host}"]`] : []),
      ...units.map((unit) => `conn3x_service_action.c__n${unit}["${host}"]`),
    ],
  };
}

function formatThingAddress({ steps }: Circuit, host: string, name: string, at: number): string {
  const key = steps[at]!.keys.length === 0 ? host : `${host}/${name.slice(2)}`;
  return `conn3x_thing.c__s${at}["${key}"]`;
}

/** Returns a sort key for a log line: steps in declaration order, followed by handlers in declaration order. */
function getExecutionOrder(line: string): number {
  const [, verb, name] = line.split(" ");
  if (verb === "put" || verb === "drop") return Number(name!.slice(1, 2));
  return verb === "run" ? 10 : 20 + Number(name!.at(-1));
}

const predictFleetChanges = (fleet: Fleet, last: Settings) => {
  const each = [...fleet.hosts].map(([host, found]) => predictHostChanges(host, found, fleet, last));
  return {
    done: each.flatMap(({ done }) => done).sort(),
    renewed: each.flatMap(({ renewed }) => renewed).sort(),
  };
};

test("C1, C5, C6, C7, C8, C9, C10, C11, C13: runs a handler exactly once, and only on hosts where a notifying step changed", async () => {
  await fc.assert(
    fc.asyncProperty(circuits, editRounds, (circuit, rounds) =>
      withFleet(circuit, async (fleet) => {
        await apply(fleet);
        for (const host of circuit.hosts) {
          expect(fleet.done).toContain(`${host} run last`);
          for (const unit of handlers) {
            const isNotified = circuit.steps.some(({ notify }) => notify.includes(unit));
            expect(fleet.done.includes(`${host} service unit${unit}`)).toBe(isNotified);
          }
        }
        for (const round of rounds) {
          const before = readRevisions(fleet);
          const last = fleet.settings;
          for (const one of round) applyEdit(fleet, one);
          const expected = predictFleetChanges(fleet, last);
          await apply(fleet);
          expect([...fleet.done].sort()).toEqual(expected.done);
          const places = fleet.done.map(getExecutionOrder);
          expect(places).toEqual(places.toSorted((a, b) => a - b));
          const after = readRevisions(fleet);
          expect(
            [...after]
              .filter(([address, one]) => before.get(address) !== one)
              .map(([name]) => name)
              .sort(),
          ).toEqual(expected.renewed);
          for (const revision of after.values()) expect(revision).toMatch(/^[\da-f]{16}$/);
          expect(new Set(after.values()).size).toBe(after.size);
        }
        expect(new Set(Object.values(await apply(fleet)))).toEqual(new Set(["none"]));
      }),
    ),
    { numRuns: 10 },
  );
}, 60_000);

test("C12: reads no host without a refresh, and keeps the stored state of an unreachable host with a warning", async () => {
  await fc.assert(
    fc.asyncProperty(circuits, fc.array(editArbitrary, { maxLength: 4 }), (circuit, drawn) =>
      withFleet(circuit, async (fleet) => {
        await apply(fleet);
        for (const one of drawn) if (one.kind === "drift") applyEdit(fleet, one);
        const unrefreshed = await start(fleet, false);
        expect([unrefreshed.diagnostics, fleet.reads]).toEqual([[], []]);
        expect(new Set(Object.values(summarizeActions(unrefreshed.plan!)))).toEqual(new Set(["none"]));
        await unrefreshed.close();

        fleet.hosts.get("h0")!.isDown = true;
        const refreshed = await start(fleet);
        const warnings = refreshed.plan!.diagnostics.map(({ severity, host }) => `${severity} ${host}`);
        expect([refreshed.plan !== undefined, new Set(warnings)]).toEqual([true, new Set(["warning h0"])]);
        const expected = [...fleet.hosts].flatMap(([host, found]) =>
          host === "h0" ? [] : predictHostChanges(host, found, fleet, fleet.settings).renewed,
        );
        const changing = Object.entries(summarizeActions(refreshed.plan!)).filter(
          ([, action]) => action !== "none",
        );
        expect(changing.map(([address]) => address).sort()).toEqual(expected.sort());
        await refreshed.close();
      }),
    ),
    { numRuns: 10 },
  );
}, 60_000);
