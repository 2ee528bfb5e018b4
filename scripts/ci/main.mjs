/** @module The commands that `steps.bash` calls. Each receives the commit ID and the arguments of `.ci/run`. */
import { recordDurations } from "./durations.mjs";
import { listJobs } from "./jobs.mjs";
import { readResults } from "./results.mjs";
import { runJob } from "./run-job.mjs";
import { parseSelection, usage } from "./selection.mjs";
import { summarize } from "./summary.mjs";

const [command, commit, ...args] = process.argv.slice(2);
const selection = readSelection();
const jobs = listJobs(selection);
const seed = process.env.CONN3X_TEST_SEED;
const heading = `Selected: ${selection.title}${seed ? `, with CONN3X_TEST_SEED=${seed}` : ""}`;
const print = (lines) => process.stdout.write(`${lines.join("\n")}\n`);

const commands = {
  describe() {
    const files = jobs.flatMap((job) => job.files.map((file) => `${file} (${job.name})`));
    print(selection.help ? [usage] : [...(selection.list ? files : []), heading]);
  },
  "includes-fixed-set"() {
    process.exitCode = selection.hasFixedSet ? 0 : 1;
  },
  run() {
    // In the fixed set, the README's command has already run the unit tests.
    for (const job of jobs) if (!(selection.hasFixedSet && job.name === "unit")) runJob(job);
  },
  summarize() {
    const results = readResults();
    const ranInFull = (result) => jobs.some((job) => job.name === result.job && !job.titlePattern);
    if (selection.record) recordDurations(results.filter(ranInFull));
    const { lines, isSuccess } = summarize(jobs, results);
    print([heading, ...lines]);
    process.exitCode = isSuccess ? 0 : 1;
  },
};
commands[command]();

function readSelection() {
  try {
    return parseSelection(args, commit);
  } catch (error) {
    process.stderr.write(`${error.message.replace(/ To specify a positional.*/, "")}\n\n${usage}`);
    process.exit(2);
  }
}
