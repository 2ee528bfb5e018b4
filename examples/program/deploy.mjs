/** Validates, plans and applies the configuration in the current directory. */
import { compile, isComplete, openPlan, planHasChanges } from "conn3x";

function show(diagnostics) {
  for (const { severity, summary, detail } of diagnostics)
    console.error(`${severity}: ${summary}\n${detail}`);
}

function showProgress(event) {
  if (event.kind === "apply_complete") console.log(`done: ${event.subject.member} on ${event.subject.host}`);
  if (event.kind === "diagnostic") show([event.diagnostic]);
}

/** Applies the plan if it has changes, and returns whether all hosts are in the desired state. */
async function deploy(run) {
  show(run.diagnostics);
  if (run.plan === undefined) return false;
  if (!planHasChanges(run.plan)) return true;
  for (const { address, decision } of run.plan.changes)
    if (decision.action !== "none") console.log(`${decision.action}: ${address}`);
  return isComplete(await run.apply());
}

// Compiling does not connect to hosts, read the state or write files.
const { files } = await compile();
console.log(`files for OpenTofu: ${[...files.keys()].join(", ")}`);

const run = await openPlan({ events: showProgress });
try {
  process.exitCode = (await deploy(run)) ? 0 : 1;
} finally {
  // Release the state lock and close the connections.
  show(await run.close());
}
