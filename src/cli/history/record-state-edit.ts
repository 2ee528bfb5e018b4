/** @module Records the commands that edit the state without a plan, such as `state rm` and `import`. */
import { type RecordedChange, startRecording } from "../../engine/history/index.ts";
import { ignoreStateInGit, subjectFromAddress } from "../../engine/index.ts";
import { createRunAttribution } from "../../host/ssh/index.ts";
import { stepPath } from "../../values/step-name.ts";
import type { CommandContext } from "../command.ts";
import type { StateOption } from "../command-line/shared-options.ts";
import { readConfiguration } from "../configuration/configuration.ts";
import { toProject } from "../engine-requests.ts";
import { describeRun } from "./describe-run.ts";

const actions = {
  import: "import",
  "state rm": "forget",
  "state mv": "move",
  "state push": "replace",
} as const;

/**
 * Records a command that has succeeded, and reports any problem with the history as a warning. A failed command needs
 * no record, because it leaves the state unchanged.
 */
export async function recordStateEdit(
  context: CommandContext<StateOption>,
  operation: keyof typeof actions,
  edits: readonly { readonly address: string; readonly movedTo?: string }[],
): Promise<void> {
  const { options, terminal } = context;
  const changes = edits.map(({ address, movedTo }): RecordedChange => {
    const subject = subjectFromAddress(movedTo ?? address);
    const movedFrom = movedTo && stepPath(subjectFromAddress(address));
    return {
      step: stepPath(subject),
      host: subject.host,
      action: actions[operation],
      result: "succeeded",
      movedFrom,
    };
  });
  const project = toProject(options, await readConfiguration(options));
  await ignoreStateInGit(project);
  const run = describeRun(context, project, { id: createRunAttribution().id, operation, approval: "none" });
  const recording = await startRecording(run, () => changes);
  terminal.report(await recording.finish("succeeded"));
}
