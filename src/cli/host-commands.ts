/**
 * @module The definitions of the commands that talk to hosts.
 */
import { type Command, command } from "./command.ts";
import { analyzerOptions } from "./command-line/analyzer-options.ts";
import {
  approval,
  askBecomePass,
  engine,
  flag,
  hostLogOptions,
  json,
  limit,
  pageFile,
  parallelism,
  planModes,
  runOptions,
  selectionOptions,
  sessionOptions,
  shownDriftOptions,
  state,
  variableOptions,
} from "./command-line/shared-options.ts";

/** The commands that read hosts, or act on them. */
export const hostCommands: readonly Command[] = [
  command({
    name: "plan",
    summary: "Show what an apply would do",
    options: [
      ...runOptions.filter((option) => option !== pageFile),
      ...planModes,
      ...analyzerOptions,
      {
        kind: "value",
        name: "diff",
        value: "SNAPSHOT",
        description:
          "Also compare what the plan leads to with a file that show -json wrote, of a state or a plan",
      },
      flag(
        "detailed-exitcode",
        "Exit with 2 when there are changes, with 3 when there are none in what could be read of the hosts",
      ),
      {
        kind: "value",
        name: "out",
        value: "FILE",
        description:
          "Save the plan, for conn3x apply FILE; sensitive values are in it. With -format=html: write the page instead",
      },
      {
        kind: "value",
        name: "plan-json",
        value: "FILE",
        description: "Also write the plan to a file, in the form of tofu show -json PLANFILE",
      },
    ],
    load: async () => (await import("./commands/plan.ts")).runPlan,
  }),
  command({
    name: "apply",
    summary: "Apply the configuration to the hosts",
    description:
      "Shows the plan and asks; only yes counts. Without a terminal the answer is read from standard input.",
    args: [
      {
        name: "PLANFILE",
        description: "A plan that plan -out saved: it is applied as it was made, and nothing is asked",
      },
    ],
    options: [...runOptions, ...planModes, ...analyzerOptions, approval],
    load: async () => (await import("./commands/apply.ts")).runApply,
  }),
  command({
    name: "destroy",
    summary: "Remove everything that the state knows",
    description: 'What existed before Conn3x is kept, and so is what on_remove = "keep" says.',
    options: [...runOptions, ...analyzerOptions, approval],
    load: async () => (await import("./commands/apply.ts")).runDestroy,
  }),
  command({
    name: "drift",
    summary: "Show what changed on the hosts since the last apply",
    description:
      "Only reads: nothing is written anywhere, and no lock is taken. Exits with 0 when nothing changed, with 2 when something did or is not in the state, " +
      "with 3 when nothing was found in what could be read, and with 1 after an error.",
    options: [
      ...variableOptions,
      ...selectionOptions,
      state,
      engine("Read with this engine"),
      ...shownDriftOptions,
      askBecomePass,
      ...hostLogOptions,
      json,
    ],
    load: async () => (await import("./commands/drift.ts")).runDrift,
  }),
  command({
    name: "refresh",
    summary: "Update the state from the hosts",
    description: "The same as apply -refresh-only -auto-approve: nothing is done on any host.",
    options: sessionOptions,
    load: async () => (await import("./commands/apply.ts")).runRefresh,
  }),
  command({
    name: "run",
    summary: "Run a command on the hosts of the circuits",
    description:
      "The words after -- are joined with spaces and given to the shell of each host, as the user that steps act as. " +
      "Exits with 1 when the command failed on a host.",
    args: [{ name: "COMMAND", description: "What to run, after --", required: true, many: true }],
    options: [
      ...variableOptions,
      {
        kind: "list",
        name: "circuit",
        value: "NAME",
        description: "Only hosts of this circuit; may be given again",
      },
      limit,
      parallelism("Hosts worked on"),
      askBecomePass,
      ...hostLogOptions,
      json,
    ],
    load: async () => (await import("./commands/run.ts")).runRun,
  }),
];
