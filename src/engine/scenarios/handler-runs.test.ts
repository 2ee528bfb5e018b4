/**
 * Compares the accounts that Conn3x gives of a handler with what happens on the host. Each case applies some circuits to
 * an in-memory host, and then observes one more run.
 */
import { expect, test } from "vitest";
import { withRunWarnings } from "../../../provider/adapters/run-warnings.ts";
import { describeRowAction, type PlanRowContext } from "../../cli/render/circuits/planned-action-text.ts";
import { decideHandlerRun } from "../../revision/handlers/decide-handler-run.ts";
import { getFields } from "../../values/nested-values.ts";
import type { Event } from "../event.ts";
import { classifyEffect } from "../json/index.ts";
import type { RunOptions } from "../run-options.ts";
import { memoryProject, thingStep, unitHandler } from "../testing/memory-project.ts";

/**
 * - `decideHandlerRun`: the outcome, the cause and the moment for the planned change.
 * - `events`: the actions of the completion events, each with its `runs` field if that is set.
 * - `warns`: whether the provider warns about the run. It sees one instance at a time, and so lacks the evidence that the
 *   engine adds later, such as an unmet need, a final run or `-replace`.
 * - `runs`: the number of restarts on the host.
 */
const table = `
case               | decideHandlerRun              | events                   | warns | runs | row of the plan
first              | runs first_run create         | create                   | yes   | 1    | will run for the first time
edited             | runs triggers create          | delete create            | yes   | 1    | will run because conf will change
unchanged          | skipped unchanged             |                          | no    | 0    |
new settings       | skipped state_only            | update                   | no    | 0    | its action changed in the configuration; only the state will be updated
idle               | skipped idle                  | delete update            | yes   | 0    | will be skipped because no step notifies it
pending            | runs pending create           | delete create            | yes   | 1    | will run because it is new or still pending from an earlier apply
requested          | runs requested create         | delete create            | yes   | 1    | will run because -replace was used
requested, no step | runs requested create         | delete create            | no    | 1    | will run because -replace was used
not notified       | skipped not_notified          | create:false             | no    | 0    | will be skipped because no step notifies it
adopted            | skipped adopted               | create:false             | yes   | 0    | will be recorded without running
adopted, edited    | runs first_run create         | create                   | yes   | 1    | will run for the first time; not adopted because conf changes the host
moved              | skipped unchanged             |                          | no    | 0    | moved from handler h
moved, edited      | runs triggers create          | delete create            | yes   | 1    | will run because conf will change; moved from handler h
shared             | runs triggers create          | delete create            | yes   | 1    | will run because conf will change
disabled           | skipped not_notified          | update                   | no    | 0    | will be skipped because no step notifies it
lost one step      | runs triggers create          | delete create            | yes   | 1    | will run because its triggers changed
lost last step     | may_run final_run update      | update:true              | yes   | 1    | will run because a step that notified it was removed; it is skipped if the service is not running
disabled step      | runs triggers create          | delete create            | yes   | 1    | will run because conf will change
lost last notify   | runs lost_step update         | update:true              | yes   | 1    | will run because a step that notified it was removed
removed            | skipped removed               | delete                   | no    | 0    | will be removed from the state because it is no longer in the configuration
final, deleted     | may_run final_run after_steps | delete:true              | no    | 1    | will run because a step that notified it was removed; it is skipped if the service is not running
final, disabled    | may_run final_run update      | update:true              | no    | 1    | will run because a step that notified it was removed; it is skipped if the service is not running
final, destroyed   | skipped missed_removal        | delete                   | no    | 0    | will be skipped because a destroy runs no handlers; if the service is running, it keeps its old configuration
final, stopped     | may_run final_run after_steps | delete:false             | no    | 0    | will run because a step that notified it was removed; it is skipped if the service is not running
need stopped       | skipped unmet_need            | create:false             | yes   | 0    | will be skipped because the configuration stops the service
need in doubt      | may_run first_run create      | create                   | yes   | 1    | will run for the first time; it is skipped if the service does not exist
image              | skipped image                 | create:false             | yes   | 0    | will be skipped because the host is an image
first before       | skipped state_only            | create:false             | no    | 0    | only the state will be updated
before             | runs maintenance before_steps | delete:true create:false | yes   | 1    | will run first because conf will change
idle before        | skipped idle                  | delete update            | yes   | 0    | will be skipped because its "when" condition is false
after              | runs triggers create          | delete create            | yes   | 1    | will run to end the maintenance
`;

const circuit = (body: string, hosts = 'h0 = "h0"') =>
  `circuit "c" {\nhosts = { ${hosts} }\n${thingStep("other", "", '"x"')}${body}}\n`;
const step = (content: number, more = "") =>
  thingStep("conf", `notify = [handler.h]\n${more}`, `"${content}"`);
const handler = (more = "") => unitHandler("h", 0).replace("{\n", `{\n${more}\n`);
const site = (content: number, more = "") => circuit(step(content) + handler(more));
const second = thingStep("second", "notify = [handler.h]", '"x"');
const unit = (running: boolean, more = "") =>
  `step "unit" {\n${more}\nservice {\nname = "unit0"\nrunning = ${running}\n}\n}\n`;
const renamed = (content: number) => site(content).replace("handler.h", "handler.i").replace('"h"', '"i"');
const call = (more = "") => circuit(`module "m" {\nsource = "./m"\n${more}\n}\n`);
const shared = (content: number) => circuit(step(content) + handler('run_on = "h0"'), 'h0 = "h0", h1 = "h1"');
const image = circuit(step(1) + handler(), 'h0 = { address = "h0", image = true }');
const action = (phase: string, unit: number) => unitHandler(phase, unit).replace("handler", phase);
/** Only the action of the given phase restarts `unit0`. */
const maintained = (content: number, phase: "before" | "after") =>
  circuit(
    `${thingStep("conf", "", `"${content}"`)}maintenance "work" {\n${action("before", Number(phase !== "before"))}${action("after", Number(phase !== "after"))}}\n`,
  );

const replace = ['conn3x_service_action.c__h["h0"]'];

type Project = ReturnType<typeof memoryProject>;

/** A circuit to apply, or another event that precedes the observed run. */
type Stage = string | ((project: Project) => unknown);

const failRestart = (text: string) => async (project: Project) => {
  const host = project.hosts.get("h0")!;
  host.fails = "service";
  project.write(text);
  await project.apply("");
  delete host.fails;
};
const setContent = (content: string) => (project: Project) =>
  project.hosts.get("h0")!.things.set("conf", content).set("other", "x");

const stop = (project: Project) => Object.assign(project.hosts.get("h0")!, { hasStoppedUnits: true });

interface Case {
  readonly given?: readonly Stage[];
  readonly run: string;
  readonly options?: Partial<RunOptions>;
}

const cases: Record<string, Case> = {
  first: { run: site(1) },
  edited: { given: [site(1)], run: site(2) },
  unchanged: { given: [site(1)], run: site(1) },
  "new settings": { given: [site(1)], run: site(1).replace('"restart"', '"reload"') },
  idle: { given: [site(1)], run: circuit(step(1) + unit(true, "notify = [handler.h]") + handler()) },
  pending: { given: [site(1), failRestart(site(2))], run: site(2) },
  requested: { given: [site(1)], run: site(1), options: { replace } },
  "requested, no step": { given: [circuit(handler())], run: circuit(handler()), options: { replace } },
  "not notified": { run: circuit(step(1, "when = false") + handler()) },
  adopted: { given: [setContent("1")], run: site(1), options: { adopts: true } },
  "adopted, edited": { given: [setContent("0")], run: site(1), options: { adopts: true } },
  moved: { given: [site(1)], run: renamed(1) },
  "moved, edited": { given: [site(1)], run: renamed(2) },
  shared: { given: [shared(1)], run: shared(2) },
  disabled: { given: [site(1)], run: site(2, "when = false") },
  "lost one step": { given: [circuit(second + step(1) + handler())], run: site(1) },
  "lost last step": { given: [site(1)], run: circuit(handler()) },
  "disabled step": { given: [site(1)], run: circuit(step(1, "when = false") + handler()) },
  "lost last notify": { given: [site(1)], run: circuit(thingStep("conf", "", '"2"') + handler()) },
  removed: { given: [site(1)], run: circuit(thingStep("conf", "", '"1"')) },
  "final, deleted": { given: [site(1)], run: circuit("") },
  "final, disabled": { given: [call()], run: call("when = false") },
  "final, destroyed": { given: [site(1)], run: site(1), options: { mode: "destroy" } },
  "final, stopped": { given: [site(1), stop], run: circuit("") },
  "need stopped": { given: [stop], run: circuit(step(1) + unit(false) + handler()) },
  "need in doubt": { run: circuit(step(1) + unit(true, "when = false") + handler()) },
  image: { run: image },
  "first before": { run: maintained(1, "before") },
  before: { given: [maintained(1, "before")], run: maintained(2, "before") },
  "idle before": {
    given: [maintained(1, "before")],
    run: maintained(1, "before").replace("maintenance ", `${unit(true)}maintenance `),
  },
  after: { given: [maintained(1, "after")], run: maintained(2, "after") },
};

async function observe({ given = [], run, options }: Case) {
  const project = memoryProject(["h0", "h1"]);
  project.write(`circuit "m" {\n${step(1)}${handler()}}\n`, "m/main.circuit.hcl");
  for (const stage of given) {
    if (typeof stage !== "string") await stage(project);
    else {
      project.write(stage);
      expect((await project.apply("")).problems).toEqual([]);
    }
  }
  project.write(run);
  const events: Event[] = [];
  const provider = withRunWarnings(project.provider());
  const { plan, problems, on } = await project.apply("", {
    ...options,
    provider,
    events: (one) => events.push(one),
  });
  const warnings = problems.filter((one) => one.startsWith("This run "));
  expect(problems).toEqual(warnings);
  const change = plan!.changes.find(
    ({ role, before, after }) =>
      role === "handler" &&
      [before, after].some((object) => getFields(object)?.get("name")?.data === "unit0"),
  )!;
  const { outcome, cause, moment } = decideHandlerRun(change);
  const completions = events.flatMap((one) =>
    one.kind === "apply_complete" && one.subject.address === change.address
      ? one.action + (one.runs === undefined ? "" : `:${one.runs}`)
      : [],
  );
  return [
    [outcome, cause, moment].join(" ").trim(),
    completions.join(" "),
    warnings.some((one) => one.includes("unit0")) ? "yes" : "no",
    String(on("h0").split("unit0").length - 1),
    describeRowAction(change, classifyEffect(change), rowContext),
  ];
}

const rowContext: PlanRowContext = {
  name: (address) => /__(\w+)/.exec(address)![1]!,
  effectOf: () => undefined,
  removed: [],
  tense: "future",
};

const rows = new Map(
  table
    .trim()
    .split("\n")
    .map((line) => line.split("|").map((cell) => cell.trim()))
    .map(([name, ...cells]) => [name, cells]),
);

test.each(Object.entries(cases))("describes and runs a handler as the table says: %s", async (name, one) => {
  expect(await observe(one)).toEqual(rows.get(name));
});
