/** @module The commands that `steps.bash` calls. Each receives the commit ID and the arguments of `.ci/run`. */
import { addImporters } from "./affected-tests.mjs";
import { findChangesSince } from "./changes.mjs";
import { recordDurations } from "./durations.mjs";
import { readMemory } from "./memory.mjs";
import { orderQueue, runQueue } from "./queue.mjs";
import { findOutdatedWording, listDiffs } from "./removed-phrases.mjs";
import { readResults } from "./results.mjs";
import { recordUnrunFiles, runJob } from "./run-job.mjs";
import { parseSelection, usage } from "./selection.mjs";
import { listStandings } from "./standing.mjs";
import { formatStatus } from "./status.mjs";
import { summarize } from "./summary.mjs";

const [command, commit, ...args] = process.argv.slice(2);
const { title, requiredJobs, queuedJobs, budgetSeconds, flags } = readSelection();
const seed = process.env.CONN3X_TEST_SEED;
const heading = `Selected: ${title}${seed ? `, with CONN3X_TEST_SEED=${seed}` : ""}`;

const commands = {
  describe() {
    if (flags.help) print([usage]);
    else if (flags.status) report(formatStatus(readStandings([...requiredJobs, ...queuedJobs])));
    else if (flags.list) print([...listSelectedFiles(), heading]);
    else print([heading]);
  },
  snapshot() {
    print([flags.snapshot ?? ""]);
  },
  "includes-fixed-set"() {
    process.exitCode = flags.fixed ? 0 : 1;
  },
  run() {
    for (const job of requiredJobs) {
      const wasRunByReadme = flags.fixed && job.name === "unit";
      if (wasRunByReadme) recordUnrunFiles(job, readResults());
      else runJob(job);
    }
    const deadline = Number(process.env.CONN3X_TEST_START) + budgetSeconds;
    runQueue(readQueue(), queuedJobs, { getSecondsLeft: () => deadline - Date.now() / 1000, runJob });
  },
  summarize() {
    const results = readResults();
    const fullJobs = [...requiredJobs, ...queuedJobs].filter((job) => job.titlePattern === undefined);
    if (flags.record)
      recordDurations(results.filter((result) => fullJobs.some(({ name }) => name === result.job)));
    print([heading]);
    report(summarize(results));
  },
};
commands[command]();

/** @returns {import("./selection.mjs").Selection} */
function readSelection() {
  try {
    return parseSelection(args);
  } catch (error) {
    process.stderr.write(`${error.message.replace(/ To specify a positional.*/, "")}\n\n${usage}`);
    process.exit(2);
  }
}

/**
 * @param {import("./jobs.mjs").Job[]} jobs
 * @returns {import("./standing.mjs").Standing[]}
 */
function readStandings(jobs) {
  // A file without a result has no commit to compare with, so a fixed number of commits is searched.
  const reworded = addImporters(findOutdatedWording(listDiffs("--max-count=50")));
  return listStandings(jobs, {
    memory: readMemory(process.env.CONN3X_TEST_MEMORY),
    findChangesSince,
    expectsOldWording: (file) => reworded.has(file),
  });
}

/** @returns {string[][]} */
function readQueue() {
  return orderQueue(readStandings(queuedJobs), commit);
}

/** @returns {Set<string>} */
function listSelectedFiles() {
  return new Set([...requiredJobs.flatMap((job) => job.files), ...readQueue().flat()]);
}

/** @param {string[]} lines */
function print(lines) {
  process.stdout.write(`${lines.join("\n")}\n`);
}

/** @param {{ lines: string[], isSuccess: boolean }} outcome */
function report({ lines, isSuccess }) {
  print(lines);
  process.exitCode = isSuccess ? 0 : 1;
}
